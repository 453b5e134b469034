#include "runtime/net/http/gzip.hpp"

#include <algorithm>

#define ZLIB_CONST  // Makes zlib's input pointers const.
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <zlib.h>

#include "runtime/base/assert.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::http {

namespace {

constexpr int gzip_window_bits = 15 + 16;  // The largest window. Adding 16 selects the gzip format.
constexpr int memory_level = 8;            // The default of zlib.
// Adding 32 detects the gzip or zlib format automatically.
constexpr int any_window_bits = 15 + 32;
constexpr int bare_window_bits = -15;  // Raw deflate without a header, as some servers send it.

struct Inflater {
  explicit Inflater(int window_bits) { ASSERT(inflateInit2(&stream, window_bits) == Z_OK); }
  ~Inflater() { inflateEnd(&stream); }
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;
  z_stream stream{};
};

Result<std::string> inflate_all(std::string_view packed, std::size_t bytes_max, int window_bits) {
  constexpr std::size_t step = 256 * limits::kib;
  Inflater inflater{window_bits};
  z_stream& stream = inflater.stream;
  stream.next_in = reinterpret_cast<const Bytef*>(packed.data());
  stream.avail_in = static_cast<uInt>(packed.size());
  std::string out;
  for (int state = Z_OK; state != Z_STREAM_END || stream.avail_in > 0;) {
    if (state == Z_STREAM_END) inflateReset(&stream);  // A gzip stream may have several members.
    const std::size_t size = out.size();
    if (size > bytes_max)
      return fail(Errc::too_large, "the decompressed response exceeds the limit of " +
                                       std::to_string(bytes_max) + " bytes");
    // There is room for one byte beyond the limit, so that an excess can be detected.
    out.resize(size + std::min(step, bytes_max + 1 - size));
    stream.next_out = reinterpret_cast<Bytef*>(out.data() + size);
    stream.avail_out = static_cast<uInt>(out.size() - size);
    state = inflate(&stream, Z_NO_FLUSH);
    out.erase(out.size() - stream.avail_out);
    if (state != Z_OK && state != Z_STREAM_END)
      return fail(Errc::invalid_argument, "the compressed response is corrupted or truncated");
  }
  if (out.size() > bytes_max)
    return fail(Errc::too_large, "the decompressed response exceeds the limit of " +
                                     std::to_string(bytes_max) + " bytes");
  return out;
}

}  // namespace

bool accepts_gzip(const Headers& headers) {
  const auto field = headers.find("Accept-Encoding");
  if (!field) return false;
  boost::beast::http::ext_list codings{{field->data(), field->size()}};
  auto coding = codings.find("gzip");
  if (coding == codings.end()) coding = codings.find("*");
  if (coding == codings.end()) return false;
  // A weight of zero, such as "q=0" or "q=0.000", forbids the coding. Any other digit allows it.
  for (const auto& [name, value] : coding->second)
    if (boost::beast::iequals(name, "q"))
      return value.find_first_of("123456789") != boost::beast::string_view::npos;
  return true;
}

std::string gzip(std::string_view text) {
  z_stream stream{};
  const int begun = deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, gzip_window_bits, memory_level,
                                 Z_DEFAULT_STRATEGY);
  ASSERT_MSG(begun == Z_OK, "zlib takes these settings");
  std::string out(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<const Bytef*>(text.data());
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  const int ended = deflate(&stream, Z_FINISH);
  ASSERT_MSG(ended == Z_STREAM_END, "deflateBound leaves room for all of it");
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return out;
}

bool is_packed(const Headers& headers) {
  const auto coding = headers.find("Content-Encoding");
  const auto is = [&](boost::beast::string_view name) {
    return coding && boost::beast::iequals({coding->data(), coding->size()}, name);
  };
  return is("gzip") || is("x-gzip") || is("deflate");
}

Result<std::string> unpack(std::string_view packed, std::size_t bytes_max) {
  auto out = inflate_all(packed, bytes_max, any_window_bits);
  if (out || out.error().code == Errc::too_large) return out;
  // Try again as raw deflate. If that is invalid too, return the first error.
  auto bare = inflate_all(packed, bytes_max, bare_window_bits);
  return bare || bare.error().code == Errc::too_large ? bare : out;
}

}  // namespace mainstay::http
