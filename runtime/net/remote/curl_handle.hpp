// Wraps a libcurl easy handle and its connection. All of the product's transfers with libcurl use
// this class. Only one thread may use a handle.
#pragma once

#include <cstdint>
#include <map>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>

#include <curl/curl.h>

#include "runtime/base/assert.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::remote {

class CurlHandle {
 public:
  CurlHandle();
  ~CurlHandle();
  CurlHandle(const CurlHandle&) = delete;
  CurlHandle& operator=(const CurlHandle&) = delete;

  // Sets an option. If libcurl rejects it, for example because it lacks a protocol, perform() fails
  // until reset() is called.
  template <class Value>
  void set(CURLoption option, Value value) const {
    check(option, curl_easy_setopt(curl_, option, value));
    if constexpr (std::is_same_v<Value, const char*>) note_pem_file(option, value);
  }
  template <class Value>
  void get(CURLINFO info, Value* value) const {
    curl_easy_getinfo(curl_, info, value);
  }

  // Sends the next transfer through `proxy`, even if the variable no_proxy exempts the server. If
  // `proxy` is empty, https_proxy and the related variables apply. An empty `user` means no login.
  void use_proxy(const std::string& proxy, const std::string& user = "",
                 const std::string& password = "") const;

  // Adds a header or an SFTP command for the next transfer. Pass lines() to the corresponding
  // libcurl option.
  void add(const std::string& line) { lines_ = curl_slist_append(lines_, line.c_str()); }
  curl_slist* lines() const { return lines_; }

  // Sets the content that the next transfer uploads. It must stay valid until that transfer ends.
  void send(std::string_view content);
  // Collects the response of the next transfer for take_received(). If it exceeds `bytes_max`, the
  // transfer fails with CURLE_WRITE_ERROR.
  void receive(std::size_t bytes_max);
  std::string take_received() { return std::move(received_); }

  // Sets the timeout of the next transfer to `call`, plus a multiple of `more_for_a_mib` for each
  // MiB of `bytes_max`. The transfer also fails with CURLE_OPERATION_TIMEDOUT if no data moves for
  // three times `call`.
  void limit(Millis call, Millis more_for_a_mib, std::size_t bytes_max);
  // Sets the timeout of the next transfer, and also ends it when `stop` is requested. `stop` must
  // stay valid until the handle is reset or destroyed.
  void limit(Millis timeout, const std::stop_token& stop) const;

  // The result of a transfer. `why` is the error message.
  struct Done {
    CURLcode code = CURLE_OK;
    std::string why;

    // Classifies a failed HTTP transfer. `unauthorized` means that the server is not trusted.
    Errc errc() const;
  };
  Done perform();
  // Returns the status code of the last HTTP response, or 0.
  int status() const;
  // Returns the status code of the proxy's response to the last request for a tunnel, or 0.
  int tunnel_status() const;
  // Returns a header of the last HTTP response, or "".
  std::string header(const char* name) const;
  // Clears all options, but keeps the connection open.
  void reset();

 private:
  // Stores the first rejected option in `rejected_`.
  void check(CURLoption option, CURLcode code) const;
  // Remembers the path of a certificate or key file, so that a failed transfer can report a file
  // that is saved as UTF-16.
  void note_pem_file(CURLoption option, const char* path) const;
  // libcurl's callbacks. give() supplies the data to upload, take() collects the received data, and
  // watch() aborts a stalled transfer.
  static std::size_t give(char* to, std::size_t size, std::size_t count, void* self);
  static std::size_t take(char* from, std::size_t size, std::size_t count, void* self);
  static int watch(void* self, curl_off_t, curl_off_t down, curl_off_t, curl_off_t up);

  CURL* curl_ = nullptr;
  mutable Done rejected_;
  mutable std::map<CURLoption, std::string> pem_files_;
  curl_slist* lines_ = nullptr;
  std::string_view unsent_;
  std::string received_;
  std::size_t received_max_ = 0;
  Millis stall_max_{0};
  std::uint64_t moved_bytes_ = 0;
  MonotonicTime moved_at_;
  char why_[CURL_ERROR_SIZE] = {};
};

}  // namespace mainstay::remote
