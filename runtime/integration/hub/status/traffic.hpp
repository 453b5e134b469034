// How much of an adapter's messages and effects is done, and what waits.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/integration/hub/letters/letter_counter.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

struct Traffic {
  std::uint64_t acknowledged = 0, refused = 0;  // finished
  std::uint64_t parked = 0;                     // waits for people
  std::uint64_t pending = 0;                    // is on its way, or will be tried
  std::string oldest_pending, last_success;
};

struct AdapterTraffic {
  Traffic in, out;
};

// What is open: as many rows are read as wait, however many there were.
AdapterTraffic open_traffic(const record::StateReader& view, const std::string& adapter,
                            LetterCounter& letters);
// Adds everything that is finished and still known. False: there was more than is counted.
bool count_finished(const record::StateReader& view, const std::string& adapter,
                    AdapterTraffic& traffic);

}  // namespace mainstay::integration
