#include "runtime/integration/hub/inbound/inbox.hpp"

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// The inbox row that a message has or would get.
struct InboxSlot {
  record::RecordCheck unchanged;
  std::optional<Value> row;
  // A row with the same ID and version as the message, but another type or topic.
  std::optional<Value> sibling;
};

std::string state_key(const InboxRow& message) {
  return message.adapter + "/" + key_part(message.id);
}

std::string channel_name(const InboxRow& message) {
  const std::string type = key_part(message.type);
  return message.topic.empty() ? type : type + "/" + key_part(message.topic);
}

std::string letter_id(const InboxRow& message) {
  return message.version.empty() ? message.id : message.id + "@" + message.version;
}

bool is_of_channel(const Value& row, const InboxRow& message) {
  return is_same_channel(inbox_row(row), message) || MUTANT(identity_without_type);
}

InboxSlot read_slot(const record::StateReader& view, const std::string& key) {
  return {unchanged_check(view, hub::inbox, key), find_value(view, hub::inbox, key), {}};
}

// Finds the inbox row that the message has or would get. The short key consists of its ID and
// version. It is used if its row has the message's type and topic, or if neither key is in use.
// Otherwise the long key is used, which adds a hash of the type and topic.
InboxSlot slot_of(const record::StateReader& view, const InboxRow& message) {
  InboxSlot first = read_slot(view, inbox_key(message.adapter, message.id, message.version));
  if (first.row && is_of_channel(*first.row, message)) return first;
  InboxSlot own =
      read_slot(view, first.unchanged.key + "/" + hex_of(xxh3_128(channel_name(message))));
  if (!first.row && !own.row) return first;
  own.sibling = std::move(first.row);
  return own;
}

// Returns the inbox row with this message's ID and channel, but with `version`. Earlier releases
// computed some versions differently.
std::optional<Value> row_of_version(const record::StateReader& view, const InboxRow& message,
                                    const std::string& version) {
  auto row = find_value(view, hub::inbox, inbox_key(message.adapter, message.id, version));
  return row && is_of_channel(*row, message) ? row : std::nullopt;
}

// Returns whether the item's stored last state, `last`, equals the message's version. A channel is
// a message type together with a topic, and the field "channels" holds one state for each. Release
// 0.5 stores only one state for all channels, so the inbox must then show that the state does not
// belong to another channel.
bool is_last_state(const record::StateReader& view, const Value& last, const InboxRow& message) {
  if (const Value* channels = last.find("channels"))
    return text_of(*channels, channel_name(message)) == message.version;
  if (text_of(last, "version") != message.version) return false;
  const InboxSlot slot = slot_of(view, message);
  return slot.row || !slot.sibling;
}

// Returns whether an earlier release already received this content of the item. That release did
// not yet use "=<content hash>" as the version, so the inbox row has another key.
bool is_state_of_earlier_release(const record::StateReader& view, const InboxRow& message,
                                 const InboxSlot& slot) {
  // That release used the source's own tag, such as an ETag, as the version. Without a tag, it used
  // the hash without the leading "=".
  if (const std::string tag = source_version(message.version); tag != message.version) {
    const auto old = row_of_version(view, message, tag);
    if (old && text_of(*old, "hash") == message.hash) return true;
  }
  return !slot.row && row_of_version(view, message, message.version.substr(1));
}

// Returns whether a message without its own inbox row has nevertheless been received before.
// `sibling` is the row with the same ID and version, but another type or topic.
bool is_known_by_sibling(const record::StateReader& view, const InboxRow& message,
                         const Value& sibling, const SourceDefinition& source) {
  // Release 0.5 overwrote the message's row when an operator replayed the conflicting sibling.
  if (text_of(sibling, "first_hash") == message.hash) return true;
  // If the definition no longer has the sibling's message type, that type was renamed. An equal
  // body then shows that this is the same message.
  const bool type_was_renamed =
      !text_of(sibling, "mapping").empty() && !source.types.contains(text_of(sibling, "type"));
  if (type_was_renamed && text_of(sibling, "hash") == message.hash) return true;
  // Release 0.5 treated the message as a conflict, and recorded it only as a dead letter.
  const std::string short_key = inbox_key(message.adapter, message.id, message.version);
  const auto letter = find_letter(view, conflict_letter_key(message, short_key));
  return letter && is_same_channel(identity_of(*letter), message);
}

