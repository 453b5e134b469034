#include "runtime/integration/hub/inbound/past_messages.hpp"

#include <algorithm>
#include <array>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/intake.hpp"
#include "runtime/integration/hub/inbound/position.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Value;
using record::Action;

namespace {

std::string digest_part(std::string_view text, std::size_t digits = 12) {
  return hex_of(xxh3_128(text)).substr(0, digits);
}

// A "digest" is a small row in `hub-states` that proves that a message was received, even after its
// inbox row has expired. Its key starts with the literal text "%read/", which sets it apart from
// the other rows there. Five hashes follow the adapter's name, so that a prefix scan can match the
// leading ones:
//
//   %read/<adapter>/<object><version><ID><body><type and topic>
//
// The object is the file name for a row of a file, and otherwise the ID.
std::string object_prefix(const InboxRow& message) {
  return "%read/" + message.adapter + "/" + digest_part(file_in(message.id), 16);
}
std::string version_prefix(const InboxRow& message) {
  return object_prefix(message) +
         digest_part(message.version.empty() ? message.hash : message.version);
}
std::string id_prefix(const InboxRow& message) {
  return version_prefix(message) + digest_part(message.id);
}

Action put_digest(const InboxRow& message) {
  Value row =
      Value::object({{"type", Value::string(message.type)}, {"read", Value::string(message.at)}});
  set_if_any(row, "topic", message.topic);
  return put_action(hub::states,
                    id_prefix(message) + digest_part(message.hash) +
                        digest_part(message.type + "/" + message.topic, 8),
                    row);
}

// Returns whether this message, with this body, has a dead letter in any state. Dead letters never
// expire, so they prove that a message was received even if no other trace of it remains.
bool has_dead_letter(const record::StateReader& view, const InboxRow& message,
                     const std::string& body) {
  const std::string row_key = inbox_key(message.adapter, message.id, message.version);
  if (find_value(view, hub::letters, conflict_letter_key(message, row_key))) return true;
  const auto letter = find_letter(view, plain_letter_key(message));
  return letter && is_same_channel(identity_of(*letter), message) &&
         (letter->edited || letter->body == body || letter->body_hash == message.hash);
}

std::string read_file_key(const std::string& adapter, const std::string& name) {
  return "%file/" + adapter + "/" + key_part(name);
}

std::string memory_key(const std::string& adapter) {
  return adapter + "/%memory";
}

// Returns whether an earlier release has expired any inbox rows. In such a release, the first
// accepted message created a row in `hub-fingerprints`, which never expires. If no inbox row is as
// old as that row, the first message's row has expired.
bool has_forgotten(const record::StateReader& view, const std::string& adapter) {
  record::Revision first = UINT64_MAX;
  view.scan_records(hub::fingerprints, adapter + "/", "",
                    [&first](std::string_view, const record::Record& row) {
                      first = std::min(first, row.created_revision);
                      return true;
                    });
  bool is_kept = first == UINT64_MAX;
  view.scan_records(hub::inbox, adapter + "/", "",
                    [&](std::string_view, const record::Record& row) {
                      is_kept = is_kept || (!row.tombstone && row.revision <= first);
                      return !is_kept;
                    });
  return !is_kept;
}

}  // namespace

bool has_hash_version(const InboxRow& message) {
  return message.version.size() == message.hash.size() &&
         message.version.find_first_not_of("0123456789abcdef") == std::string::npos;
}

std::vector<Action> expire_row(const char* collection, std::string_view key, const Value& row) {
  if (collection == std::string_view{hub::states}) {
    if (key == memory_key(text_of(row, "adapter"))) return {};
    // An item's last state is kept forever. Earlier releases would delete the row once the time in
    // its field "at" is old, so that field is removed.
    if (is_state_version(text_of(row, "version")))
      return {patch_action(hub::states, std::string{key}, Value::object({{"at", Value{}}}))};
  }
  std::vector<Action> actions{record::remove_action(collection, std::string{key})};
  InboxRow message = inbox_row(row);
  if (collection != std::string_view{hub::inbox} || is_state_version(message.version))
    return actions;
  // Write one digest for each distinct body. There are two if an operator has replayed an edited
  // body.
  if (!message.hash.empty()) actions.push_back(put_digest(message));
  if (!message.first_hash.empty() && message.first_hash != message.hash) {
    message.hash = message.first_hash;
    actions.push_back(put_digest(message));
  }
  return actions;
}

