// Counts an adapter's finished and pending inbound messages and outbound operations.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "runtime/integration/hub/letters/letter_counter.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

struct Traffic {
  // `acknowledged` counts the completed items, and `refused` those that an operator has discarded.
  std::uint64_t acknowledged = 0, refused = 0;
  std::uint64_t parked = 0;   // Dead letters that wait for an operator.
  std::uint64_t pending = 0;  // Messages or operations that are in progress or await a retry.
  std::string oldest_pending, last_success;
};

struct AdapterTraffic {
  Traffic in, out;
  // The number of dead letters that wait for each missing setting.
  std::map<std::string, std::size_t> missing;
};

// Counts the unfinished work. It reads only open rows, so its cost does not grow with the history.
AdapterTraffic open_traffic(const record::StateReader& view, const std::string& adapter,
                            LetterCounter& letters);
// Adds the counts of the finished messages and operations that are still stored. Returns false if a
// limit cut the count short.
bool count_finished(const record::StateReader& view, const std::string& adapter,
                    AdapterTraffic& traffic);

}  // namespace mainstay::integration
