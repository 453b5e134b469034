// Converts text between character encodings with the C library's iconv. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace mainstay {

class Converter {
 public:
  // The reason why convert() stopped. It reached the `end` of the input, the input was `cut` off
  // within a character, or it found a `wrong` byte sequence.
  enum class Stop : std::uint8_t { end, cut, wrong };

  // Takes iconv's names of the encodings. If iconv cannot load one of them, the converter is not
  // open and converts nothing.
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

  // Converts as much of `in` as possible, appends the result to `out`, and removes the converted
  // bytes from `in`.
  Stop convert(std::string_view& in, std::string& out);
  // Appends any output that the converter held back while it waited for the next character.
  void finish(std::string& out);

 private:
  void* handle_;
};

}  // namespace mainstay
