#include "runtime/integration/hub/inbound/content_hash.hpp"

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"

namespace mainstay::integration {

namespace {

// Unlike content_hash(), this covers derivable fields, because a sender may state them too.
std::string statement_hash(const MappedRecord& mapped) {
  return hex_of(xxh3_128(without_origin(mapped.value)));
}

}  // namespace

std::string content_hash(std::string_view collection, const json::Value& record) {
  return hex_of(xxh3_128(without_origin(without_derived(collection, record))));
}

void set_content_hash(const MappedRecord& mapped, json::Value& record) {
  json::Value* origin = record.is(json::Type::object) ? record.find(origin_member) : nullptr;
  if (origin == nullptr) return;
  const std::string content = content_hash(mapped.collection, record);
  const std::string statement = statement_hash(mapped);
  origin->set("hash",
              json::Value::string(content == statement ? content : content + ":" + statement));
}

std::optional<bool> is_edited(std::string_view collection, const json::Value& stored) {
  const std::string hashes = text_of(origin_in(stored), "hash");
  if (hashes.empty()) return std::nullopt;
  return !hashes.starts_with(content_hash(collection, stored));
}

bool repeats_statement(const MappedRecord& mapped, const json::Value& stored) {
  return mapped.operation != MappedRecord::Operation::remove &&
         text_of(origin_in(stored), "hash").ends_with(statement_hash(mapped));
}

}  // namespace mainstay::integration
