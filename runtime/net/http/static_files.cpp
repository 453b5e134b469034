#include "runtime/net/http/static_files.hpp"

#include <string>
#include <utility>

#include "runtime/base/assert.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/http/gzip.hpp"

namespace mainstay::http {

namespace {

constexpr std::size_t static_file_bytes_max = 16 * limits::mib;

constexpr std::pair<const char*, const char*> static_file_headers[] = {
    {"Cache-Control", "no-cache"},
    {"Vary", "Accept-Encoding"},
    {"Content-Security-Policy",
     "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
     "base-uri 'none'; form-action 'none'; frame-ancestors 'none'"},
    {"X-Content-Type-Options", "nosniff"},
    {"X-Frame-Options", "DENY"},
    {"Referrer-Policy", "no-referrer"},
    {"Cross-Origin-Resource-Policy", "same-origin"},
    {"Permissions-Policy", "camera=(), geolocation=(), microphone=()"},
};

const char* media_type_of_file(std::string_view name) {
  constexpr std::pair<std::string_view, const char*> types[] = {
      {".html", "text/html; charset=utf-8"},
      {".js", "text/javascript; charset=utf-8"},
      {".css", "text/css; charset=utf-8"},
      {".txt", "text/plain; charset=utf-8"},
      {".svg", "image/svg+xml"},
      {".png", "image/png"}};
  for (const auto& [extension, type] : types)
    if (name.ends_with(extension)) return type;
  return "application/octet-stream";
}

// Returns true if the client's cached copy has this ETag. The tag is searched as a substring,
// because proxies may put "W/" in front of it (weak comparison, RFC 9110, section 13.1.2).
bool client_has(const Request& request, std::string_view etag) {
  const auto field = request.headers.find("If-None-Match");
  return field && (*field == "*" || field->find(etag) != std::string_view::npos);
}

class FileHandler {
 public:
  explicit FileHandler(const StaticFile& file)
      : media_type_{media_type_of_file(file.name)}, gzipped_{std::string{file.gzipped}} {
    auto plain = unpack(file.gzipped, static_file_bytes_max);
    ASSERT_MSG(plain.has_value(), "the build compresses each file with gzip");
    plain_ = Bytes{*std::move(plain)};
    hash_ = hex_of(xxh3_128(plain_.view()));
  }

  void operator()(const Request& request, const Responder& responder) const {
    const bool gzipped = accepts_gzip(request.headers);
    const std::string etag = '"' + hash_ + (gzipped ? "-gzip\"" : "\"");
    Response response;
    response.headers.assign(std::begin(static_file_headers), std::end(static_file_headers));
    response.headers.emplace_back("ETag", etag);
    if (client_has(request, etag)) {
      response.status = 304;
    } else {
      if (gzipped) response.headers.emplace_back("Content-Encoding", "gzip");
      response.content_type = media_type_;
      response.body = gzipped ? gzipped_ : plain_;
    }
    responder.answer(std::move(response));
  }

 private:
  const char* media_type_;
  Bytes gzipped_, plain_;
  std::string hash_;
};

}  // namespace

void add_static_files(Router& router, std::string_view directory,
                      std::span<const StaticFile> files) {
  for (const StaticFile& file : files)
    router.add(
        Method::get,
        file.name == "index.html" ? "/" : std::string{directory} + '/' + std::string{file.name},
        FileHandler{file});
}

}  // namespace mainstay::http
