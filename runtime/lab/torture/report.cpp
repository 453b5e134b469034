// `outcome.struck` has one InjectedFault for each fault, and `outcome.effects` has the fault's
// effect on the clients at the same index. A fault that was "left out" was skipped. Its times
// `from`, `healed` and `well` say when it began, when it was undone, and when all nodes had
// recovered. A Check is the result of one named check, with its violations (`findings`).
#include "runtime/lab/torture/report.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/lab/torture/region_history.hpp"

namespace mainstay::torture {

namespace {

double seconds_of(Millis time) {
  return static_cast<double>(time.count()) / 1000;
}

json::Value number(std::uint64_t value) {
  return json::Value::number(value);
}

json::Value number(Millis value) {
  return json::Value::number(value.count());
}

json::Value text(const std::string& value) {
  return json::Value::string(value);
}

void check_fields(json::Fields& f, Check& checked) {
  f("name", checked.name);
  f.write_only("passed", checked.passed());
  f("looked_at", checked.examined);
  f("unit", checked.unit);
  f("wrong", checked.wrong);
  f("note", checked.note);
  f("findings", checked.findings);
}

void gap_fields(json::Fields& f, Gap& gap) {
  f("from_ms", gap.from);
  f("lasted_ms", gap.lasted);
}

// Formats the strength of a fault. A packet loss is stored per mille, and shown as a percentage.
std::string amount_text(const Fault& fault) {
  if (fault.amount == 0) return {};
  return fault.kind == FaultKind::loss
             ? fmt::format(" {:.0f}%", static_cast<double>(fault.amount) / 10)
             : fmt::format(" {} ms", fault.amount);
}

std::string_view layout_text(Layout layout) {
  if (layout == Layout::one_site) return {};
  return layout == Layout::zones ? " in three zones" : " in two regions";
}

std::string_view word_of(const Outcome& outcome) {
  return outcome.passed() ? "PASS" : (outcome.interrupted ? "INTERRUPTED" : "FAIL");
}

// Lists the skipped faults, with one line for each distinct reason. The faults that this machine
// cannot inject come first.
std::string left_out_lines(const Outcome& outcome) {
  std::string lines;
  std::set<std::string> listed;
  const auto add = [&](const std::string& reason, const std::string& what) {
    if (!reason.empty()) lines += fmt::format("left out: {}, because {}\n", what, reason);
    listed.insert(reason);
  };
  add(outcome.abilities.no_network, "network faults");
  add(outcome.abilities.no_hook, "disk faults, clock faults and crash images");
  add(outcome.abilities.no_mount, "disk-full faults");
  for (const InjectedFault& struck : outcome.struck)
    if (!listed.contains(struck.left_out))
      add(struck.left_out, std::string{to_string(struck.fault.kind)});
  return lines;
}

// Returns a table with one row for each kind of fault. It shows how often the fault occurred, and
// its worst effects. A "gap" is a time without an acknowledged write. "Well again" is the time from
// the end of the fault until all nodes had recovered.
std::string fault_lines(const Outcome& outcome) {
  std::string lines = "FAULT          TIMES  LEFT OUT  LONGEST GAP  SLOWEST REQUEST  WELL AGAIN\n";
  for (std::size_t kind = 0; kind < fault_kinds; ++kind) {
    std::size_t times = 0, left_out = 0;
    Millis gap{0}, request{0}, well{0};
    for (std::size_t i = 0; i < outcome.struck.size(); ++i) {
      const InjectedFault& struck = outcome.struck[i];
      if (struck.fault.kind != static_cast<FaultKind>(kind)) continue;
      if (!struck.happened()) {
        ++left_out;
        continue;
      }
      ++times;
      gap = std::max(gap, outcome.effects[i].gap);
      request = std::max(request, outcome.effects[i].request);
      well = std::max(well, struck.well - struck.healed);
    }
    if (times + left_out == 0) continue;
    lines += fmt::format("{:<14} {:>5}  {:>8}  {:>8} ms  {:>12} ms  {:>7} ms\n",
                         to_string(static_cast<FaultKind>(kind)), times, left_out, gap.count(),
                         request.count(), well.count());
  }
  return lines;
}

// The explanation of each check, by name. The names appear in the JSON verdict, so they must not
// change.
constexpr std::pair<std::string_view, std::string_view> check_meanings[] = {
    {"linearizability", "Reads and writes of each record behave as if they ran one at a time."},
    {"no acknowledged write missing", "Every node has every write that the cluster acknowledged."},
    {"no doubled effect", "No write is applied twice, and no rejected write is applied."},
    {"every outcome definite", "Clients learn for every write whether it was applied."},
    {"actors: each turn once, in order",
     "Each call, message and timer takes effect once, and calls get a reply within a minute."},
    {"transactions whole", "No transaction is partly applied."},
    {"feeds complete and in order",
     "Every change feed reader receives every change once and in order."},
    {"ledger exact, sum zero",
     "Ledger balances match the acknowledged transfers and add up to zero."},
    {"files: orders in, effects out once",
     "Every order that arrives in a file is exported exactly once."},
    {"HTTP: jobs out once, reports in",
     "The simulated MES receives one job and returns one report for each order."},
    {"no node ends for another reason",
     "A node exits only when the test stops it or injects a fault that must stop it."},
    {"nodes are well after each fault", "All nodes become ready again after each fault."},
    {"crash images keep what was promised",
     "A simulated power failure loses no acknowledged log entry and no vote."},
    {"an empty node receives a snapshot",
     "A node that has lost its disk receives all records while the clients keep writing."},
    {"state hashes equal", "All nodes have identical records at the end of the run."},
    {"answered within 1 s",
     "The required percentage of requests gets a response within one second."},
    {"no long gap without a write",
     "Writes never stall for longer than the limit while a quorum is running."},
    {"no client saw an error in a step",
     "No request fails during an upgrade, a rollback or a downgrade."},
    {"all nodes end on one release", "All nodes run the same release at the end of the run."},
    {check::zones_serve,
     "If only the link between two zones is cut, every node accepts writes again."},
    {check::preferred, "After the last fault, a node in the zone with the highest priority leads."},
    {check::converges, "After each fault, new writes of each region reach the other region."},
    {check::moves, "After each hand-over and take-over, the new primary accepts writes to homes."},
    {check::equal, "Both regions end with the same records and the same conflicts."},
    {check::traced,
     "Every acknowledged version is current, was knowingly replaced, or is among the conflicts."},
    {check::replaced,
     "A version that a client has replaced or deleted never becomes current again."},
    {check::concurrent, "Only a version that lost against a concurrent write is a conflict."},
    {check::merged, "Each region applies its peer's commits once, in the peer's order."},
    {check::homes,
     "A counter with a home is exact, except for writes that a take-over left behind."},
};

// Explains each check that did not pass. Returns "" if all passed.
std::string meaning_lines(const Outcome& outcome) {
  std::string lines;
  for (const Check& check : outcome.checks)
    if (const std::string_view meaning = check_meaning(check.name);
        !check.passed() && !meaning.empty())
      lines += fmt::format("  {}: {}\n", check.name, meaning);
  return lines.empty() ? lines : "\nThe checks that did not pass require the following:\n" + lines;
}

// Lists each check with its result and its first three violations.
std::string check_lines(const Outcome& outcome) {
  std::string lines;
  for (const Check& check : outcome.checks) {
    lines += fmt::format("{}  {:<42} {:>9} {}{}\n", check.verdict(), check.name, check.examined,
                         check.unit, check.note.empty() ? "" : "; " + check.note);
    for (std::size_t i = 0; i < std::min<std::size_t>(check.findings.size(), 3); ++i)
      lines += fmt::format("      {:.400}\n", check.findings[i]);
    if (check.wrong > 3) lines += fmt::format("      and {} more\n", check.wrong - 3);
  }
  return lines;
}

}  // namespace

std::string_view check_meaning(std::string_view name) {
  for (const auto& [known, meaning] : check_meanings)
    if (known == name) return meaning;
  return {};
}

bool Outcome::passed() const {
  return !interrupted && std::all_of(checks.begin(), checks.end(),
                                     [](const Check& check) { return check.passed(); });
}

double percent_in_time(std::uint64_t requests, std::uint64_t late) {
  if (requests == 0) return 0;
  return 100.0 * static_cast<double>(requests - late) / static_cast<double>(requests);
}

std::string verdict_text(const Outcome& outcome) {
  const double ran = std::max(0.001, seconds_of(outcome.ran));
  const auto happened =
      static_cast<std::size_t>(std::count_if(outcome.struck.begin(), outcome.struck.end(),
                                             [](const InjectedFault& s) { return s.happened(); }));
  std::string text = fmt::format(
      "mainstay {} {}: {}\n"
      "seed {}, {} nodes{}, {:.0f} s of load on {}, {}\n\n",
      outcome.exercise ? "upgrade exercise" : "torture", outcome.version, word_of(outcome),
      outcome.seed, outcome.nodes, layout_text(outcome.layout), ran, outcome.machine,
      outcome.began);
  if (outcome.exercise) text += release_lines(outcome);
  text += left_out_lines(outcome);
  text += fmt::format(
      "{} requests ({:.0f}/s), p50 {:.1f} ms, p99 {:.1f} ms, longest {:.1f} s; {} faults\n"
      "answered within 1 s: {:.3f}% ({} late), {:.3f}% with the times when no majority was up\n"
      "longest time without an acknowledged write while a majority was up: {} ms\n"
      "packets: {} passed, {} lost, {} delayed, {} connections reset\n\n",
      outcome.requests, static_cast<double>(outcome.requests) / ran,
      static_cast<double>(outcome.latency.quantile(0.5).count()) / 1000,
      static_cast<double>(outcome.latency.quantile(0.99).count()) / 1000,
      static_cast<double>(outcome.latency.max().count()) / 1e6, happened,
      percent_in_time(outcome.served_requests, outcome.served_late), outcome.served_late,
      percent_in_time(outcome.requests, outcome.late), outcome.longest_gap.count(),
      outcome.packets.passed, outcome.packets.lost, outcome.packets.delayed,
      outcome.packets.resets);
  text += fault_lines(outcome);
  if (outcome.no_time > 0)
    text +=
        fmt::format("planned faults skipped because earlier faults took longer than planned: {}\n",
                    outcome.no_time);
  text += "\n" + check_lines(outcome) + meaning_lines(outcome);
  text += "\nreport: " + outcome.directory + "/report.html\n";
  if (!outcome.passed()) text += "again: " + outcome.replay + "\n";
  return text;
}

json::Value verdict_document(const Outcome& outcome) {
  json::Array faults;
  for (std::size_t i = 0; i < outcome.struck.size(); ++i) {
    const InjectedFault& struck = outcome.struck[i];
    json::Value fault =
        json::Value::object({{"kind", text(std::string{to_string(struck.fault.kind)})},
                             {"who", text(struck.target())},
                             {"amount", text(amount_text(struck.fault))},
                             {"from_ms", number(struck.from)}});
    if (struck.happened()) {
      fault.set("healed_ms", number(struck.healed));
      fault.set("well_ms", number(struck.well));
      fault.set("gap_ms", number(outcome.effects[i].gap));
      fault.set("slowest_request_ms", number(outcome.effects[i].request));
      fault.set("read_gap_ms", number(outcome.effects[i].read_gap));
      fault.set("errors", number(outcome.effects[i].errors));
      fault.set("releases", json::write(struck.releases));
    } else {
      fault.set("left_out", text(struck.left_out));
    }
    if (!struck.note.empty()) fault.set("note", text(struck.note));
    faults.push_back(std::move(fault));
  }
  return json::Value::object(
      {{"passed", json::Value::boolean(outcome.passed())},
       {"verdict", text(std::string{word_of(outcome)})},
       {"version", text(outcome.version)},
       {"machine", text(outcome.machine)},
       {"began", text(outcome.began)},
       {"seed", number(outcome.seed)},
       {"nodes", number(outcome.nodes)},
       {"load_ms", number(outcome.ran)},
       {"requests", number(outcome.requests)},
       {"late", number(outcome.late)},
       {"late_with_majority", number(outcome.served_late)},
       {"percent_in_time",
        json::Value::number(
            fmt::format("{:.4f}", percent_in_time(outcome.served_requests, outcome.served_late)))},
       {"p50_us", number(static_cast<std::uint64_t>(outcome.latency.quantile(0.5).count()))},
       {"p99_us", number(static_cast<std::uint64_t>(outcome.latency.quantile(0.99).count()))},
       {"max_us", number(static_cast<std::uint64_t>(outcome.latency.max().count()))},
       {"longest_gap_ms", number(outcome.longest_gap)},
       {"faults_without_time", number(std::uint64_t{outcome.no_time})},
       {"gaps", json::write(outcome.gaps, gap_fields)},
       {"replay", text(outcome.replay)},
       {"releases", json::write(outcome.releases)},
       {"speeds", speeds_document(outcome)},
       {"checks", json::write(outcome.checks, check_fields)},
       {"faults", json::Value::array(std::move(faults))}});
}

// --- The Markdown summary ---

namespace {

// Returns a field of the verdict as text, or "" if it is missing.
std::string figure(const json::Value& verdict, std::string_view name) {
  const json::Value* found = verdict.find(name);
  return found != nullptr ? found->text() : "";
}

struct FaultCounts {
  std::size_t happened = 0, left_out = 0;
};

FaultCounts count_faults(const json::Value& verdict) {
  FaultCounts counts;
  for (const json::Value& fault : verdict.find("faults")->items())
    ++(fault.find("left_out") == nullptr ? counts.happened : counts.left_out);
  return counts;
}

// Returns the table row of one cluster. A run that ended without a verdict has only a seed and an
// error.
std::string cluster_row(const json::Value& verdict) {
  if (verdict.find("error") != nullptr)
    return fmt::format("| seed {} | | | | | | | {} |\n", figure(verdict, "seed"),
                       figure(verdict, "error"));
  std::string images;
  for (const json::Value& one : verdict.find("checks")->items())
    if (figure(one, "name") == check::images) images = figure(one, "looked_at");
  return fmt::format("| `{}` | {} s | {} | {} | {} ({} % in time) | {} ms | {} | {} |\n",
                     figure(verdict, "replay"), number_at(verdict, "load_ms") / 1000,
                     figure(verdict, "requests"), count_faults(verdict).happened,
                     figure(verdict, "late_with_majority"), figure(verdict, "percent_in_time"),
                     figure(verdict, "longest_gap_ms"), images, figure(verdict, "verdict"));
}

}  // namespace

std::string verdict_line(const json::Value& verdict) {
  if (const json::Value* error = verdict.find("error"))
    return fmt::format("FAIL  seed {}: {}", figure(verdict, "seed"), json::to_text(*error));
  const FaultCounts faults = count_faults(verdict);
  return fmt::format(
      "{}  seed {}: {} requests, {}% within 1 s, {} faults, longest gap {} ms{}",
      *verdict.find("passed") == json::Value::boolean(true) ? "PASS" : "FAIL",
      figure(verdict, "seed"), figure(verdict, "requests"), figure(verdict, "percent_in_time"),
      faults.happened, figure(verdict, "longest_gap_ms"),
      faults.left_out == 0 ? "" : fmt::format("; faults left out: {}", faults.left_out));
}

std::string summary_text(const json::Array& verdicts) {
  std::string rows;
  std::uint64_t load_ms = 0;
  for (const json::Value& verdict : verdicts) {
    rows += cluster_row(verdict);
    load_ms += number_at(verdict, "load_ms");
  }
  // The general facts come from the first cluster that reached a verdict. A run that ended with an
  // error has no such facts.
  const auto described =
      std::find_if(verdicts.begin(), verdicts.end(),
                   [](const json::Value& verdict) { return verdict.find("machine") != nullptr; });
  const json::Value facts = described != verdicts.end() ? *described : json::Value::object();
  return fmt::format(
      "| date | release | machine | seed | nodes | minutes |\n|---|---|---|---|---|---|\n"
      "| {} | {} | {} | {} | {} | {:.1f} |\n\n"
      "| command | load | requests | faults | late while a majority was up "
      "| longest gap without an acknowledged write | crash images | verdict |\n"
      "|---|---|---|---|---|---|---|---|\n{}",
      figure(facts, "began"), figure(facts, "version"), figure(facts, "machine"),
      figure(facts, "seed"), figure(facts, "nodes"), static_cast<double>(load_ms) / 60'000, rows);
}

}  // namespace mainstay::torture
