#include "runtime/net/remote/curl_handle.hpp"

#include <algorithm>
#include <utility>

#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::remote {

namespace {

// The safety factor on the caller's expected time per MiB, because a shared network link can be
// much slower.
constexpr Millis::rep slowness_max = 8;
// The end of an upload waits in the socket's buffer, where libcurl sees no progress. These two
// constants estimate how long that buffer may take to drain.
constexpr curl_off_t socket_buffer_bytes_max = 4'194'304;
constexpr curl_off_t slow_line_bytes_per_ms = 64;

int abort_if_stopped(void* stop, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<const std::stop_token*>(stop)->stop_requested() ? 1 : 0;
}

}  // namespace

CurlHandle::CurlHandle() {
  static const CURLcode once = curl_global_init(CURL_GLOBAL_DEFAULT);
  if (once == CURLE_OK) curl_ = curl_easy_init();
}

void CurlHandle::check(CURLoption option, CURLcode code) const {
  if (code == CURLE_OK || rejected_.code != CURLE_OK) return;
  const curl_easyoption* known = curl_easy_option_by_id(option);
  rejected_ = {code, "this host's libcurl rejects the option " +
                         (known != nullptr ? known->name : std::to_string(option)) + ": " +
                         curl_easy_strerror(code)};
}

void CurlHandle::note_pem_file(CURLoption option, const char* path) const {
  if (path != nullptr &&
      (option == CURLOPT_CAINFO || option == CURLOPT_SSLCERT || option == CURLOPT_SSLKEY))
    pem_files_[option] = path;
}

CurlHandle::~CurlHandle() {
  curl_slist_free_all(lines_);
  curl_easy_cleanup(curl_);
}

std::size_t CurlHandle::give(char* to, std::size_t size, std::size_t count, void* self) {
  std::string_view& unsent = static_cast<CurlHandle*>(self)->unsent_;
  const std::size_t bytes = unsent.copy(to, size * count);
  unsent.remove_prefix(bytes);
  return bytes;
}

std::size_t CurlHandle::take(char* from, std::size_t size, std::size_t count, void* self) {
  auto& handle = *static_cast<CurlHandle*>(self);
  if (handle.received_.size() + size * count > handle.received_max_) return 0;
  handle.received_.append(from, size * count);
  return size * count;
}

void CurlHandle::use_proxy(const std::string& proxy, const std::string& user,
                           const std::string& password) const {
  if (!proxy.empty()) {
    set(CURLOPT_PROXY, proxy.c_str());
    set(CURLOPT_NOPROXY, "");
  }
  if (user.empty()) return;
  set(CURLOPT_PROXYUSERNAME, user.c_str());
  set(CURLOPT_PROXYPASSWORD, password.c_str());
}

void CurlHandle::send(std::string_view content) {
  unsent_ = content;
  set(CURLOPT_UPLOAD, 1L);
  set(CURLOPT_READFUNCTION, &CurlHandle::give);
  set(CURLOPT_READDATA, static_cast<void*>(this));
  set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(content.size()));
}

void CurlHandle::receive(std::size_t bytes_max) {
  received_.clear();
  received_max_ = bytes_max;
  set(CURLOPT_WRITEFUNCTION, &CurlHandle::take);
  set(CURLOPT_WRITEDATA, static_cast<void*>(this));
}

// The progress callback, which aborts a stalled transfer. libcurl's own speed limit does not apply
// while it lists or opens files over SFTP.
int CurlHandle::watch(void* self, curl_off_t, curl_off_t down, curl_off_t up_total, curl_off_t up) {
  auto& handle = *static_cast<CurlHandle*>(self);
  const std::uint64_t moved = static_cast<std::uint64_t>(down + up) + handle.received_.size();
  const MonotonicTime now = sys::monotonic_now();
  if (std::exchange(handle.moved_bytes_, moved) != moved) handle.moved_at_ = now;
  const curl_off_t buffered = up == up_total ? std::min(up, socket_buffer_bytes_max) : 0;
  const Millis drain{buffered / slow_line_bytes_per_ms};
  return now - handle.moved_at_ > handle.stall_max_ + drain ? 1 : 0;
}

