#include "actors/adapters/http/body_text.hpp"

#include <atomic>

#include "actors/adapters/http/links.hpp"
#include "runtime/base/converter.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/text/charset.hpp"
#include "runtime/integration/text/decoder.hpp"

namespace mainstay::adapters {

namespace {

// Extracts the charset from a value such as "application/json; charset=GBK".
std::string charset_in(std::string_view content_type) {
  constexpr std::string_view name = "charset=";
  const std::size_t at = lower(content_type).find(name);
  if (at == std::string_view::npos) return {};
  std::string_view charset = content_type.substr(at + name.size());
  if (charset.starts_with('"')) charset.remove_prefix(1);
  return std::string{charset.substr(0, charset.find_first_of("\"; "))};
}

// Warns once if the system lacks the conversion module for an encoding. Otherwise the operator
// would see only an "invalid JSON" error.
void warn_of_missing_module(const std::string& encoding) {
  static std::atomic_flag warned;
  const auto charset = text::charset_of(encoding);
  if (charset && !Converter::knows(charset->reading) && !warned.test_and_set())
    log_warn("adapter", "cannot read an HTTP body: {}",
             text::missing_module(charset->reading).error().message);
}

}  // namespace

std::string utf8_body(std::string body, const http::Headers& headers) {
  std::string declared = charset_in(headers.find("Content-Type").value_or(""));
  const auto charset = text::charset_of(declared);
  if (charset && charset->name == "iso-8859-1" && well_formed(body) == body) declared.clear();
  auto text = text::to_utf8(body, {.declared = declared});
  if (!text) warn_of_missing_module(has_utf16_mark(body) ? "utf-16" : declared);
  return text ? std::move(text->text) : body;
}

}  // namespace mainstay::adapters
