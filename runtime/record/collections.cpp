// Besides Collections, this file implements Declarations (state_machine.hpp). That cache lasts
// across log entries, and holds parsed declarations and other state that every entry needs. Its
// members are:
// - `parsed_`: the parsed declaration of each collection, by name.
// - `count_`: the number of collections.
// - `index_work_`: the collections with an index that is being built or removed.
// - `index_`: the log entry for which `count_` and `index_work_` are valid, or 0 before the first.
// - `time_`, `window_ms_`, `regions_`: stored settings that are loaded on first use. time_changed()
//   and regions_changed() discard them.
#include "runtime/record/collections.hpp"

#include "runtime/base/assert.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/regions/region_state.hpp"
#include "runtime/record/retention.hpp"
#include "runtime/record/time_state.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::record {

// Returns the collection's parsed declaration. The cached copy is used while its revision matches
// the row. MUTANT(name) is false except in tests that inject the named bug.
const InForce& Declarations::in_force(const StateReader& state, std::string_view collection,
                                      const Collection& row) {
  const auto at = parsed_.find(collection);
  if (at != parsed_.end() &&
      (at->second.declared == row.declared || MUTANT(first_declaration_in_force)))
    return at->second;
  const auto record = state.find_record(system_collection::collections, collection);
  ASSERT_MSG(record && !record->tombstone, "a collection's row goes with its declaration");
  auto declaration = parse_declaration(record->value.view());
  ASSERT_MSG(declaration, "a stored declaration is a good one");
  InForce& entry = parsed_[std::string{collection}];
  entry = {row.declared, record->created_revision,
           std::make_shared<const Declaration>(*std::move(declaration))};
  return entry;
}

// Starts the log entry `index`. Unless it directly follows the previous entry, the tables may have
// changed without this cache, so the cache is rebuilt. `index_work_` lists the collections with an
// unfinished index.
void Declarations::begin(const StateReader& state, std::uint64_t index) {
  if (index_ == 0 || index != index_ + 1) {
    count_ = 0;
    time_changed();
    regions_changed();
    index_work_.clear();
    state.scan_collections([&](std::string_view name, const Collection& row) {
      ++count_;
      for (const IndexState& each : row.indexes)
        if (!each.ready) index_work_.emplace(name);
      return true;
    });
  }
  index_ = index;
}

// Returns the stored list of outages and clock jumps. It also loads the retention window, which is
// stored in the same collection.
const TimeState& Declarations::time(const StateReader& state) {
  if (time_ == nullptr) {
    time_ = std::make_shared<const TimeState>(read_time_state(state));
    window_ms_ = stored_window_ms(state);
  }
  return *time_;
}

std::optional<std::uint64_t> Declarations::window_ms(const StateReader& state) {
  time(state);
  return window_ms_;
}

// Returns the state of the pairing with another region, or null if the cluster was never paired.
std::shared_ptr<const RegionState> Declarations::regions(const StateReader& state) {
  if (regions_ == nullptr)
    regions_ = std::make_shared<const RegionState>(
        RegionState{read_pairing(state), read_homes(state), read_distinct_since(state)});
  return regions_->pairing.self == 0 ? nullptr : regions_;
}

void Declarations::removed(std::string_view collection) {
  --count_;
  if (const auto at = parsed_.find(collection); at != parsed_.end()) parsed_.erase(at);
  if (const auto at = index_work_.find(collection); at != index_work_.end()) index_work_.erase(at);
}

OpenCollection& Collections::find(std::string_view name) {
  const auto at = open_.find(name);
  if (at != open_.end()) return at->second;
  const auto made = open_.emplace(std::string{name}, OpenCollection{}).first;
  OpenCollection& collection = made->second;
  collection.name = made->first;
  // These system collections do not exist in older cluster versions. Nodes of release 0.5 do not
  // have them, and all replicas must produce the same outcome.
  if (name == system_collection::time && version_ < majority_time_version) return collection;
  if (is_region_collection(name) && version_ < regions_version) return collection;
  if (const Declaration* system = system_declaration(name); system != nullptr) {
    // The aliasing constructor makes a pointer that owns nothing, because system declarations live
    // as long as the program.
    collection.in_force.declaration =
        std::shared_ptr<const Declaration>{std::shared_ptr<const Declaration>{}, system};
    return collection;
  }
  auto row = state_.find_collection(name);
  if (!row) return collection;
  collection.row = *std::move(row);
  collection.has_row = true;
  collection.in_force = declarations_.in_force(state_, name, collection.row);
  return collection;
}

void Collections::finish() {
  for (const auto& [name, collection] : open_) {
    if (!collection.changed) continue;
    if (collection.has_row)
      state_.put_collection(name, collection.row);
    else
      state_.erase_collection(name);
  }
}

}  // namespace mainstay::record
