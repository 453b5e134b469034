#include "actors/adapters/sql/documents.hpp"

#include <fmt/format.h>

#include "actors/adapters/common/settings.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters::sql {

namespace {

// An error message quotes a value only up to this size.
constexpr std::size_t shown_bytes_max = 60;

}  // namespace

ZonePtr take_zone(Settings& from) {
  if (!from.has("zone")) return nullptr;
  auto zone = find_zone(from.text("zone", ""));
  if (!zone) from.wrong("zone", zone.error().message);
  return zone.value_or(nullptr);
}

std::optional<std::string> value_at(const json::Value& document, std::string_view pointer) {
  const json::Value* value = json::find(document, pointer);
  if (value == nullptr || value->is(json::Type::null)) return std::nullopt;
  if (value->is(json::Type::string) || value->is(json::Type::number)) return value->text();
  return json::to_text(*value);
}

Result<std::string> exact_value(std::string_view target, std::string_view type,
                                std::string_view field, std::string_view value, const Zone* zone,
                                std::string_view declared) {
  auto exact = type.empty() ? untyped_text(value, zone) : exact_text(type, value, zone);
  if (exact) return exact;
  if (declared.empty()) declared = type.empty() ? "(unknown)" : type;
  return fail(
      exact.error().code,
      fmt::format("{} cannot store the exact value of the document field {}{}: the "
                  "column's type {} {}",
                  target, field, value.size() <= shown_bytes_max ? ", " + std::string{value} : "",
                  declared, exact.error().message));
}

integration::EffectResult unwritable(const Error& why) {
  if (why.code == lacks_zone) return integration::held_for({"settings.zone", why.message});
  return integration::EffectResult::failed(integration::Verdict::refused, why.message);
}

Result<std::vector<json::Value>> decode_row(const integration::RawMessage& message) {
  TRY_ASSIGN(json::Value document, json::parse(message.body));
  std::vector<json::Value> documents;
  documents.push_back(std::move(document));
  return documents;
}

json::Value receipt_of(const std::string& reference, bool repeated) {
  json::Value receipt = json::Value::object();
  receipt.set("reference", json::Value::string(reference));
  if (repeated) receipt.set("repeated", json::Value::boolean(true));
  return receipt;
}

integration::EffectResult key_taken(const std::string& table, const std::string& row,
                                    const std::string& key) {
  // known_otherwise() tells the hub that the external system has this key with different content.
  return known_otherwise(integration::EffectResult::failed(
      integration::Verdict::conflict,
      fmt::format("cannot insert the outbound operation into table {}: row {} already has the same "
                  "key '{}' but different content",
                  table, row, key)));
}

}  // namespace mainstay::adapters::sql
