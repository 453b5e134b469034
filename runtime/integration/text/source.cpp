#include "runtime/integration/text/source.hpp"

#include <utility>

namespace mainstay::text {

Source Source::of(std::string bytes, EncodingHints hints) {
  auto read = [left = std::move(bytes)]() mutable -> Result<std::string> {
    return std::exchange(left, {});
  };
  return Source{std::move(read), std::move(hints)};
}

Result<bool> Source::more(std::string& out) {
  if (ended_) return false;
  TRY_ASSIGN(const std::string piece, read_());
  bytes_ += piece.size();
  ended_ = piece.empty();
  std::string text = std::exchange(ending_, {});
  TRY(decoder_.take(piece, ended_, text));
  // The offset after the last character that is not Ctrl-Z. If there is none, npos + 1 gives 0.
  const std::size_t content = text.find_last_not_of('\x1A') + 1;
  ending_ = text.substr(content);
  out.append(text, 0, content);
  return true;
}

}  // namespace mainstay::text
