#include "runtime/lab/torture/region_history.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/lab/torture/sites.hpp"
#include "runtime/lab/torture/worker.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::torture {

namespace {

template <class Value>
Value value_or_empty(const std::map<std::string, Value>& map, const std::string& key) {
  const auto at = map.find(key);
  return at == map.end() ? Value{} : at->second;
}

// Returns the union of the keys of both maps.
template <class Value>
std::set<std::string> keys_in(const std::map<std::string, Value>& one,
                              const std::map<std::string, Value>& other) {
  std::set<std::string> keys;
  for (const auto& entry : one) keys.insert(entry.first);
  for (const auto& entry : other) keys.insert(entry.first);
  return keys;
}

}  // namespace

void RegionHistory::add(RegionWrite write) {
  const std::lock_guard guard{mutex_};
  if (!write.replaces.empty()) replaced_in_.emplace(write.replaces, write.region);
  if (write.id.empty()) return;
  const std::string id = write.id;
  versions_.emplace(id, std::move(write));
}

void RegionHistory::add_transaction(std::uint32_t region, const std::string& from,
                                    const std::string& to, std::int64_t quantity) {
  const std::lock_guard guard{mutex_};
  ++transactions_.at(region);
  balances_[from] -= quantity;
  balances_[to] += quantity;
}

void RegionHistory::see_pair(std::uint32_t region, std::uint64_t first, std::uint64_t second) {
  const std::lock_guard guard{mutex_};
  evidence_.count_examined(check::atomic);
  if (first != second)
    evidence_.wrong(check::atomic,
                    fmt::format("{} showed one record of transaction {} and the other record of "
                                "transaction {}",
                                region_name(region), first, second));
  const std::uint64_t before = std::exchange(pair_seen_.at(region), first);
  if (first < before)
    evidence_.wrong(check::merged, fmt::format("{} showed its peer's transaction {} after {}",
                                               region_name(region), first, before));
}

void RegionHistory::lose(std::uint32_t region) {
  const std::lock_guard guard{mutex_};
  lost_.push_back(region);
}

std::uint64_t RegionHistory::era() const {
  const std::lock_guard guard{mutex_};
  return lost_.size();
}

void RegionHistory::judge(const std::array<RegionContents, 2>& regions) const {
  const std::lock_guard guard{mutex_};
  judge_equality(regions[north], regions[south]);
  // The regions were just compared, so it is enough to run these checks on one of them.
  judge_traces(regions[north]);
  judge_returns(regions[north]);
  judge_conflicts(regions[north]);
  judge_homes(regions[north]);
  for (const std::uint32_t region : {north, south}) {
    for (const std::uint32_t origin : {north, south})
      judge_rows(region, origin, regions.at(region).rows.at(origin));
    judge_balances(region, regions.at(region));
  }
}

// Checks that both regions have the same current versions and the same losers of conflicts.
void RegionHistory::judge_equality(const RegionContents& one, const RegionContents& other) const {
  for (const std::string& key : keys_in(one.current, other.current)) {
    evidence_.count_examined(check::equal);
    const std::string here = value_or_empty(one.current, key);
    const std::string there = value_or_empty(other.current, key);
    if (here != there)
      evidence_.wrong(check::equal,
                      fmt::format("{} is '{}' in north and '{}' in south", key, here, there));
  }
  evidence_.count_examined(check::equal, one.losers.size());
  if (std::multiset(one.losers.begin(), one.losers.end()) !=
      std::multiset(other.losers.begin(), other.losers.end()))
    evidence_.wrong(check::equal,
                    fmt::format("the lists of conflicts differ. North has {} and south has {}",
                                one.losers.size(), other.losers.size()));
}

// Checks that no acknowledged version has vanished. It must be current, replaced by a client, or
// the loser of a conflict. Each current version must also have been acknowledged.
void RegionHistory::judge_traces(const RegionContents& contents) const {
  const std::set<std::string> losers(contents.losers.begin(), contents.losers.end());
  evidence_.count_examined(check::traced, versions_.size());
  for (const auto& [id, write] : versions_)
    if (value_or_empty(contents.current, write.key) != id && !replaced_in_.contains(id) &&
        !losers.contains(id))
      evidence_.wrong(check::traced,
                      fmt::format("{} acknowledged version {} of {}. It is not current, no client "
                                  "replaced it, and it is not among the conflicts",
                                  region_name(write.region), id, write.key));
  for (const auto& [key, id] : contents.current)
    if (!versions_.contains(id))
      evidence_.wrong(check::traced,
                      fmt::format("{} has version {}, which was never acknowledged", key, id));
}

