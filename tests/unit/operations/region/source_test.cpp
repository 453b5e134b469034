#include "runtime/operations/region/source.hpp"

#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

class SourceTest : public LinkedRegions {
 protected:
  SourceTest() { pull(south, north); }
  std::optional<record::Page> poll(PageSource& source, bool is_over = false) {
    return source.poll(north.state, north.facts(), is_over).value();
  }
  record::PageRequest request() const { return {south.pairing().position, south.pairing().id}; }
};

TEST_F(SourceTest, ARequestWaitsForAWriteAndThenCoversEverything) {
  PageSource source{request()};
  north.must(record::region_heartbeat());
  EXPECT_FALSE(poll(source));
  EXPECT_EQ(source.scanned(), north.state.counters().revision);
  north.must(writing("orders", "k", "1"));
  EXPECT_EQ(poll(source), page_for(south, north).value());
}

TEST_F(SourceTest, AtTheEndOfTheWaitHeartbeatsAreSent) {
  PageSource source{request()};
  north.must(record::region_heartbeat());
  EXPECT_FALSE(poll(source));
  EXPECT_EQ(poll(source, true), page_for(south, north).value());
}

TEST_F(SourceTest, ALongRunOfLocalCommitsIsSentBeforeItFillsAPage) {
  record::PageRequest small = request();
  small.commits = 4;
  PageSource source{small};
  for (int commits = 1; commits <= 3; ++commits) {
    north.must(record::region_heartbeat());
    EXPECT_EQ(poll(source).has_value(), commits == 3);
  }
}

TEST_F(SourceTest, ACommitWithAnotherTimeShowsAChangedHistory) {
  const std::uint64_t millis = north.state.counters().stamp.millis;
  const auto ask = [this](const record::PageRequest& wanted, std::uint64_t after_millis) {
    return PageSource{wanted, after_millis}.poll(north.state, north.facts(), true);
  };
  north.must(writing("orders", "k", "1"));
  record::PageRequest wanted = request();
  EXPECT_TRUE(ask(wanted, millis).has_value());
  EXPECT_EQ(fault_of_peer(ask(wanted, millis + 1).error()).cause, Cause::history_changed);
  wanted.after += 100;
  EXPECT_EQ(ask(wanted, millis).error().code, Errc::not_ready);
}

}  // namespace
}  // namespace mainstay::region
