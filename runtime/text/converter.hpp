// iconv of the C library, one direction at a time.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/result.hpp"

namespace mainstay::text {

// What is known of an encoding.
struct Charset {
  std::string name;     // the usual one
  std::string reading;  // iconv's names; what is read may have more characters than what is written
  std::string writing;
  bool pairs = false;  // two bytes a character, as East Asia has
};
std::optional<Charset> charset_of(std::string_view name);
// The error for an encoding that iconv cannot load on this host.
Failure missing_module(const std::string& iconv_name);

class Converter {
 public:
  enum class Stop : std::uint8_t { end, cut, wrong };  // cut: within a character

  // Takes names of iconv. If iconv cannot load one, the converter is not open and converts nothing.
  Converter(const std::string& to, const std::string& from);
  Converter(const Converter&) = delete;
  Converter& operator=(const Converter&) = delete;
  Converter(Converter&& other) noexcept : handle_{std::exchange(other.handle_, nullptr)} {}
  Converter& operator=(Converter&& other) noexcept {
    std::swap(handle_, other.handle_);
    return *this;
  }
  ~Converter();

  bool is_open() const { return handle_ != nullptr; }
  static bool knows(const std::string& name);

  // Appends what `in` says to `out` and takes it off `in`, up to what stops it.
  Stop convert(std::string_view& in, std::string& out);
  void finish(std::string& out);  // what some encodings hold back for a character that may follow

 private:
  void* handle_;
};

}  // namespace mainstay::text
