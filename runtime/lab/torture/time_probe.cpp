#include "runtime/lab/torture/time_probe.hpp"

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis probe_patience{30'000};  // Long enough for all nodes to start.
// The nodes estimate each other's clocks over the network, so small errors are expected. The
// injected errors are days or more.
constexpr Millis probe_tolerance{5'000};
// The maximum number of writes that retry() sends again.
constexpr std::size_t probes_kept = 64;

// Returns the timestamp of the newest version in a response of GET .../history, or "".
std::string newest_time_in(const std::string& history) {
  const json::Value document = object_in(history);
  const json::Value* versions = document.find("versions");
  if (versions == nullptr || versions->items().empty()) return "";
  return text_of(versions->items().front(), "time");
}

}  // namespace

void TimeProbe::write(Millis skipped) {
  const std::string key = fmt::format("probe-{}", ++writes_);
  const Ask ask{http::Method::put,
                "/v1/collections/torture-times/records/" + key,
                "1",
                key,
                {{"Content-Type", "application/json"}}};
  const WallTime earliest = sys::system_clock().wall() + skipped;
  const Answer answer = courier_.ask_quietly(ask, probe_patience);
  const WallTime latest = sys::system_clock().wall() + skipped;
  evidence_.count_examined(check::true_time);
  if (!answer.good()) {
    evidence_.wrong(check::true_time,
                    fmt::format("the write {} failed with HTTP status {}: {:.200}", key,
                                answer.status, answer.body));
    return;
  }
  // The first write is always kept, so that the oldest idempotency key is tested too.
  if (written_.size() == probes_kept) written_.erase(written_.begin() + 1);
  written_.push_back({ask, answer.revision});
  const std::string stored = newest_time_in(
      courier_.ask_quietly({http::Method::get, ask.target + "/history"}, probe_patience).body);
  const auto time = time_of(stored);
  if (!time || *time < earliest - probe_tolerance || *time > latest + probe_tolerance)
    evidence_.wrong(check::true_time,
                    fmt::format("the write {} was made at {}, but its stored timestamp is '{}'",
                                key, time_text(latest), stored));
}

void TimeProbe::retry() {
  for (const Written& one : written_) {
    const Answer answer = courier_.ask_quietly(one.ask, probe_patience);
    evidence_.count_examined(check::deduplicated);
    if (answer.good() && answer.revision == one.revision) continue;
    evidence_.wrong(
        check::deduplicated,
        fmt::format(
            "the write {} had revision {}, but its retry got HTTP status {} and revision {}",
            one.ask.operation, one.revision, answer.status, answer.revision));
    if (answer.status == 0) return;  // The other retries would time out too.
  }
}

}  // namespace mainstay::torture
