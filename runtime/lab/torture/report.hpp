// The result of a torture run, and its four output formats: text, JSON, an HTML page with plots,
// and a Markdown table. These functions do no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/lab/torture/evidence.hpp"
#include "runtime/lab/torture/lab.hpp"
#include "runtime/lab/torture/nemesis.hpp"
#include "runtime/lab/torture/sprint.hpp"
#include "runtime/lab/torture/timeline.hpp"

namespace mainstay::torture {

struct Outcome {
  std::string version, machine, began;  // `began` is the start time in UTC.
  std::uint64_t seed = 0;
  std::uint32_t nodes = 0;
  Layout layout = Layout::one_site;
  Millis length{};  // The requested duration.
  Millis ran{};     // The actual duration of the load.
  bool interrupted = false;
  bool exercise = false;  // True for an upgrade exercise.
  std::string replay;     // The command that runs the same plan again.
  std::string directory;  // The directory of the logs and the report.
  Abilities abilities;
  // The record of each injected or skipped fault.
  std::vector<InjectedFault> struck;
  // The number of planned faults that were skipped because earlier ones took too long.
  std::size_t no_time = 0;
  std::vector<Check> checks;
  // The request statistics for each second of the run.
  std::vector<Timeline::Second> seconds;
  // The counts for the whole run. A request is late if it has no definite response within a second.
  std::uint64_t requests = 0, late = 0;
  // The same counts for only the times when a quorum was running.
  std::uint64_t served_requests = 0, served_late = 0;
  // A histogram of the latencies of all requests.
  Bands latency;
  // The longest time without an acknowledged write while a quorum was running.
  Millis longest_gap{};
  std::vector<Gap> gaps;  // All such intervals of a second or more, with or without a quorum.
  // How one fault affected the clients. `effects` is in the same order as `struck`.
  struct Effect {
    // The longest time without an acknowledged write, and the slowest request.
    Millis gap{}, request{};
    Millis read_gap{};  // The longest time without a response to any read.
    std::uint64_t errors = 0;
  };
  std::vector<Effect> effects;
  SwitchCounts packets;
  std::vector<std::string> releases;  // The release of each node at the end.
  // The speeds measured without faults, alternating between the two releases.
  std::vector<Speed> speeds;

  bool passed() const;
};

// Returns the percentage of the requests that were not late, or 0 if there were none.
double percent_in_time(std::uint64_t requests, std::uint64_t late);

// Returns a sentence that explains what the named check verifies, or "" for an unknown name.
std::string_view check_meaning(std::string_view name);

// These two functions return the result as text for the terminal, and as JSON.
std::string verdict_text(const Outcome& outcome);
json::Value verdict_document(const Outcome& outcome);
// The parts of the text and of the JSON that compare two releases (report_releases.cpp).
std::string release_lines(const Outcome& outcome);
json::Value speeds_document(const Outcome& outcome);
std::string verdict_page(const Outcome& outcome);  // Returns HTML (report_page.cpp).
// Summarizes one cluster's run in one line. `verdict` is its verdict_document(), or an object with
// `seed` and `error` if the run ended without a verdict.
std::string verdict_line(const json::Value& verdict);
// Returns a Markdown summary, with general facts about the run and one table row for each cluster's
// verdict_document().
std::string summary_text(const json::Array& verdicts);

}  // namespace mainstay::torture
