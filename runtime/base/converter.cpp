#include "runtime/base/converter.hpp"

#include <array>
#include <cerrno>

#include <iconv.h>

namespace mainstay {

Converter::Converter(const std::string& to, const std::string& from)
    : handle_{iconv_open(to.c_str(), from.c_str())} {
  if (handle_ == reinterpret_cast<iconv_t>(-1)) handle_ = nullptr;  // NOLINT: iconv's failure
}

Converter::~Converter() {
  if (handle_ != nullptr) iconv_close(handle_);
}

bool Converter::knows(const std::string& name) {
  return Converter{"UTF-8", name}.is_open();
}

Converter::Stop Converter::convert(std::string_view& in, std::string& out) {
  if (!is_open()) return Stop::wrong;
  std::array<char, 16 * 1024> buffer;
  while (true) {
    char* from = const_cast<char*>(in.data());  // NOLINT: iconv reads it only
    std::size_t from_left = in.size();
    char* to = buffer.data();
    std::size_t to_left = buffer.size();
    const std::size_t outcome = iconv(handle_, &from, &from_left, &to, &to_left);
    const int reason = errno;
    out.append(buffer.data(), buffer.size() - to_left);
    in.remove_prefix(in.size() - from_left);
    if (outcome != static_cast<std::size_t>(-1)) return Stop::end;
    // E2BIG only means that the buffer is full. EINVAL means that the input ends within a
    // character.
    if (reason != E2BIG) return reason == EINVAL ? Stop::cut : Stop::wrong;
  }
}

void Converter::finish(std::string& out) {
  if (!is_open()) return;
  std::array<char, 64> buffer;
  char* to = buffer.data();
  std::size_t to_left = buffer.size();
  iconv(handle_, nullptr, nullptr, &to, &to_left);
  out.append(buffer.data(), buffer.size() - to_left);
}

}  // namespace mainstay
