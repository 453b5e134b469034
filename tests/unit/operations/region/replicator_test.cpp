#include "runtime/operations/region/replicator.hpp"

#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

// South fetches from three nodes of north.
class ReplicatorTest : public LinkedRegions {
 protected:
  void step() {
    now += Millis{5'000};
    const record::Pairing pairing = south.pairing();
    const record::RegionFacts facts = south.facts();
    const Moment moment{south.state, pairing, facts, now};
    merge = replicator.next_merge(moment);
    fetch = replicator.next_fetch(moment);
  }
  record::Page page_of_one_commit() {
    record::PageRequest request = fetch.value().request;
    request.commits = 1;
    return record::make_page(north.state, north.facts(), request).value();
  }
  void deliver(const record::Page& page) {
    replicator.on_page(fetch.value().ticket, Bytes{record::encode_page(page)});
    step();
  }
  void fail_fetch(Cause cause) {
    replicator.on_fetch_failed(fetch.value().ticket, {cause});
    step();
    if (!fetch) step();
  }
  void write_in_north() {
    for (const char* key : {"a", "b", "c"}) north.must(writing("orders", key, "1"));
    step();
  }

  Replicator replicator{3};
  std::optional<record::Command> merge;
  std::optional<Fetch> fetch;
};

TEST_F(ReplicatorTest, OnePageIsFetchedWhileTheLastIsMerged) {
  write_in_north();
  const record::Page first = page_of_one_commit();
  deliver(first);
  const record::Command first_merge = merge.value();
  EXPECT_EQ(fetch.value().request.after, first.end);
  deliver(page_of_one_commit());
  EXPECT_FALSE(merge || fetch);
  replicator.on_merged(south.run(first_merge));
  step();
  EXPECT_FALSE(south.run(merge.value()).refused);
  EXPECT_EQ(fetch.value().request.after, south.pairing().position);
}

TEST_F(ReplicatorTest, AfterAFailedMergeItContinuesFromTheStoredPosition) {
  write_in_north();
  deliver(page_of_one_commit());
  const Fetch abandoned = fetch.value();
  const record::Page late = page_of_one_commit();
  replicator.on_merged(fail(Errc::storage_full, "the disk is full"));
  step();
  EXPECT_EQ(replicator.fault(), (Fault{Cause::merge_failed, "the disk is full"}));
  replicator.on_page(abandoned.ticket, Bytes{record::encode_page(late)});
  step();
  EXPECT_FALSE(merge);
  EXPECT_EQ(fetch.value().request.after, south.pairing().position);
  deliver(page_of_one_commit());
  replicator.on_merged(south.run(merge.value()));
  EXPECT_EQ(replicator.fault(), std::nullopt);
}

TEST_F(ReplicatorTest, AFaultIsReportedWhenAllNodesHaveFailed) {
  write_in_north();
  fail_fetch(Cause::unreachable);
  fail_fetch(Cause::token_rejected);
  EXPECT_EQ(fetch.value().endpoint, 2U);
  EXPECT_FALSE(replicator.has_result());
  fail_fetch(Cause::unreachable);
  EXPECT_EQ(replicator.fault().value().cause, Cause::token_rejected);
  deliver(page_of_one_commit());
  EXPECT_EQ(replicator.fault(), std::nullopt);
}

TEST_F(ReplicatorTest, APageThatFailsACheckIsNotProposed) {
  write_in_north();
  const auto cause_for = [this](const std::function<void(record::Page&)>& corrupt) {
    for (int node = 0; node < 3; ++node) {
      record::Page page = page_of_one_commit();
      corrupt(page);
      deliver(page);
      EXPECT_FALSE(merge);
      if (!fetch) step();
    }
    return replicator.fault().value().cause;
  };
  EXPECT_EQ(cause_for([](record::Page& page) { page.cluster = "other"; }), Cause::wrong_peer);
  EXPECT_EQ(cause_for([](record::Page& page) { ++page.version; }), Cause::cluster_version);
  EXPECT_EQ(cause_for([](record::Page& page) { page.clock_millis += 2 * hour; }),
            Cause::clock_ahead);
}

TEST_F(ReplicatorTest, AResponseThatIsNoPageIsAFault) {
  step();
  for (int node = 0; node < 3; ++node) {
    replicator.on_page(fetch.value().ticket, Bytes{std::string{"<html>Welcome</html>"}});
    step();
  }
  EXPECT_EQ(replicator.fault().value().cause, Cause::bad_page);
}

TEST_F(ReplicatorTest, ANodeThatLagsDoesNotMistakeItsPeerForAStranger) {
  write_in_north();
  record::Page page = page_of_one_commit();
  page.acknowledged = south.state.counters().revision + 1;
  deliver(page);
  EXPECT_EQ(record::page_of(merge.value()).value(), page);
}

TEST_F(ReplicatorTest, ANodeWithoutNewCommitsIsNoSignOfLife) {
  pull(south, north);
  step();
  deliver(page_of_one_commit());
  EXPECT_FALSE(merge);
  EXPECT_EQ(fetch.value().endpoint, 1U);
}

TEST_F(ReplicatorTest, ANodeThatLagsDoesNotReportAChangedHistory) {
  step();
  for (int node = 0; node < 6; ++node) fail_fetch(Cause::history_changed);
  EXPECT_EQ(replicator.fault(), std::nullopt);
}

TEST_F(ReplicatorTest, ARegionThatWentBackStopsTheLinkInBothRegions) {
  run(10);
  const auto older = south.state;
  south.must(writing("orders", "old", "1"));
  run(10);
  south.state = older;
  at_north.restart(false);
  at_south.restart(false);
  for (int i = 0; i < 60; ++i) south.must(writing("orders", "new" + std::to_string(i), "1"));
  run(20);
  EXPECT_EQ(at_north.link_cause(), Cause::history_changed);
  EXPECT_EQ(at_south.link_cause(), Cause::history_changed);
  EXPECT_FALSE(has_record(north, "orders", "new59"));
}

}  // namespace
}  // namespace mainstay::region
