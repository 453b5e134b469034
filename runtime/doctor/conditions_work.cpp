// The checks ("conditions") of `mainstay doctor` for adapters, services and actors that do no work,
// for example because they are paused or no longer defined.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "runtime/doctor/alert_status.hpp"
#include "runtime/doctor/findings.hpp"
#include "runtime/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

using StopCause = StoppedWork::Cause;

constexpr std::chrono::hours stopped_time_max{1};

// The texts for one cause of a stop. `cause` is a stable code for the finding's parameters.
struct StopWords {
  std::string cause, reason, advice;
};

StopWords words_of_stop(const StoppedWork& work) {
  const bool is_adapter = work.type == "adapter";
  const auto command = [&](const char* verb) {
    return fmt::format("mainstay {} {} {}", is_adapter ? "flow" : "service", verb, work.name);
  };
  switch (work.cause) {
    case StopCause::paused:
      return {"paused", "it is paused",
              "when the reason for the pause has ended, run: " + command("resume")};
    case StopCause::restored:
      return {"restored", "it was paused when the cluster was restored",
              "make sure that the old cluster is shut down, then run: mainstay restore resume"};
    case StopCause::removed:
      return {"removed", "it ran before, but no node has its definition",
              "deploy its definition again. " +
                  (is_adapter ? ""
                              : "To retire a kind of actor, run `mainstay actor delete " +
                                    work.name + "`. ") +
                  "If you removed " + (is_adapter ? "it" : "a service") +
                  " on purpose, run: " + command("forget")};
    case StopCause::failed:
      break;
  }
  return {"failed", "it is not running (" + work.detail + ")",
          "read the log of its node, and run: " +
              (is_adapter ? command("status") : "mainstay service list")};
}

// Reports work that has been stopped for at least `stopped_time_max`. Each node reports since when
// it has seen the work stopped. The longest duration is used, because a node may not have observed
// the whole period.
void work_stopped(const Evidence& evidence, Found& found) {
  std::map<std::string, Millis> lasted;
  for (const NodeSeen& node : evidence.nodes)
    if (const auto status = decode_alert_status(node.alerts))
      for (const auto& [subject, since] : status->stopped_since_ms)
        lasted[subject] = std::max(
            lasted[subject], std::chrono::floor<Millis>(evidence.now - WallTime{Millis{since}}));
  for (const StoppedWork& work : evidence.stopped) {
    const Millis time = lasted[work.subject()];
    if (time < stopped_time_max) continue;
    const StopWords words = words_of_stop(work);
    found.add(
        work.subject(),
        fmt::format("it has done no work for {}, because {}", clock_span_text(time), words.reason),
        words.advice,
        {{work.type.c_str(), work.name},
         {"name", work.name},
         {"cause", words.cause},
         {"seconds", time.count() / 1'000}});
  }
}

void add_stop_note(const StoppedWork& work, Found& found) {
  const StopWords words = words_of_stop(work);
  found.add(work.subject(), words.reason, words.advice,
            {{work.type.c_str(), work.name}, {"name", work.name}});
}

void definition_removed(const Evidence& evidence, Found& found) {
  for (const StoppedWork& work : evidence.stopped)
    if (work.cause == StopCause::removed) add_stop_note(work, found);
}

void service_paused(const Evidence& evidence, Found& found) {
  for (const StoppedWork& work : evidence.stopped)
    if (work.type == "service" &&
        (work.cause == StopCause::paused || work.cause == StopCause::restored))
      add_stop_note(work, found);
}

constexpr std::array work_table{
    Condition{"work-stopped", Severity::warning,
              "an adapter, a service or a kind of actor has been paused, undefined or unable to "
              "run for an hour",
              "its documents, messages and timers wait, and its unprocessed changes expire after "
              "the retention window",
              work_stopped},
    Condition{"definition-removed", Severity::note,
              "an adapter, a service or a kind of actor that ran before is no longer defined",
              "its work waits until you deploy the definition again", definition_removed},
    Condition{"service-paused", Severity::note, "a service or a kind of actor is paused",
              "its work waits until you resume it", service_paused},
};

}  // namespace

std::span<const Condition> work_conditions() {
  return work_table;
}

}  // namespace mainstay::doctor
