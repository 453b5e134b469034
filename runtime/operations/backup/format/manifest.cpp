#include "runtime/operations/backup/format/manifest.hpp"

#include <charconv>

#include <fmt/format.h>

#include "runtime/operations/backup/format/json_forms.hpp"

namespace mainstay::backup {

namespace {

constexpr std::array<std::string_view, 2> role_names{"learner", "voter"};  // Indexed by MemberRole.

constexpr json::Form<std::uint64_t> as_hex_word{
    [](const std::uint64_t& word) { return json::Value::string(fmt::format("{:016x}", word)); },
    [](const json::Value& value, std::uint64_t& word) {
      if (!value.is(json::Type::string) || value.text().size() != 16) return false;
      const char* const end = value.text().data() + value.text().size();
      return std::from_chars(value.text().data(), end, word, 16).ptr == end;
    },
    "16 hexadecimal digits"};

void manifest_member_fields(json::Fields& f, consensus::Member& member) {
  f.required("node", member.id.value);
  f.required("incarnation", member.incarnation.value, as_hex_word);
  f.required("role", member.role, json::Named{role_names});
  f.required("auto_promote", member.auto_promote);
  f.required("peer_address", member.peer_address);
  f.required("api_address", member.api_address);
}

void manifest_counter_fields(json::Fields& f, record::Counters& counters) {
  f.required("entry", counters.applied_index);
  f.required("term", counters.applied_term);
  f.required("revision", counters.revision);
  f.required("revision_floor", counters.floor);
  f.required("replicated_millis", counters.stamp.millis);
  f.required("replicated_counter", counters.stamp.counter);
  f.required("state_hash", counters.hash, as_hex_words);
  f.required("live_records", counters.live_records);
  f.required("tombstones", counters.tombstones);
  f.required("operations", counters.operations);
  f.required("superseded_versions", counters.history);
  f.required("balances", counters.balances);
  f.required("next_collection", counters.next_collection);
}

void row_count_fields(json::Fields& f, std::array<std::uint64_t, table_names.size()>& rows) {
  for (std::size_t i = 0; i < table_names.size(); ++i) f.required(table_names[i], rows[i]);
}

void full_backup_field(json::Fields& f, Manifest& manifest) {
  std::string name = manifest.full ? manifest.full->text() : "";
  f.required("full", name);
  if (!f.is_reading() || name.empty()) return;
  manifest.full = SetName::parse(manifest.cluster, name);
  // Only the name of a differential backup has a `full_entry`.
  if (!manifest.full || manifest.full->full_entry) f.wrong("full", "the name of a full backup");
}

void manifest_fields(json::Fields& f, Manifest& manifest) {
  std::uint32_t format = backup_format;  // Manifest::parse() checks it.
  f.required("format", format);
  f.required("release", manifest.release);
  f.required("data_format", manifest.data_format);
  f.required("cluster", manifest.cluster.words, as_hex_words);
  f.required("cluster_name", manifest.cluster_name);
  f.required("node", manifest.node.value);
  f.required("taken_at", manifest.taken_at);
  manifest_counter_fields(f, manifest.counters);
  f.required("members", manifest.membership.members, manifest_member_fields);
  full_backup_field(f, manifest);
  f.required("rows", manifest.rows, row_count_fields);
  f.required("row_bytes", manifest.row_bytes);
  f.required("written", manifest.written);
  f.required("removed", manifest.removed);
  f.required("files", manifest.files, file_entry_fields);
}

}  // namespace

std::string Manifest::to_text() const {
  return json::to_text(json::write(*this, manifest_fields));
}

Result<Manifest> Manifest::parse(std::string_view text) {
  const auto root = json::parse(text);
  if (!root)
    return fail(Errc::corrupt, "the backup manifest is corrupted: " + root.error().message);
  std::uint32_t format = backup_format;
  if (const json::Value* stored = root->find("format")) json::read_into(*stored, format);
  if (format != backup_format)
    return fail(Errc::wrong_version,
                fmt::format("the backup has format {}, but this release supports only format {}",
                            format, backup_format));
  return json::read_strictly<Manifest>(*root, "the backup manifest is corrupted: it",
                                       manifest_fields);
}

}  // namespace mainstay::backup
