#include "runtime/cluster/backups.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/service_levels.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::cluster::backups {

using json::Value;

namespace {

void request_fields(json::Fields& f, Request& request) {
  f("operation", request.operation);
  f("what", request.what);
  f("asked_by", request.asked_by);
  f("at", request.at);
  f.optional("new_repository", request.new_repository);
}

}  // namespace

Value to_value(const Request& request) {
  return json::write(request, request_fields);
}

Request request_of(const Value& row) {
  return json::read<Request>(row, request_fields);
}

bool is_bookkeeping(const record::Commit& commit) {
  // The last four hold the heartbeats of adapters, and how far adapters, services and actors have
  // read. A commit that results from such reading also changes another collection.
  constexpr std::array<std::string_view, 9> bookkeeping{states,
                                                        requests,
                                                        listings,
                                                        drills,
                                                        service_levels::spans,
                                                        "hub-paths",
                                                        "hub-positions",
                                                        "hub-service-positions",
                                                        "hub-follows"};
  return std::ranges::all_of(commit.changes, [&bookkeeping](const record::Change& change) {
    return std::ranges::count(bookkeeping, change.collection) != 0 ||
           (change.collection == record::system_collection::regions &&
            change.key != record::pairing_key);
  });
}

bool is_idle_since(const record::StateReader& view, record::Revision revision) {
  constexpr record::Revision commits_max = 100;
  const record::Counters now = view.counters();
  // Commits up to the revision `floor` have expired, so they cannot be checked.
  if (revision < now.floor || now.revision - std::min(revision, now.revision) > commits_max)
    return false;
  bool idle = true;
  view.scan_commits(revision, [&idle](const record::Commit& commit) {
    idle = is_bookkeeping(commit);
    return idle;
  });
  return idle;
}

std::uint64_t unsaved_from(const record::StateReader& view, const std::string& service,
                           ClusterId cluster) {
  const auto row = record::find_value(view, states, service);
  if (!row || text_of(*row, "cluster") != to_string(cluster)) return 0;
  const std::uint64_t saved = json::number_at(*row, "entry");
  return saved == 0 ? 0 : saved + 1;
}

// A restored cluster inherits the rows of the cluster that was backed up. If the row's field
// "cluster" differs from the argument `cluster`, that field therefore names the most recent
// ancestor. The field "ancestors" lists the older ancestors.
void add_ancestors(const Value& row, ClusterId cluster, std::vector<ClusterId>& found) {
  const auto add = [cluster, &found](const std::string& text) {
    const auto words = words_of_hex(text);
    if (!words) return;
    const ClusterId id{*words};
    if (id != cluster && std::find(found.begin(), found.end(), id) == found.end())
      found.push_back(id);
  };
  for (const Value& ancestor : json::items_at(row, "ancestors")) add(ancestor.text());
  add(text_of(row, "cluster"));
}

std::vector<ClusterId> ancestors_in(const record::StateReader& view, ClusterId cluster) {
  std::vector<ClusterId> found;
  record::scan_rows(view, states, "", [cluster, &found](std::string_view, const Value& row) {
    add_ancestors(row, cluster, found);
    return true;
  });
  return found;
}

std::vector<std::pair<std::string, std::string>> collections() {
  return {{states, R"({"description":"What each backup service has saved"})"},
          {requests, R"({"description":"The last request to each backup service"})"},
          {listings, R"({"description":"What each backup repository contains"})"},
          {drills, R"({"description":"What came of restoring as a test"})"}};
}

}  // namespace mainstay::cluster::backups
