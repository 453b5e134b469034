// The checks ("conditions") of `mainstay doctor` for a pair of regions. The nodes evaluate these
// conditions themselves and list the problems in GET /v1/region. This file only describes the
// conditions and turns the listed problems into findings.
#include <array>
#include <utility>

#include "runtime/operations/doctor/findings.hpp"

namespace mainstay::doctor {

namespace {

// Each entry has the name, severity, meaning and risk of a condition. The last field is the
// detection function, which with_region_problems() fills in below.
constexpr std::array region_descriptions{
    Condition{"region-link-stopped", Severity::critical,
              "replication from the other region has stopped, and an operator must fix the cause",
              "the data in the two regions diverges. If a region is lost, you lose the writes that "
              "it accepted after replication stopped",
              nullptr},
    Condition{"region-lease-expired", Severity::critical,
              "this region holds homes (the rights to write to collections), but the lease that "
              "lets it use these rights has expired",
              "the region rejects writes to `home_region` collections and to ledgers with "
              "`never_below`. Its adapters and services do not run",
              nullptr},
    Condition{"region-arbiter-unmarked", Severity::critical,
              "an operator has taken over, but the arbiter has not recorded the take-over yet",
              "if the other region starts and reaches the arbiter, both regions are the primary "
              "and can ship the same stock",
              nullptr},
    Condition{"region-taken-over", Severity::critical,
              "this region has taken over automatically, and the other region has not returned",
              "the last writes of the other region may be missing, and no region can take over "
              "from this one",
              nullptr},
    Condition{"region-link-down", Severity::critical,
              "no changes arrive from the other region, which may be stopped or unreachable",
              "the data in the two regions diverges. This region cannot write to `home_region` "
              "collections whose home (write right) is in the other region",
              nullptr},
    Condition{"region-link-paused", Severity::warning,
              "an operator has paused replication between the regions",
              "the data in the two regions diverges until the pause ends", nullptr},
    Condition{"region-not-joined", Severity::warning,
              "a second region was added, but it has not joined yet",
              "the second region has no copy of the data yet, and this cluster uses extra disk "
              "space to keep its changes for that region",
              nullptr},
    Condition{
        "region-lag", Severity::critical,
        "the changes of the other region arrive more than a minute late",
        "if the other region is lost, you lose those of its writes that have not arrived here yet",
        nullptr},
    Condition{"region-unacknowledged", Severity::critical,
              "the other region has not acknowledged this region's changes for more than a minute",
              "if this region is lost, you may lose the writes that the other region has not "
              "acknowledged",
              nullptr},
    Condition{"region-hold-low", Severity::critical,
              "this region keeps its changes for the other region for a limited time (the hold). "
              "Some changes have been unacknowledged for more than half of that time",
              "when the hold ends, this region can discard the changes. One region must then join "
              "again from a backup of the other",
              nullptr},
    Condition{"region-conflicts", Severity::warning,
              "writes made in the two regions conflict with each other, and a person must settle "
              "the conflicts",
              "an acknowledged write has lost a conflict and is not in effect, or a ledger "
              "violates one of its rules",
              nullptr},
    Condition{"region-clock-offset", Severity::warning,
              "the clocks of the two regions differ by more than 500 ms",
              "an earlier write can win a conflict against a later one", nullptr},
    Condition{
        "region-writes-ahead", Severity::warning,
        "new writes are dated more than 5 s in the future, because a clock of either region is or "
        "was ahead",
        "records show wrong times, and an earlier write can win a conflict against a later one",
        nullptr},
    Condition{"region-arbiter", Severity::warning,
              "an arbiter (a third cluster that allows automatic take-overs) is configured, but "
              "this region cannot use it",
              "no region takes over automatically. If the link between the regions also fails, "
              "this region loses its lease and stops its adapters",
              nullptr},
    Condition{"region-arbiter-certificate", Severity::warning,
              "a certificate of the arbiter expires within 30 days, or has expired",
              "after it expires, the regions cannot use the arbiter, and no region takes over "
              "automatically",
              nullptr},
    Condition{"region-homes-away", Severity::warning,
              "the other region has returned after a take-over, but this region still holds that "
              "region's homes (write rights)",
              "the other region still rejects writes to its `home_region` collections", nullptr},
    Condition{"region-code-differs", Severity::warning,
              "an adapter, service or actor has other code or settings in the other region, or "
              "cannot start there",
              "after a hand-over or take-over, it gives different results or does not run",
              nullptr},
    Condition{"region-definitions-missing", Severity::warning,
              "the standby region cannot run an adapter or a service that the primary runs",
              "a hand-over is rejected, and the standby does not take over automatically", nullptr},
};

// The detection function for entry `index` of the table. It turns each reported problem with that
// name into a finding. `mend` is the advice that fixes the problem.
template <std::size_t index>
void region_problem(const Evidence& evidence, Found& found) {
  for (const RegionProblemSeen& problem : evidence.region_problems) {
    if (problem.code != region_descriptions[index].name) continue;
    Params params;
    for (const auto& [name, value] : problem.params) params.emplace_back(name.c_str(), value);
    found.add("region " + problem.region, problem.text, problem.mend, std::move(params));
  }
}

// Returns a copy of the table in which entry i has region_problem<i> as its detection function. A
// plain function pointer cannot capture the index, so each entry needs its own instantiation.
template <std::size_t... index>
constexpr auto with_region_problems(std::index_sequence<index...> /*all*/) {
  auto table = region_descriptions;
  ((table[index].detect = region_problem<index>), ...);
  return table;
}

constexpr auto region_table =
    with_region_problems(std::make_index_sequence<region_descriptions.size()>{});

}  // namespace

std::span<const Condition> region_conditions() {
  return region_table;
}

}  // namespace mainstay::doctor
