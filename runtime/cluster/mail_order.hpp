// Orders the messages of a durable actor, and decides whether retrying a dead letter would break
// that order. For example, message A fails and becomes a dead letter, and the actor then handles
// message B. A retry would deliver A after B.
//
// An actor receives two sorts of messages. A "sent message" comes from a client or another actor. A
// "followed change" reports a change to a record in a collection that the actor kind follows
// (subscribes to). Both are stored as a Row (mail.hpp). Row::name is the key of that record, and
// the text Row::queue gives the position in the delivery order. A "sort key" is such a position, in
// the format of Row::queue. The functions do no I/O.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cluster/mail.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::cluster::mail {

// Returns true if a client or an actor sent the row with this name. Returns false for timers and
// for changes to subscribed records.
bool is_sent(std::string_view name);

// Returns the key of the actor that receives the changes to a followed record. `value` is the
// record's value, and the key is read from its field at the JSON pointer `pointer`. Returns "" if
// that field holds no string or number.
//
// Numbers are normalized, so 7 and 7.0 refer to the same actor. However, an actor that already
// exists under a key such as 7.0 keeps that key.
std::string followed_key(const record::StateReader& view, const std::string& kind,
                         const std::string& collection, const std::string& pointer,
                         const json::Value& value);

// Returns the sort key with which a waiting message is merged with the changes to subscribed
// records, so that all are delivered in commit order. `name`, `queue` and `stored` are the
// message's Row::name, Row::queue and record. `times` gives the time of a commit.
//
// A change is sorted by the commit that made it. A sender cannot know which commit will store its
// message, so the message's `queue` sorts too early. For example, a message is prepared at revision
// 10 and stored by commit 12. The returned key then follows the changes of commit 12, and precedes
// the changes of commit 13.
std::string sort_key_among_changes(const record::TimeState& times, std::string_view name,
                                   std::string_view queue, const record::Record& stored);

// Returns the revision of the commit that changed a record to which an actor subscribes.
// REQUIRES: `queue` is the Row::queue of the message that delivers such a change.
record::Revision revision_of_change(std::string_view queue);

// Returns the Row::queue to which a retry returns a dead letter.
std::string former_sort_key(const Row& letter);

// Selects a sequence of one actor's dead letters: all of them (`actor`), or those from one sender
// (`sender`). See LetterLines.
enum class Line : std::uint8_t { actor, sender };

// An in-memory index of the dead letters of one actor kind. It sorts them into sequences called
// lines. Each actor has one line with all its letters (Line::actor). It also has one line for each
// actor or record that sends to it, with only that sender's letters (Line::sender).
//
// When an actor handles a message, earlier letters can no longer be retried in order. Two flags,
// called marks, record this. The last earlier letter in the actor line gets Row::is_overtaken, and
// the last earlier letter in the sender line gets Row::is_superseded. A mark also applies to all
// earlier letters in the same line, so only one letter per line has to be updated.
//
// For example, an actor has the letters A1 and A2 from sender A, followed by B1 from sender B. It
// then handles A3 from sender A. B1 is marked as overtaken, which covers all three letters. A2 is
// marked as superseded, which covers A1 and A2.
class LetterLines {
 public:
  using Test = std::function<bool(const std::string& name)>;

  // Adds the stored letters that the index lacks. It removes the letters that are not stored,
  // except those for which `is_pending` returns true.
  void update(const record::StateReader& view, std::string_view kind, const Test& is_pending = {});
  void add(const Row& letter);
  bool empty() const { return sort_keys_.empty(); }
  // Visits the names of the dead letters that precede `message`, latest first, until `visit`
  // returns false. `line` selects all letters of the actor, or only those from the sender of
  // `message`. `sort_key` is the position of `message` in the delivery order.
  void each_before(Line line, const Row& message, const std::string& sort_key,
                   const Test& visit) const;

 private:
  // The names of the dead letters. A key identifies the letter's sequence (see Line), followed by
  // its position in that sequence.
  std::map<std::string, std::string> names_;
  // For each letter's name, its keys in `names_`.
  std::map<std::string, std::vector<std::string>> sort_keys_;
};

// The effect that retrying a dead letter would have on the order of messages, from best to worst.
enum class Retry : std::uint8_t {
  in_order,
  overtaken,  // The retry may run after the actor has handled a later message.
  // The retry would reorder the messages from one sending actor, or deliver an outdated version of
  // a record.
  superseded,
};
// Classifies the retry of each dead letter, assuming that all letters are retried. The result is
// keyed by the letter's name.
std::map<std::string, Retry> judge_retries(const record::StateReader& view, std::string_view kind);
// Returns the actions that copy the flags Row::is_overtaken and Row::is_superseded from `letters`
// to the nearest earlier dead letters that remain. The flags also apply to those earlier letters,
// and would otherwise be lost. Add the actions to the command that retries or discards `letters`.
record::Command pass_on_mark(const record::StateReader& view, std::string_view kind,
                             const std::vector<Row>& letters);

}  // namespace mainstay::cluster::mail
