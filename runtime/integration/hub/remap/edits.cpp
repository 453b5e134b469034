#include "runtime/integration/hub/remap/edits.hpp"

#include "runtime/integration/hub/derivations.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/content_hash.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/manual_status.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

namespace {

constexpr std::string_view remap_note = "remap";

// The content hash omits the fields that the hub can derive, such as a job's `finished`. If the hub
// has not derived them, they come from the sender or from a person.
bool has_edited_derivable_field(const std::string& collection, const json::Value& stored) {
  if (stored.find(derived_marker) != nullptr || without_derived(collection, stored) == stored)
    return false;
  MappedRecord statement;
  statement.value = stored;
  return !repeats_statement(statement, stored);
}

bool keeps_content(const RecordVersion& before, const RecordVersion& after) {
  return before.value() == after.value() ||
         only_derives(after.collection, before.value(), after.value());
}

}  // namespace

Edits edits_of(const record::StateReader& view, const std::string& adapter, RecordVersion version) {
  const json::Value value = version.value();
  if (const auto edited = is_edited(version.collection, value))
    return *edited || has_edited_derivable_field(version.collection, value) ? Edits::edited
                                                                            : Edits::none;
  // Go back to the version that brought the current content, past the updates of derived fields.
  auto before = version_before(view, version);
  while (before && keeps_content(*before, version)) {
    version = *std::move(before);
    before = version_before(view, version);
  }
  if (const auto author = record::decode_author(version.record.author.view())) {
    if (author->via == adapter ||
        (author->kind == record::AuthorKind::adapter && author->name == adapter))
      return Edits::none;
    return author->name == derivation_author && !before ? Edits::unknown : Edits::edited;
  }
  // Early cluster versions store no authors. Only a message changes `origin`.
  if (!before) return version.record.version == 1 ? Edits::none : Edits::unknown;
  return origin_in(before->value()) != origin_in(value) ? Edits::none : Edits::edited;
}

Bytes remap_author(const std::string& adapter) {
  return record::encode_author({record::AuthorKind::adapter, adapter, {}, remap_note});
}

bool is_written_by_remap(const record::Record& version) {
  const auto author = record::decode_author(version.author.view());
  return author && author->kind == record::AuthorKind::adapter && author->note == remap_note;
}

}  // namespace mainstay::integration
