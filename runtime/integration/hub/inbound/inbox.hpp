// What the inbox knows of a message: the rule by which one takes effect once. Pure.
//
// A message's identity is its type, topic, ID and version. Release 0.5 knew only the last two. So
// the first message with an ID and a version keeps the key of that release, which still finds it
// after a rollback. A further message that differs in type or topic gets a longer key:
//
//   <adapter>/<id>/<version>
//   <adapter>/<id>/<version>/<hash of type and topic>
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
// The rows of a file, "<name>#<number>", share their name.
inline std::string file_in(const std::string& id) {
  return id.substr(0, id.rfind('#'));
}
MapContext context_of(const std::string& adapter, const RawMessage& message, const std::string& at);
// Returns a text that is equal exactly for equal identities.
std::string identity_hash(const InboxRow& message);
// Compares type and topic. A missing topic matches any, because release 0.5 stored none.
bool is_same_channel(const InboxRow& a, const InboxRow& b);

// Returns the key of the message's inbox row, whether or not the row exists yet.
std::string inbox_key_of(const record::StateReader& view, const InboxRow& message);

// The keys of a message's dead letter. The second is used while another message's letter occupies
// the first. The third is for a body that conflicts with an earlier one, and needs the hash.
std::string plain_letter_key(const InboxRow& message);
std::string distinct_letter_key(const InboxRow& message);
std::string conflict_letter_key(const InboxRow& message, const std::string& inbox_row_key);

struct Remembered {
  bool is_same = false;           // it came before as it is
  bool is_other = false;          // its name came before, with other content
  bool is_replaced = false;       // an operator has replayed another body under its name
  bool has_last_state = false;    // of its item, so nothing about it is forgotten
  std::string first_hash;         // of what came first under its name; "": nothing did
  record::RecordCheck unchanged;  // of its inbox row; holds while nobody else takes it
  // The records (collection, key) of a message that differs from this one only in its topic.
  std::set<std::pair<std::string, std::string>> records_of_other_topic;
  record::Revision state_revision = 0;  // When another state of its item was stored.
};

// Of a message with an identity and the hash of its body. One whose version is the state of what it
// is about (state_version) is the same only if that was the last state; for people who have the
// past read again, also if the inbox still has it.
Remembered remembered(const record::StateReader& view, const InboxRow& message, bool asked_for,
                      const SourceDefinition& source);

// Keeps the last state of what the message is about. REQUIRES: is_state_version(its version).
record::Action put_state(const record::StateReader& view, const InboxRow& message);

}  // namespace mainstay::integration
