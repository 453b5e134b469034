#include "tests/sim/regions/history.hpp"

#include <algorithm>

#include "tests/harness/violation.hpp"

namespace mainstay::sim::regions {

using harness::require;

namespace {

namespace system = record::system_collection;

// Returns whether a record must never be replicated to the other region. This covers only the
// collections that the simulator uses.
bool stays_local(std::string_view collection, std::string_view key) {
  const std::string_view name = collection == system::collections ? key : collection;
  return name == system::regions || name == system::time || name == system::audit ||
         name == "hub-adapters" || name == "hub-nodes" || name == "hub-paths";
}

bool records_losers(std::string_view collection) {
  const bool is_bookkeeping = collection.starts_with('_') || collection.starts_with("hub-");
  return !is_bookkeeping || collection == system::collections || collection == "hub-effects" ||
         collection == "hub-letters";
}

}  // namespace

History::Version* History::Key::find(HlcStamp stamp, record::RegionNumber origin) const {
  const auto found = std::find_if(versions.rbegin(), versions.rend(), [&](const Version* version) {
    return version->stamp == stamp && version->origin == origin;
  });
  return found == versions.rend() ? nullptr : *found;
}

History::History(Stage& stage, Site& first) : stage_{stage} {
  watch(0, first);
  first.state().scan_all_records(
      [this](std::string_view collection, std::string_view key, const record::Record& record) {
        if (!stays_local(collection, key)) add_version(0, key_of(collection, key), record);
        return true;
      });
}

History::~History() {
  for (const Side& side : sides_)
    if (side.site != nullptr) side.site->on_applied = nullptr;
}

void History::watch(std::size_t side, Site& site) {
  sides_[side].site = &site;
  sides_[side].number = record::read_pairing(site.state()).self;
  sides_[side].seen = site.state().counters().revision;
  site.on_applied = [this, side] { read_commits(side); };
}

void History::back_up() {
  for (auto& [name, key] : keys_) key.held[1] = key.held[0];
  for (Version& version : versions_) version.was_held[1] = true;
  sides_[0].unmerged.clear();
}

void History::join(Site& second) {
  watch(1, second);
  require(sides_[1].number > sides_[0].number, "region numbers are never used again",
          "{} joined as number {}", second.name(), sides_[1].number);
}

History::Key& History::key_of(std::string_view collection, std::string_view key) {
  std::string name{collection};
  const auto [at, is_new] = keys_.try_emplace(std::move(name.append("/").append(key)));
  if (is_new) at->second = {std::string{collection}, std::string{key}, {}, {}};
  return at->second;
}

History::Version& History::add_version(std::size_t side, Key& key, const record::Record& record) {
  Version& version = versions_.emplace_back(
      Version{record.stamp, record.origin_region, record.value, record.revision});
  version.author = record.author;
  version.was_held[side] = true;
  key.versions.push_back(&version);
  key.held[side] = &version;
  return version;
}

void History::read_commits(std::size_t side) {
  Side& here = sides_[side];
  const record::StateReader& state = here.site->state();
  std::vector<std::string> conflict_ids;
  bool may_have_merged = false;
  const auto scanned = record::scan_changes(state, here.seen, 0, [&](const auto& seen) {
    const record::Change& change = *seen.change;
    const record::RegionNumber origin = seen.record.origin_region;
    if (stays_local(change.collection, change.key)) {
      require(origin == 0 || origin == here.number, "local collections stay local",
              "{} received {}/{}", here.site->name(), change.collection, change.key);
      may_have_merged = may_have_merged || change.collection == system::regions;
    } else if (origin != here.number) {
      see_merge(side, key_of(change.collection, change.key), seen.record);
    } else {
      see_write(side, key_of(change.collection, change.key), seen.record);
      if (change.collection == system::conflicts) conflict_ids.push_back(change.key);
    }
    return true;
  });
  require(scanned.has_value(), "new commits can be read", "in {}", here.site->name());
  here.seen = state.counters().revision;
  for (const std::string& id : conflict_ids) see_conflict(side, id);
  if (may_have_merged && !sides_[1 - side].unmerged.empty()) check_merged(side);
}

void History::see_number(Key& key, const record::Record& record) const {
  if (stage_.has_short_window || key.collection.starts_with('_') ||
      key.collection.starts_with("hub-"))
    return;
  require(key.values.try_emplace(record.version, record.value).first->second == record.value,
          "an ETag names one value", "version {} of {}/{}", record.version, key.collection,
          key.key);
}

void History::see_write(std::size_t side, Key& key, const record::Record& record) {
  see_number(key, record);
  Version* const before = key.held[side];
  Version& version = add_version(side, key, record);
  sides_[side].unmerged.push_back({&key, &version});
  stage_.count("versions");
  if (before == nullptr) return;
  require(before->is_less_than(version), "a write is greater than the version that it replaces",
          "{}/{} in {}", key.collection, key.key, sides_[side].site->name());
  before->was_replaced = true;
}

void History::see_merge(std::size_t side, Key& key, const record::Record& record) {
  see_number(key, record);
  Side& here = sides_[side];
  const std::string& name = here.site->name();
  Version* const version = key.find(record.stamp, record.origin_region);
  require(version != nullptr && version->value == record.value, "versions arrive unchanged",
          "{}/{} in {}", key.collection, key.key, name);
  require(version->author == record.author, "versions keep their authors", "{}/{} in {}",
          key.collection, key.key, name);
  require(!version->was_held[side], "a commit is merged once", "{}/{} in {}", key.collection,
          key.key, name);
  require(key.held[side] == nullptr || key.held[side]->is_less_than(*version),
          "an older version never returns", "{}/{} in {}", key.collection, key.key, name);
  const bool is_same_commit = record.revision == here.merged_as;
  require(is_same_commit ? version->commit == here.merged_from : version->commit > here.merged_from,
          "commits are merged atomically and in order", "{} merged commit {} after {}", name,
          version->commit, here.merged_from);
  here.merged_from = version->commit;
  here.merged_as = record.revision;
  version->was_held[side] = true;
  key.held[side] = version;
}

void History::see_conflict(std::size_t side, const std::string& id) {
  const record::StateReader& state = sides_[side].site->state();
  const auto conflict = record::find_conflict(state, id);
  // The conflict is already resolved, or this record only holds a losing value.
  if (!conflict) return;
  conflicts_.push_back(*conflict);
  if (conflict->reason != record::ConflictReason::concurrent_write) {
    const bool is_bound = conflict->reason == record::ConflictReason::bound_broken;
    return stage_.count(is_bound ? "broken bounds" : "double reversals");
  }
  stage_.count("conflicts");
  const Key& key = key_of(conflict->collection, conflict->key);
  Version* const loser = key.find(conflict->loser.stamp, conflict->loser.region);
  const Version* const winner = key.find(conflict->winner.stamp, conflict->winner.region);
  require(loser != nullptr && winner != nullptr && loser->is_less_than(*winner) &&
              loser->origin != winner->origin && !loser->was_held[side],
          "only concurrent versions conflict", "{} about {}/{}", id, key.collection, key.key);
  require(!loser->was_recorded, "a conflict is recorded once", "{}", id);
  require(record::losing_value(state, id) == loser->value, "a conflict keeps the losing value",
          "{}", id);
  loser->was_recorded = true;
  if (loser->stamp == winner->stamp) stage_.count("ties");
}

// Checks the peer's writes that this side has just merged. One check for each version is enough.
// Once a version has been current on a side, only a later version can replace it there.
void History::check_merged(std::size_t side) {
  const Site& site = *sides_[side].site;
  const record::Revision position = record::read_pairing(site.state()).position;
  std::deque<Write>& writes = sides_[1 - side].unmerged;
  for (; !writes.empty() && writes.front().version->commit <= position; writes.pop_front()) {
    const Key& key = *writes.front().key;
    const Version& version = *writes.front().version;
    const Version* const held = key.held[side];
    // An equal value is no conflict, even if a later commit of the same page has replaced it.
    const auto is_equal = [&](const Version* other) {
      return other->was_held[side] && other->value == version.value &&
             (other == held || version.is_less_than(*other));
    };
    if (version.was_held[side] || std::ranges::any_of(key.versions, is_equal)) continue;
    require(held != nullptr && version.is_less_than(*held), "the greater version wins",
            "{} did not apply {}/{} of commit {}", site.name(), key.collection, key.key,
            version.commit);
    require(version.was_recorded || version.was_replaced || !records_losers(key.collection),
            "no version is lost silently", "{} dropped {}/{} of commit {}", site.name(),
            key.collection, key.key, version.commit);
  }
}

void History::check_convergence() const {
  for (const auto& [name, key] : keys_) {
    const Version* const greatest = *std::ranges::max_element(
        key.versions, [](const Version* a, const Version* b) { return a->is_less_than(*b); });
    for (const Side& side : sides_) {
      const auto record = side.site->state().find_record(key.collection, key.key);
      require((record ? record->value : Bytes{}) == greatest->value,
              "every region ends with the greatest version", "{} in {}", name, side.site->name());
    }
  }
}

}  // namespace mainstay::sim::regions
