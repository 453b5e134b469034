#include "runtime/backup/format/manifest.hpp"

#include <charconv>

#include <fmt/format.h>

#include "runtime/base/json.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::backup {

namespace {

using json::Value;

constexpr std::array<std::string_view, 2> role_names{"learner", "voter"};  // Indexed by MemberRole.

Value text_value(std::string_view text) {
  return Value::string(std::string{text});
}

Value value_of(const consensus::Member& member) {
  return Value::object(
      {{"node", Value::number(member.id.value)},
       {"incarnation", Value::string(fmt::format("{:016x}", member.incarnation.value))},
       {"role", text_value(role_names[static_cast<std::size_t>(member.role)])},
       {"auto_promote", Value::boolean(member.auto_promote)},
       {"peer_address", Value::string(member.peer_address)},
       {"api_address", Value::string(member.api_address)}});
}

// Reads the fields of a JSON object. A field that is missing or has the wrong type reads as empty,
// and its name is stored in `wrong`.
class Fields {
 public:
  Fields(const Value& object, std::string& wrong) : object_{object}, wrong_{wrong} {}

  // Marks the field as invalid. Only the first invalid field is remembered.
  void refuse(std::string_view name) {
    if (wrong_.empty()) wrong_ = name;
  }

  const Value& value(std::string_view name, json::Type type) {
    static const Value nothing;
    const Value* found = object_.find(name);
    if (found != nullptr && found->is(type)) return *found;
    refuse(name);
    return nothing;
  }

  std::string text(std::string_view name) {
    const Value& found = value(name, json::Type::string);
    return found.is(json::Type::string) ? found.text() : std::string{};
  }

  template <class Number>
  void read(std::string_view name, Number& number) {
    const Value& found = value(name, json::Type::number);
    if (found.is(json::Type::number)) read_digits(name, found.text(), 10, number);
  }

  // Reads 16 hexadecimal digits.
  void read_hex(std::string_view name, std::uint64_t& number) {
    const std::string digits = text(name);
    read_digits(name, digits, 16, number);
    if (digits.size() != 16) refuse(name);
  }

  // Reads 32 hexadecimal digits.
  void read_hex(std::string_view name, Hash128& words) {
    const auto read = words_of_hex(text(name));
    if (read) words = *read;
    if (!read) refuse(name);
  }

  void read_time(std::string_view name, WallTime& time) {
    const auto read = time_of(text(name));
    if (read) time = *read;
    if (!read) refuse(name);
  }

  // Calls `read` with the fields of each item of the array `name`.
  template <class Read>
  void each(std::string_view name, const Read& read) {
    const Value& found = value(name, json::Type::array);
    if (!found.is(json::Type::array)) return;
    for (const Value& item : found.items()) read(Fields{item, wrong_});
  }

 private:
  template <class Number>
  void read_digits(std::string_view name, std::string_view digits, int base, Number& number) {
    const char* end = digits.data() + digits.size();
    const auto [stop, error] = std::from_chars(digits.data(), end, number, base);
    if (error != std::errc{} || stop != end) refuse(name);
  }

  const Value& object_;
  std::string& wrong_;
};

consensus::Member member_of(Fields fields) {
  consensus::Member member;
  fields.read("node", member.id.value);
  fields.read_hex("incarnation", member.incarnation.value);
  const std::string role = fields.text("role");
  if (role == role_names[0]) member.role = consensus::MemberRole::learner;
  if (role != role_names[0] && role != role_names[1]) fields.refuse("role");
  const Value& promoted = fields.value("auto_promote", json::Type::boolean);
  member.auto_promote = promoted.is(json::Type::boolean) && promoted.as_boolean();
  member.peer_address = fields.text("peer_address");
  member.api_address = fields.text("api_address");
  return member;
}

FileEntry file_of(Fields fields) {
  FileEntry file;
  fields.read("bytes", file.bytes);
  fields.read_hex("xxh3_128", file.hash);
  return file;
}

}  // namespace