std::set<std::pair<std::string, std::string>> records_in(const Value& row) {
  std::set<std::pair<std::string, std::string>> names;
  for (const Value& one : json::items_at(row, "records"))
    names.emplace(text_of(one, "collection"), text_of(one, "key"));
  return names;
}

}  // namespace

InboxRow identity_of(const std::string& adapter, const RawMessage& message) {
  InboxRow row;
  row.adapter = adapter;
  row.id = message.id;
  row.version = message.version;
  row.type = message.type;
  row.topic = topic_in(message.content_type);
  return row;
}

InboxRow identity_of(const LetterRow& letter) {
  return identity_of(letter.adapter,
                     {letter.id, letter.version, letter.type, "", letter.content_type, ""});
}

MapContext context_of(const std::string& adapter, const RawMessage& message,
                      const std::string& at) {
  return {adapter, message.id, source_version(message.version),
          at,      "",         topic_in(message.content_type)};
}

std::string identity_hash(const InboxRow& message) {
  return hex_of(xxh3_128(inbox_key(message.adapter, message.id, message.version) + "/" +
                         channel_name(message)));
}

bool is_same_channel(const InboxRow& a, const InboxRow& b) {
  return a.type == b.type && (a.topic == b.topic || a.topic.empty() || b.topic.empty());
}

std::string inbox_key_of(const record::StateReader& view, const InboxRow& message) {
  return slot_of(view, message).unchanged.key;
}

std::string plain_letter_key(const InboxRow& message) {
  return letter_key(message.adapter, "in", letter_id(message));
}

std::string distinct_letter_key(const InboxRow& message) {
  return letter_key(message.adapter, "in", letter_id(message) + "~" + identity_hash(message));
}

std::string conflict_letter_key(const InboxRow& message, const std::string& inbox_row_key) {
  const bool is_first = inbox_row_key == inbox_key(message.adapter, message.id, message.version);
  return letter_key(
      message.adapter, "in",
      letter_id(message) + "@" + message.hash + (is_first ? "" : "~" + identity_hash(message)));
}

Remembered remembered(const record::StateReader& view, const InboxRow& message, bool asked_for,
                      const SourceDefinition& source) {
  const InboxSlot slot = slot_of(view, message);
  Remembered known;
  known.unchanged = slot.unchanged;
  if (slot.sibling && text_of(*slot.sibling, "type") == message.type)
    known.records_of_other_topic = records_in(*slot.sibling);
  if (is_state_version(message.version) && !(asked_for && slot.row)) {
    if (const auto last = find_value(view, hub::states, state_key(message))) {
      known.is_same = is_last_state(view, *last, message);
      known.has_last_state = true;
      if (!known.is_same)
        known.state_revision = view.find_record(hub::states, state_key(message))->revision;
      return known;
    }
    known.is_same = is_state_of_earlier_release(view, message, slot);
    if (known.is_same) return known;
  }
  if (!slot.row) {
    known.is_same = slot.sibling && is_known_by_sibling(view, message, *slot.sibling, source);
    return known;
  }
  const std::string taken = text_of(*slot.row, "hash");
  known.first_hash = text_of(*slot.row, "first_hash");
  if (known.first_hash.empty()) known.first_hash = taken;
  known.is_same = message.hash == taken || message.hash == known.first_hash;
  known.is_other = !known.is_same;
  known.is_replaced = message.hash != taken;
  return known;
}

record::Action put_state(const record::StateReader& view, const InboxRow& message) {
  const auto last = find_value(view, hub::states, state_key(message));
  const Value* known = last ? last->find("channels") : nullptr;
  Value channels = known != nullptr && known->is(json::Type::object) ? *known : Value::object();
  channels.set(channel_name(message), Value::string(message.version));
  return put_action(hub::states, state_key(message),
                    Value::object({{"adapter", Value::string(message.adapter)},
                                   {"version", Value::string(message.version)},
                                   {"channels", std::move(channels)}}));
}

}  // namespace mainstay::integration