void CurlHandle::limit(Millis call, Millis more_for_a_mib, std::size_t bytes_max) {
  // `bytes_max >> 10` is the size in KiB, so the division by 1024 yields the time for the size in
  // MiB.
  const Millis more =
      more_for_a_mib * slowness_max * static_cast<Millis::rep>(bytes_max >> 10) / 1024;
  set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(call.count()));
  set(CURLOPT_TIMEOUT_MS, static_cast<long>((call + more).count()));
  stall_max_ = 3 * call;  // A server may also pause while it stores the received data.
  set(CURLOPT_XFERINFOFUNCTION, &CurlHandle::watch);
  set(CURLOPT_XFERINFODATA, static_cast<void*>(this));
  set(CURLOPT_NOPROGRESS, 0L);
}

void CurlHandle::limit(Millis timeout, const std::stop_token& stop) const {
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
  set(CURLOPT_QUICK_EXIT, 1L);  // Otherwise, a hanging name lookup outlasts the timeout.
  set(CURLOPT_XFERINFOFUNCTION, &abort_if_stopped);
  set(CURLOPT_XFERINFODATA, static_cast<const void*>(&stop));
  set(CURLOPT_NOPROGRESS, 0L);
}

Errc CurlHandle::Done::errc() const {
  switch (code) {
    case CURLE_WRITE_ERROR:
      return Errc::too_large;
    case CURLE_OPERATION_TIMEDOUT:
      return Errc::deadline_exceeded;
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return Errc::unauthorized;
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
      return Errc::invalid_argument;
    default:
      return Errc::unavailable;
  }
}

CurlHandle::Done CurlHandle::perform() {
  why_[0] = '\0';
  set(CURLOPT_ERRORBUFFER, static_cast<char*>(why_));
  set(CURLOPT_NOSIGNAL, 1L);
  if (curl_ == nullptr)
    return {CURLE_FAILED_INIT, "libcurl cannot start. Check this host's OpenSSL configuration"};
  if (rejected_.code != CURLE_OK) return rejected_;
  moved_at_ = sys::monotonic_now();
  const CURLcode code = curl_easy_perform(curl_);
  // Closing a connection later must not count as a stalled transfer.
  set(CURLOPT_NOPROGRESS, 1L);
  // Only watch() has a limit for stalls. The other callback aborts on request.
  if (code == CURLE_ABORTED_BY_CALLBACK && stall_max_ == Millis{0})
    return {CURLE_OPERATION_TIMEDOUT, "the transfer was cancelled"};
  if (code == CURLE_ABORTED_BY_CALLBACK)
    return {CURLE_OPERATION_TIMEDOUT, "the transfer stalled: no data moved for " +
                                          std::to_string(stall_max_.count()) + " ms"};
  Done done{code, why_[0] != '\0' ? why_ : curl_easy_strerror(code)};
  if (code != CURLE_OK)
    for (const auto& [option, path] : pem_files_) done.why += sys::utf16_advice(path);
  return done;
}

int CurlHandle::status() const {
  long code = 0;
  get(CURLINFO_RESPONSE_CODE, &code);
  return static_cast<int>(code);
}

int CurlHandle::tunnel_status() const {
  long code = 0;
  get(CURLINFO_HTTP_CONNECTCODE, &code);
  return static_cast<int>(code);
}

std::string CurlHandle::header(const char* name) const {
  curl_header* found = nullptr;
  const CURLHcode code = curl_easy_header(curl_, name, 0, CURLH_HEADER, -1, &found);
  return code == CURLHE_OK ? found->value : "";
}

void CurlHandle::reset() {
  if (curl_ != nullptr) curl_easy_reset(curl_);
  rejected_ = {};
  pem_files_.clear();
  curl_slist_free_all(lines_);
  lines_ = nullptr;
}

}  // namespace mainstay::remote
