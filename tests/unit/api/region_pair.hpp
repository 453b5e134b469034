// Sets up two paired regions for the API tests. The fake backend is region north, and a second
// state machine is region south.
#pragma once

#include "tests/unit/api/callers.hpp"
#include "tests/unit/record/two_regions.hpp"

namespace mainstay::api {

class RegionPair {
 public:
  RegionPair(FakeBackend& backend, ManualClock& clock) : backend_{backend}, clock_{clock} {
    south.options.version = south.newest = backend_.cluster_view.cluster_version;
    backend_.declare("drafts", R"({"conflict":"keep_both"})");
    backend_.declare("counters", R"({"conflict":"home_region"})");
    in_north(record::pair_regions("north", "south"));
    south.state = *backend_.state;
    south.now = sys::millis_of(clock_.wall());
    record::Counters counters = south.state.counters();
    const record::Revision copied = std::exchange(counters.revision, record::restored_revisions);
    south.state.set_counters(counters);
    south.must(record::join_region("south", copied));
    exchange();
  }

  void in_north(record::Command command) {
    command.operation = backend_.make_operation_id();
    const record::Outcome outcome = backend_.apply(std::move(command));
    EXPECT_FALSE(outcome.refused) << outcome.detail;
  }
  // Replicates the pending changes in both directions.
  void exchange() {
    for (int round = 0; round < 3; ++round) {
      const ClusterView& own = backend_.cluster_view;
      const record::RegionFacts north{to_string(own.cluster), own.cluster_version,
                                      own.cluster_version, south.now};
      south.must(
          merge_page(make_page(*backend_.state, north, {south.pairing().position, {}}).value()));
      const record::Revision position = record::read_pairing(*backend_.state).position;
      in_north(merge_page(make_page(south.state, south.facts(), {position, {}}).value()));
    }
  }
  void pass(Millis time) {
    clock_.passed += time;
    south.now = sys::millis_of(clock_.wall());
  }
  // Writes the record concurrently in both regions, so that north's version {"by":"north"} loses.
  // Returns the ID of the conflict.
  std::string make_conflict(const std::string& collection, const std::string& key = "k") {
    in_north(record::writing(collection, key, R"({"by":"north"})"));
    pass(Millis{10});
    south.must(record::writing(collection, key, R"({"by":"south"})"));
    exchange();
    for (const record::Conflict& conflict : south.conflicts())
      if (conflict.collection == collection && conflict.key == key) return conflict.id;
    return "none";
  }

  record::TestRegion south{"s"};

 private:
  FakeBackend& backend_;
  ManualClock& clock_;
};

}  // namespace mainstay::api