// Checks that a replaced version never becomes current again. If one region replaced the same
// version twice, that version must have returned in between.
void RegionHistory::judge_returns(const RegionContents& contents) const {
  evidence_.count_examined(check::replaced, replaced_in_.size());
  std::set<std::pair<std::string, std::uint32_t>> once;
  for (const auto& [id, region] : replaced_in_)
    if (!once.emplace(id, region).second)
      evidence_.wrong(check::replaced,
                      fmt::format("version {} was current in {} again after a client had replaced "
                                  "or deleted it there",
                                  id, region_name(region)));
  for (const auto& [key, id] : contents.current)
    if (replaced_in_.contains(id))
      evidence_.wrong(
          check::replaced,
          fmt::format("{} ends with version {}, which a client had replaced or deleted", key, id));
}

// Checks that only concurrent writes lost a conflict. If the other region replaced a version, that
// version had arrived there and become current, so it must not be a loser.
void RegionHistory::judge_conflicts(const RegionContents& contents) const {
  evidence_.count_examined(check::concurrent, contents.losers.size());
  if (contents.losers.empty()) evidence_.waive(check::concurrent);
  std::set<std::string> once;
  for (const std::string& id : contents.losers) {
    const auto wrong = [&](std::string_view why) {
      evidence_.wrong(check::concurrent,
                      fmt::format("version {} is among the conflicts{}", id, why));
    };
    const auto version = versions_.find(id);
    if (version == versions_.end()) {
      wrong(", but was never acknowledged");
      continue;
    }
    const RegionWrite& write = version->second;
    const auto [first, last] = replaced_in_.equal_range(id);
    if (!once.insert(id).second) wrong(" twice");
    if (value_or_empty(contents.current, write.key) == id) wrong(", but is current");
    if (std::any_of(first, last, [&](const auto& entry) { return entry.second != write.region; }))
      wrong(", but was current in both regions");
  }
}

// Checks that only one region at a time increments the counter, so that no two writes give it the
// same value. A value may repeat only after a take-over, because the surviving region may lack the
// failed region's last increments.
void RegionHistory::judge_homes(const RegionContents& contents) const {
  const std::set<std::string> losers(contents.losers.begin(), contents.losers.end());
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> by_era_and_count;
  for (const auto& [id, write] : versions_) {
    if (!write.has_home()) continue;
    evidence_.count_examined(check::homes);
    const auto [earlier, is_new] = by_era_and_count.emplace(std::pair{write.era, write.count}, id);
    if (!is_new)
      evidence_.wrong(check::homes,
                      fmt::format("the writes {} and {} both raised the counter to {}, without a "
                                  "take-over between them",
                                  earlier->second, id, write.count));
    // An era is the period between two take-overs. `left_behind` is true if the write's region
    // failed at the end of the write's era, so that the write may not have been replicated in time.
    const bool left_behind = write.era < lost_.size() && lost_[write.era] == write.region;
    if (losers.contains(id) && !left_behind)
      evidence_.wrong(check::homes,
                      fmt::format("the write {} lost a conflict, although no take-over left it "
                                  "behind",
                                  id));
  }
}

// Checks that `region` has applied each transaction of the region `origin` once and in order. Each
// transaction created one of the `rows`.
void RegionHistory::judge_rows(std::uint32_t region, std::uint32_t origin,
                               const std::vector<RegionContents::Row>& rows) const {
  const std::uint64_t acknowledged = transactions_.at(origin);
  evidence_.count_examined(check::acknowledged, acknowledged);
  evidence_.count_examined(check::merged, rows.size());
  std::uint64_t found = 0, revision = 0;
  for (const RegionContents::Row& row : rows) {
    const auto wrong = [&](std::string_view what) {
      evidence_.wrong(check::merged,
                      fmt::format("{} applied transaction {} of {}{}", region_name(region),
                                  row.number, region_name(origin), what));
    };
    if (row.number >= 1 && row.number <= acknowledged)
      ++found;
    else
      wrong(", which was never acknowledged");
    // A record's version can jump by multiples of `version_range_step`, so only the remainder
    // counts its writes. The remainder is 1 for a row that was written once.
    if (row.version % record::version_range_step != 1) wrong(" more than once");
    if (row.revision <= std::exchange(revision, row.revision)) wrong(" out of order");
  }
  if (found != acknowledged)
    evidence_.wrong(check::acknowledged,
                    fmt::format("{} has only {} of the {} transactions that {} acknowledged",
                                region_name(region), found, acknowledged, region_name(origin)));
}

void RegionHistory::judge_balances(std::uint32_t region, const RegionContents& contents) const {
  for (const std::string& account : keys_in(balances_, contents.balances)) {
    evidence_.count_examined(check::ledger);
    const std::int64_t found = value_or_empty(contents.balances, account);
    const std::int64_t expected = value_or_empty(balances_, account);
    if (found != expected)
      evidence_.wrong(check::ledger,
                      fmt::format("account {} has the balance {} in {}, but its acknowledged "
                                  "ledger entries add up to {}",
                                  account, found, region_name(region), expected));
  }
}

}  // namespace mainstay::torture
