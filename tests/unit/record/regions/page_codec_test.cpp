#include "tests/unit/record/two_regions.hpp"

namespace mainstay::record {
namespace {

class PageCodecTest : public TwoRegions {
 protected:
  PageCodecTest() {
    north.must(writing("orders", "A", "1"));
    north.must(deleting("orders", "A"));
    north.must(moving("moves", "first", 1, "A", "B"));
    north.must(declaration("", "new"));
    north.must(hand_over(false));
    page_ = page_for(south, north).value();
  }

  Page page_;
};

TEST_F(PageCodecTest, APageSurvivesAndEveryCutOrFlippedBitIsNoticed) {
  const std::string bytes = encode_page(page_);
  EXPECT_EQ(decode_page(Bytes{bytes}).value(), page_);
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    EXPECT_FALSE(decode_page(Bytes{bytes.substr(0, at)}));
    std::string flipped = bytes;
    flipped[at] ^= 1;
    EXPECT_FALSE(decode_page(Bytes{flipped}));
  }
}

TEST_F(PageCodecTest, ContentThatTheTablesCannotHoldIsCorrupt) {
  using Corruption = void (*)(Page&);
  const std::vector<Corruption> corruptions{
      [](Page& page) { page.end = page.after; },
      [](Page& page) { page.commits[1].revision = page.commits[0].revision; },
      [](Page& page) { page.commits[0].operation.clear(); },
      [](Page& page) { page.commits[0].changes.clear(); },
      [](Page& page) { page.commits[0].changes.push_back(page.commits[1].changes[0]); },
      [](Page& page) { page.commits[0].changes.push_back(page.commits[3].changes[0]); },
      [](Page& page) { page.commits[0].changes[0].key.resize(limits::record_key_bytes_max + 1); },
      [](Page& page) { page.commits[0].changes[0].key.push_back('\0'); },
      [](Page& page) { page.commits[0].changes[0].stamp.millis = UINT64_MAX; },
      [](Page& page) { page.commits[0].results.resize(limits::transaction_actions_max + 1); }};
  for (const Corruption corrupt : corruptions) {
    Page page = page_;
    corrupt(page);
    EXPECT_EQ(south.refusal(merge_page(page)), Errc::corrupt);
  }
}

TEST_F(PageCodecTest, NoChangedByteUnderAGoodChecksumStopsTheStateMachine) {
  const std::string bytes = encode_page(page_);
  std::size_t merged = 0;
  for (std::size_t at = 0; at + 4 < bytes.size(); ++at) {
    std::string changed = bytes.substr(0, bytes.size() - 4);
    changed[at] ^= 1;
    const std::uint32_t checksum = crc32c(changed);
    for (int shift = 0; shift < 32; shift += 8) changed += static_cast<char>(checksum >> shift);
    Command command = merge_page(page_);
    command.actions.at(1).value = Bytes{changed};
    TestRegion copy{"s"};
    copy.state = south.state;
    merged += copy.refusal(command) ? 0 : 1;
    copy.run(remove_region());
    ASSERT_EQ(full_hash(copy.state), copy.state.counters().hash) << at;
  }
  EXPECT_GT(merged, 0U);
}

}  // namespace
}  // namespace mainstay::record
