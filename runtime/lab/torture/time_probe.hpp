// Checks that clock faults leave the timestamps of writes and the deduplication of retries intact.
// Not thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include "runtime/lab/torture/courier.hpp"
#include "runtime/lab/torture/evidence.hpp"

namespace mainstay::torture {

namespace check {
inline constexpr const char* true_time = "writes carry the true time";
inline constexpr const char* deduplicated = "retries stay deduplicated";
}  // namespace check

class TimeProbe {
 public:
  TimeProbe(Courier& courier, Evidence& evidence) : courier_{courier}, evidence_{evidence} {}

  // Writes a record, and checks that its timestamp is this machine's clock plus `skipped`.
  // `skipped` is the time by which the test has moved all nodes' clocks forward to simulate the
  // passing of days.
  void write(Millis skipped);
  // Sends the first write and the most recent writes again. Each must get its original response.
  void retry();

 private:
  struct Written {
    Ask ask;
    std::uint64_t revision = 0;
  };

  Courier& courier_;
  Evidence& evidence_;
  std::uint64_t writes_ = 0;
  std::vector<Written> written_;
};

}  // namespace mainstay::torture