Recall recall(const record::StateReader& view, const InboxRow& message, const Incoming& incoming,
              const SourceDefinition& source) {
  if (is_state_version(message.version)) return Recall::unknown;
  std::string read;
  // If the version determines the content, a digest with any body matches.
  const bool covers = version_covers_content(incoming.message);
  scan_rows(view, hub::states, id_prefix(message) + (covers ? "" : digest_part(message.hash)),
            [&](std::string_view, const Value& row) {
              const InboxRow known = inbox_row(row);
              const bool type_was_renamed = !source.types.contains(known.type);
              if (is_same_channel(known, message) || type_was_renamed) read = text_of(row, "read");
              return read.empty();
            });
  // An operator has asked to read this message again. It is a duplicate if there is any sign that
  // it was received before.
  if (incoming.is_of_past())
    return !read.empty() || incoming.is_of_read_file ||
                   has_dead_letter(view, message, incoming.message.body)
               ? Recall::duplicate
               : Recall::unknown;
  if (read.empty()) return Recall::unknown;
  return message.version.empty() || has_hash_version(message) ? Recall::recurring
                                                              : Recall::duplicate;
}

bool has_unresolved_letter(const record::StateReader& view, const InboxRow& message) {
  return std::ranges::any_of(std::array{plain_letter_key(message), distinct_letter_key(message),
                                        conflict_letter_key(message, inbox_key_of(view, message))},
                             [&](const std::string& key) {
                               const auto letter = find_letter(view, key);
                               return letter && letter->state != LetterState::resolved &&
                                      is_same_channel(identity_of(*letter), message);
                             });
}

Remembered remembered_ever(const record::StateReader& view, const AdapterDefinition& definition,
                           const RawMessage& message) {
  InboxRow row = identity_of(definition.name, message);
  row.hash = hex_of(xxh3_128(message.body));
  Remembered known = remembered(view, row, false, *definition.source);
  known.is_same = known.is_same || (known.is_other && version_covers_content(message)) ||
                  recall(view, row, {.message = message, .asked_for = true}, *definition.source) ==
                      Recall::duplicate;
  return known;
}

Action put_read_file(const std::string& adapter, const std::string& name) {
  return put_action(hub::states, read_file_key(adapter, name), Value::object());
}

bool is_read_file(const record::StateReader& view, const std::string& adapter,
                  const std::string& name) {
  return view.find_record(hub::states, read_file_key(adapter, name)).has_value();
}

Memory memory_of(const record::StateReader& view, const std::string& adapter) {
  const auto row = find_value(view, hub::states, memory_key(adapter));
  if (!row) return {.has_gaps = has_forgotten(view, adapter)};
  return {json::flag_at(*row, "has_gaps"), json::flag_at(*row, "knows_archive"),
          json::flag_at(*row, "is_reset")};
}

bool has_memory(const record::StateReader& view, const std::string& adapter) {
  return find_value(view, hub::states, memory_key(adapter)).has_value();
}

std::vector<Action> save_memory(const record::StateReader& view, const std::string& adapter,
                                const Memory& memory) {
  const Value row = Value::object({{"adapter", Value::string(adapter)},
                                   // The time 1970 makes an earlier release delete this row as
                                   // expired.
                                   {"at", Value::string(time_text(WallTime{}))},
                                   {"has_gaps", Value::boolean(memory.has_gaps)},
                                   {"knows_archive", Value::boolean(memory.knows_archive)},
                                   {"is_reset", Value::boolean(memory.is_reset)}});
  if (find_value(view, hub::states, memory_key(adapter)) == row) return {};
  return {put_action(hub::states, memory_key(adapter), row)};
}

// The age is normally the time since the source's position was saved, plus a safety margin of half
// of the setting `inbox_kept`. An empty inbox means that all its rows have expired, so the adapter
// had read nothing for at least `inbox_kept`. In that case, the margin is subtracted instead of
// added. For example, with a position from 20 days ago and a margin of 7 days, the age is 27 days,
// or 13 days with an empty inbox.
Millis age_of_read_files(const record::StateReader& view, const AdapterDefinition& definition,
                         WallTime now) {
  const Millis margin = definition.source->inbox_kept / 2;
  bool was_idle = true;
  scan_rows(view, hub::inbox, definition.name + "/",
            [&was_idle](std::string_view, const Value&) { return was_idle = false; });
  const SavedPosition saved = saved_position(view, definition.name);
  const WallTime last_read = saved.set_by ? WallTime{} : time_of(saved.at).value_or(WallTime{});
  return std::max(margin,
                  std::chrono::floor<Millis>(now - last_read) + (was_idle ? -margin : margin));
}

}  // namespace mainstay::integration
