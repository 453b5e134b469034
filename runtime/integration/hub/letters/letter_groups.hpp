// Groups open dead letters by their reason. Reasons that differ only in numbers and IDs belong to
// the same group.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/row_feed.hpp"

namespace mainstay::integration {

// Returns the reason with "…" in place of the dead letter's own ID and of every word that contains
// a digit.
std::string reason_pattern(const LetterRow& letter);
// Returns a hash of the direction, class, type and reason pattern. It is the same on every node.
std::string group_id(const LetterRow& letter);
// Returns the JSON pointer that the reason names, if `body` has a value there. Otherwise returns
// "".
std::string fault_pointer(std::string_view reason, std::string_view body);

// The summary of a dead letter that LetterIndex caches. The body and the reason are omitted,
// because they can be large.
struct IndexedLetter {
  std::string name;  // The key without the adapter.
  // The group_id(), and the times of the first failure and of the latest change.
  std::string group, first, last;
  LetterState state = LetterState::parked;
  bool is_inbound = false;
  bool is_behind = false;  // Whether it only waits for an earlier dead letter.
  bool has_whole_body = true;
  // Whether replaying the dead letter's whole group also replays this dead letter. It is false if
  // the dead letter cannot be replayed, or if an operator must confirm it by replaying it by name.
  bool replays_with_group = true;
  std::string missing = {};  // The setting that it waits for, or "".
};
using IndexedLetters = std::vector<std::shared_ptr<const IndexedLetter>>;

// Caches the open dead letters of all adapters. Each is parsed once, and again only after it has
// changed. The class is thread-safe.
class LetterIndex {
 public:
  // Returns the adapter's open dead letters, sorted by name. They reflect the newest view that any
  // caller has passed.
  IndexedLetters open_letters(const record::StateReader& view, const std::string& adapter);

 private:
  struct Adapter {
    explicit Adapter(const std::string& name);
    void take(std::string_view name, const json::Value& value);

    RowFeed feed;
    record::Revision revision = 0;
    std::map<std::string, std::shared_ptr<const IndexedLetter>> letters;
  };

  std::mutex mutex_;
  std::map<std::string, Adapter> adapters_;
};

struct LetterGroup {
  std::string adapter, id;
  std::size_t count = 0;
  std::size_t parked = 0;  // How many wait for an operator. The others are being retried.
  // The earliest failure and the latest change in the group.
  std::string first, last;
  std::string sample;  // The name of the group's oldest dead letter.
};
std::vector<LetterGroup> group_letters(const std::string& adapter, const IndexedLetters& letters);

}  // namespace mainstay::integration
