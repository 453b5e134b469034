// A handle of libcurl with its connection. Private to runtime/files, runtime/alerts and
// actors/adapters/web. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <type_traits>

#include <curl/curl.h>

#include "runtime/base/assert.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::files {

class CurlHandle {
 public:
  CurlHandle();
  ~CurlHandle();
  CurlHandle(const CurlHandle&) = delete;
  CurlHandle& operator=(const CurlHandle&) = delete;

  // If libcurl rejects the option, such as a protocol that it lacks, perform() fails until reset().
  template <class Value>
  void set(CURLoption option, Value value) const {
    check(option, curl_easy_setopt(curl_, option, value));
    if constexpr (std::is_same_v<Value, const char*>) note_pem_file(option, value);
  }
  template <class Value>
  void get(CURLINFO info, Value* value) const {
    curl_easy_getinfo(curl_, info, value);
  }

  // Lines of the next transfer, for the option that takes lines(): headers or commands.
  void add(const std::string& line) { lines_ = curl_slist_append(lines_, line.c_str()); }
  curl_slist* lines() const { return lines_; }

  // The content that the next transfer sends. It must stay until then.
  void send(std::string_view content);
  // The next transfer's answer is kept, if it has no more bytes; else the transfer fails with
  // CURLE_WRITE_ERROR.
  void receive(std::size_t bytes_max);
  std::string take_received() { return std::move(received_); }

  // How long the next transfer may take: `call`, and more for each MiB of `bytes_max`. It also
  // fails with CURLE_OPERATION_TIMEDOUT if no byte moves for three times `call`.
  void limit(Millis call, Millis more_for_a_mib, std::size_t bytes_max);

  struct Done {
    CURLcode code = CURLE_OK;
    std::string why;
  };
  Done perform();
  // A header of the last HTTP response, or "".
  std::string header(const char* name) const;
  // Forgets everything that was set; the connection stays.
  void reset();

 private:
  void check(CURLoption option, CURLcode code) const;
  void note_pem_file(CURLoption option, const char* path) const;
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

}  // namespace mainstay::files