std::string Manifest::to_text() const {
  json::Array members;
  for (const consensus::Member& member : membership.members) members.push_back(value_of(member));
  json::Object table_rows;
  for (std::size_t i = 0; i < rows.size(); ++i)
    table_rows.emplace_back(table_names[i], Value::number(rows[i]));
  json::Array entries;
  for (const FileEntry& file : files)
    entries.push_back(Value::object(
        {{"bytes", Value::number(file.bytes)}, {"xxh3_128", Value::string(hex_of(file.hash))}}));
  return json::to_text(Value::object({
      {"format", Value::number(backup_format)},
      {"release", Value::string(release)},
      {"data_format", Value::number(data_format)},
      {"cluster", Value::string(to_string(cluster))},
      {"cluster_name", Value::string(cluster_name)},
      {"node", Value::number(node.value)},
      {"taken_at", Value::string(time_text(taken_at))},
      {"entry", Value::number(counters.applied_index)},
      {"term", Value::number(counters.applied_term)},
      {"revision", Value::number(counters.revision)},
      {"revision_floor", Value::number(counters.floor)},
      {"replicated_millis", Value::number(counters.stamp.millis)},
      {"replicated_counter", Value::number(counters.stamp.counter)},
      {"state_hash", Value::string(hex_of(counters.hash))},
      {"live_records", Value::number(counters.live_records)},
      {"tombstones", Value::number(counters.tombstones)},
      {"operations", Value::number(counters.operations)},
      {"superseded_versions", Value::number(counters.history)},
      {"balances", Value::number(counters.balances)},
      {"next_collection", Value::number(counters.next_collection)},
      {"members", Value::array(std::move(members))},
      {"full", Value::string(full ? full->text() : "")},
      {"rows", Value::object(std::move(table_rows))},
      {"row_bytes", Value::number(row_bytes)},
      {"written", Value::number(written)},
      {"removed", Value::number(removed)},
      {"files", Value::array(std::move(entries))},
  }));
}

Result<Manifest> Manifest::parse(std::string_view text) {
  const auto root = json::parse(text);
  if (!root)
    return fail(Errc::corrupt, "the backup manifest is corrupted: " + root.error().message);
  std::string wrong;
  Fields fields{*root, wrong};
  std::uint32_t format = 0;
  fields.read("format", format);
  if (wrong.empty() && format != backup_format)
    return fail(Errc::wrong_version,
                fmt::format("the backup has format {}, but this release supports only format {}",
                            format, backup_format));
  Manifest manifest;
  manifest.release = fields.text("release");
  fields.read("data_format", manifest.data_format);
  fields.read_hex("cluster", manifest.cluster.words);
  manifest.cluster_name = fields.text("cluster_name");
  fields.read("node", manifest.node.value);
  fields.read_time("taken_at", manifest.taken_at);
  record::Counters& counters = manifest.counters;
  fields.read("entry", counters.applied_index);
  fields.read("term", counters.applied_term);
  fields.read("revision", counters.revision);
  fields.read("revision_floor", counters.floor);
  fields.read("replicated_millis", counters.stamp.millis);
  fields.read("replicated_counter", counters.stamp.counter);
  fields.read_hex("state_hash", counters.hash);
  fields.read("live_records", counters.live_records);
  fields.read("tombstones", counters.tombstones);
  fields.read("operations", counters.operations);
  fields.read("superseded_versions", counters.history);
  fields.read("balances", counters.balances);
  fields.read("next_collection", counters.next_collection);
  fields.each("members",
              [&](Fields member) { manifest.membership.members.push_back(member_of(member)); });
  if (const std::string full = fields.text("full"); !full.empty()) {
    manifest.full = SetName::parse(manifest.cluster, full);
    // The named backup must be a full one. Only the name of a differential backup has a
    // `full_entry`.
    if (!manifest.full || manifest.full->full_entry) fields.refuse("full");
  }
  Fields row_counts{fields.value("rows", json::Type::object), wrong};
  for (std::size_t i = 0; i < table_names.size(); ++i)
    row_counts.read(table_names[i], manifest.rows[i]);
  fields.read("row_bytes", manifest.row_bytes);
  fields.read("written", manifest.written);
  fields.read("removed", manifest.removed);
  fields.each("files", [&](Fields file) { manifest.files.push_back(file_of(file)); });
  if (!wrong.empty())
    return fail(Errc::corrupt, "the backup manifest is corrupted: the field '" + wrong +
                                   "' is missing or invalid");
  return manifest;
}

}  // namespace mainstay::backup
