// The dead letters of what came in to an adapter that are open: in which subjects something waits,
// and which letters are to be tried. As committed; without the bodies, which may be many and large.
// One thread.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "runtime/integration/hub/letters/letter_size.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/row_feed.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

using RecordName = std::pair<std::string, std::string>;  // collection, key

class OpenLetters {
 public:
  struct Letter {
    LetterRow row;  // without its body
    std::size_t body_bytes = 0;
    std::vector<MappedRecord> records = {};  // Those that identify it, without values.
  };
  // Of one subject, oldest first: by when it parked, and its key.
  using OfSubject = std::map<std::pair<std::string, std::string>, Letter>;

  using Identify = std::function<std::vector<MappedRecord>(const LetterRow&)>;

  explicit OpenLetters(const std::string& adapter, Identify identify = {});

  // Reads them the first time, then what has changed.
  void follow(const record::StateReader& view);
  // One that was written just now, open or not.
  void take(const std::string& key, LetterRow row);

  const OfSubject& of(const std::string& subject) const;
  void add_subjects_about(const RecordName& name, std::set<std::string>& subjects) const;
  // Returns the open letter with this key, or null.
  const LetterRow* find(const std::string& key) const;

  // Keys of those to be tried now: people released them, or they waited behind one that is gone.
  // Those of a subject in order.
  std::vector<std::string> due(std::size_t most) const;

  TruncatedMessages truncated() const;
  // The truncated letters that people have released, by key.
  std::map<std::string, LetterRow> truncated_replays() const;

 private:
  using Place = std::tuple<std::string, std::string, std::string>;  // subject, parked, key
  void drop(const std::string& key);
  void mark_first(const std::string& subject);

  RowFeed feed_;
  std::map<std::string, OfSubject> subjects_;
  std::map<std::string, Place> places_;  // by key
  std::set<Place> due_;
  std::set<std::string> truncated_;  // keys
  Identify identify_;
  std::set<std::pair<RecordName, std::string>> by_record_;  // with the key of the letter
};

}  // namespace mainstay::integration
