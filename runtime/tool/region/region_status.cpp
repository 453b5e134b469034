#include "runtime/tool/region/region_status.hpp"

#include <fmt/format.h>

#include "runtime/operations/doctor/wording.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// Returns the nested object `name`, or an empty object if it is missing.
const json::Value& region_part(const json::Value& document, std::string_view name) {
  static const json::Value none = json::Value::object();
  const json::Value* part = json::find(document, name, json::Type::object);
  return part == nullptr ? none : *part;
}

// Formats a field that holds a duration in milliseconds. Returns "unknown" if it is missing.
std::string region_span(const json::Value& object, std::string_view field) {
  if (json::find(object, field, json::Type::number) == nullptr) return "unknown";
  const std::uint64_t millis = number_at(object, field);
  if (millis < 120'000) return fmt::format("{:.1f} s", static_cast<double>(millis) / 1000);
  return mainstay::doctor::clock_span_text(Millis{millis});
}

std::string region_state_text(const json::Value& part) {
  const std::string reason = text_of(region_part(part, "reason"), "text");
  return text_of(part, "state") + (reason.empty() ? "" : ": " + reason);
}

std::string region_headline(const RegionStatus& status) {
  return fmt::format("region {}{}, paired with {}{}", status.name,
                     status.is_primary ? " (primary)" : "", status.peer,
                     status.is_primary ? "" : " (primary)");
}

// Formats each problem as its severity and text, followed by a line with the fix (field `mend`).
std::string region_problem_lines(const json::Value& document) {
  std::string lines;
  for (const json::Value& problem : items_at(document, "problems"))
    lines += fmt::format("\n{}: {}\n  {}", text_of(problem, "severity"),
                         on_one_line(text_of(problem, "text")), text_of(problem, "mend"));
  return lines;
}

std::string region_conflicts_text(const json::Value& conflicts) {
  if (number_at(conflicts, "open") == 0) return "none";
  return fmt::format("{}{}, of which {} must be decided",
                     flag_at(conflicts, "more") ? "at least " : "", number_at(conflicts, "open"),
                     number_at(conflicts, "undecided"));
}

// Returns the label and value of each status line. The less obvious labels mean the following:
//
//   merged        how far this region has applied the peer's writes
//   acknowledged  how far the peer has applied this region's writes
//   hold          how much longer this region keeps the changes that it could not send
//   arbiter       the state of the cluster at a third site that makes take-overs automatic
//   take-over     when a region assumed its peer's homes after a failure
std::vector<Row> region_facts(const json::Value& document) {
  const json::Value& link = region_part(document, "link");
  const json::Value& lease = region_part(document, "lease");
  std::vector<Row> rows{
      {"link", region_state_text(link)},
      {"lag", region_span(link, "lag_ms")},
      {"merged", fmt::format("up to the peer's revision {}", number_at(link, "merged"))},
      {"acknowledged", fmt::format("up to revision {} of {}", number_at(link, "acknowledged"),
                                   number_at(document, "revision"))},
      {"hold", region_span(region_part(document, "hold"), "remaining_ms") + " left"},
      {"lease", flag_at(lease, "valid") ? "valid" : "expired"},
      {"conflicts", region_conflicts_text(region_part(document, "conflicts"))}};
  if (const json::Value* arbiter = json::find(document, "arbiter", json::Type::object))
    rows.push_back({"arbiter", region_state_text(*arbiter)});
  if (const json::Value* taken = json::find(document, "take_over", json::Type::object))
    rows.push_back({"take-over", text_of(*taken, "time") + (flag_at(*taken, "acknowledged")
                                                                ? ", known to the peer"
                                                                : ", not yet known to the peer")});
  return rows;
}

}  // namespace

RegionStatus region_status_of(const json::Value& document) {
  const json::Value& link = region_part(document, "link");
  RegionStatus status;
  status.paired = flag_at(document, "paired");
  status.is_primary = flag_at(document, "is_primary");
  status.has_lease = flag_at(region_part(document, "lease"), "valid");
  status.name = text_of(document, "region");
  status.cluster = text_of(document, "cluster");
  status.peer = text_of(region_part(document, "peer"), "region");
  status.peer_cluster = text_of(region_part(document, "peer"), "cluster");
  status.link = text_of(link, "state");
  status.link_reason = text_of(region_part(link, "reason"), "text");
  status.revision = number_at(document, "revision");
  status.merged = number_at(link, "merged");
  for (const json::Value& home : items_at(document, "homes"))
    status.homes.push_back(
        {text_of(home, "collection"), text_of(home, "home"), text_of(home, "holder")});
  return status;
}

Result<json::Value> get_region(Run& run, const std::string& query) {
  return run.get("/v1/region" + query);
}

std::string region_summary(const json::Value& document) {
  const RegionStatus status = region_status_of(document);
  return fmt::format("{}: link {}, lag {}{}", region_headline(status), status.link,
                     region_span(region_part(document, "link"), "lag_ms"),
                     region_problem_lines(document));
}

std::string region_screen(const json::Value& document) {
  const RegionStatus status = region_status_of(document);
  if (!status.paired) return "this cluster is not paired with another region";
  std::vector<Row> homes{{"COLLECTION", "HOME", "HELD BY"}};
  for (const RegionStatus::Home& one : status.homes)
    homes.push_back({one.collection.empty() ? "(default)" : one.collection, one.home, one.holder});
  std::string screen = region_headline(status) + "\n\n" + table_text(region_facts(document)) +
                       "\n" + table_text(homes) + region_problem_lines(document);
  if (screen.back() == '\n') screen.pop_back();
  return screen;
}

}  // namespace mainstay::tool
