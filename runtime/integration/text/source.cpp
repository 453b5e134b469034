#include "runtime/integration/text/source.hpp"

#include <memory>

namespace mainstay::text {

namespace {

constexpr std::size_t piece_bytes = 256 * 1024;

}  // namespace

Source Source::of(std::istream& stream, EncodingHints hints) {
  const auto read = [&stream]() -> Result<std::string> {
    std::string piece(piece_bytes, '\0');
    stream.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    piece.resize(static_cast<std::size_t>(stream.gcount()));
    if (stream.bad()) return fail(Errc::io_error, "cannot read the input");
    return piece;
  };
  return Source{read, std::move(hints)};
}

Source Source::of(std::string bytes, EncodingHints hints) {
  const auto left = std::make_shared<std::string>(std::move(bytes));
  return Source{[left]() -> Result<std::string> { return std::exchange(*left, {}); },
                std::move(hints)};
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
