// Open dead letters, grouped by their reason. Reasons that differ only in numbers and IDs belong to
// one group.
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

// The reason, with "…" for the letter's own ID and for every word that contains a digit.
std::string reason_pattern(const LetterRow& letter);
// The same on every node for letters with the same direction, class, type and pattern.
std::string group_id(const LetterRow& letter);
// The JSON pointer that the reason names, if `body` has a value there. Otherwise "".
std::string fault_pointer(std::string_view reason, std::string_view body);

// What the index keeps of a letter. Bodies and reasons are left out, because they can be large.
struct IndexedLetter {
  std::string name;  // the key without the adapter
  std::string group, first, last;
  LetterState state = LetterState::parked;
  bool is_inbound = false;
  bool is_behind = false;  // it only waits for an earlier letter
  bool has_whole_body = true;
  bool replays_with_group = true;
};
using IndexedLetters = std::vector<std::shared_ptr<const IndexedLetter>>;

// Parses a letter once, and again only when it has changed. Thread-safe.
class LetterIndex {
 public:
  // In the order of their names. They are as new as the newest view that the index has seen.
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
  std::size_t parked = 0;  // the others are being retried
  std::string first, last;
  std::string sample;  // the name of its oldest letter
};
std::vector<LetterGroup> group_letters(const std::string& adapter, const IndexedLetters& letters);

}  // namespace mainstay::integration
