// Caches an adapter's open inbound dead letters. It shows which ordering keys (subjects) are
// blocked, and which dead letters are due for a retry. It reflects only committed state, and omits
// the bodies because they can be large. It is not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/row_feed.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

using RecordName = std::pair<std::string, std::string>;  // A collection and a key.

class OpenLetters {
 public:
  struct Letter {
    LetterRow row;  // Its body is omitted.
    std::size_t body_bytes = 0;
    // The records that its message would write, without their values.
    std::vector<MappedRecord> records = {};
  };
  // The dead letters of one ordering key, oldest first. They are keyed by the time of the first
  // failure and the row key.
  using OfSubject = std::map<std::pair<std::string, std::string>, Letter>;

  // Returns the records that a dead letter's message would write.
  using Identify = std::function<std::vector<MappedRecord>(const LetterRow&)>;

  // Unless `is_strict`, only held dead letters and those behind them block their ordering key.
  OpenLetters(const std::string& adapter, bool is_strict, Identify identify);

  // Reads all dead letters on the first call, and afterwards only the changes.
  void follow(const record::StateReader& view);
  // Updates the cache with a dead letter that was just committed, whether it is open or not.
  void take(const std::string& key, LetterRow row);

  // Returns the oldest dead letter that blocks the ordering key, or null.
  const OfSubject::value_type* first_blocking(const std::string& subject) const;
  const OfSubject& of(const std::string& subject) const;
  // Adds to `subjects` the ordering keys of the dead letters whose messages would write this
  // record.
  void add_subjects_about(const RecordName& name, std::set<std::string>& subjects) const;
  // Returns the open letter with this key, or null.
  const LetterRow* find(const std::string& key) const;

  // Returns the keys of up to `most` dead letters to retry. An operator has replayed them, or the
  // earlier dead letter that blocked them is no longer open. Those of one ordering key are in
  // order.
  std::vector<std::string> due(std::size_t most) const;

  // A dead letter is "truncated" if it stores only part of its message's body, because the body is
  // too large or is not valid UTF-8. Returns the messages of these dead letters. The external
  // system must keep them, because a replay reads them again.
  TruncatedMessages truncated() const;
  // Returns the truncated dead letters that an operator has replayed, by key.
  std::map<std::string, LetterRow> truncated_replays() const;

  // Returns a counter that rises when a dead letter closes or gets another reason.
  std::uint64_t outcome_changes() const { return outcome_changes_; }

 private:
  // The ordering key, the time of the first failure, and the row key.
  using SortKey = std::tuple<std::string, std::string, std::string>;
  // Removes the dead letter with this row key from all members below.
  void drop(const std::string& key);
  // Marks the first blocking dead letter of an ordering key as due, if it only waited for an
  // earlier one.
  void mark_first(const std::string& subject);

  RowFeed feed_;
  const bool is_strict_;
  // The dead letters by ordering key. The other containers are indexes into this map.
  std::map<std::string, OfSubject> subjects_;
  std::map<std::string, SortKey> sort_keys_;  // Keyed by row key.
  std::set<SortKey> due_;
  std::set<std::string> truncated_;  // The keys of the truncated dead letters.
  Identify identify_;
  std::uint64_t outcome_changes_ = 0;
  // Pairs of a record and the key of a dead letter about it.
  std::set<std::pair<RecordName, std::string>> by_record_;
};

}  // namespace mainstay::integration
