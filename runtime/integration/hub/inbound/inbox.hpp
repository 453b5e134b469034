// Deduplicates inbound messages through their rows in `hub-inbox`, so that each message takes
// effect only once. The functions only read the view.
//
// A message's identity is its type, topic, ID and version. The type and topic together are called
// its channel. Release 0.5 used only the ID and version. The first message with a given ID and
// version therefore gets that release's short key, so that it is still found after a rollback. A
// further message that differs only in its channel gets a longer key:
//
//   <adapter>/<id>/<version>
//   <adapter>/<id>/<version>/<hash of type and topic>
//
// Some items, such as polled table rows, have no version of their own. Their messages get a "state
// version", which is "=" followed by a hash of the content. The hub stores the last state of each
// such item in `hub-states`.
#pragma once

#include <set>
#include <string>
#include <utility>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/state.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::integration {

// Returns an inbox row that has only the identity.
InboxRow identity_of(const std::string& adapter, const RawMessage& message);
InboxRow identity_of(const LetterRow& letter);
// Returns the file name in a message ID. The rows of a file have the IDs "<name>#<number>".
inline std::string file_in(const std::string& id) {
  return id.substr(0, id.rfind('#'));
}
MapContext context_of(const std::string& adapter, const RawMessage& message, const std::string& at);
// Returns a hash of the message's identity.
std::string identity_hash(const InboxRow& message);
// Compares type and topic. A missing topic matches any, because release 0.5 stored none.
bool is_same_channel(const InboxRow& a, const InboxRow& b);
inline bool is_letter_of(const LetterRow& letter, const InboxRow& message) {
  return letter.id == message.id && letter.version == message.version &&
         is_same_channel(identity_of(letter), message);
}

// Returns the key of the message's inbox row, whether or not the row exists yet.
std::string inbox_key_of(const record::StateReader& view, const InboxRow& message);

// These functions return the possible keys of a message's dead letter. The plain key is the
// default. The distinct key is used while another message's dead letter occupies the plain key. The
// conflict key is for a message that has the same identity as an earlier one but another body. It
// requires `message.hash`.
std::string plain_letter_key(const InboxRow& message);
std::string distinct_letter_key(const InboxRow& message);
std::string conflict_letter_key(const InboxRow& message, const std::string& inbox_row_key);

// The result of looking up a message in the inbox.
struct Remembered {
  bool is_same = false;      // The same message has been received before.
  bool is_other = false;     // The same identity has been received with other content.
  bool is_replaced = false;  // An operator has replayed another body under this identity.
  // Whether the hub has stored the last state of the message's item. The lookup then works even
  // after the inbox rows have expired.
  bool has_last_state = false;
  std::string first_hash;         // The hash of the first body with this identity, or "".
  record::RecordCheck unchanged;  // A check that fails if another writer changes the inbox row.
  // The records (collection, key) of a message that differs from this one only in its topic.
  std::set<std::pair<std::string, std::string>> records_of_other_topic;
  // If the item's last stored state differs from this message, the revision at which it was stored.
  record::Revision state_revision = 0;
};

// Looks up a message, which must have its identity and `hash` set.
//
// A message with a state version is a duplicate only if it equals the item's last state. The states
// A, B, A are thus three messages. If `asked_for` is set, an operator is having old messages read
// again, and such a message is also a duplicate if it still has an inbox row.
Remembered remembered(const record::StateReader& view, const InboxRow& message, bool asked_for,
                      const SourceDefinition& source);

// Returns the write that stores the message's version as the last state of its item. That version
// must satisfy is_state_version().
record::Action put_state(const record::StateReader& view, const InboxRow& message);

}  // namespace mainstay::integration
