#include "runtime/integration/hub/letters/letter_counter.hpp"

#include <gtest/gtest.h>

#include "runtime/integration/hub/letters/letters.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {
namespace {

struct LetterCounterTest : HubLabTest {
  void put_letter(const std::string& direction, const std::string& id,
                  LetterState state = LetterState::parked) {
    LetterRow row;
    row.adapter = "erp", row.direction = direction, row.id = id, row.type = "order";
    row.first = row.last = "2026-01-01T00:00:05.000Z", row.state = state;
    cluster.put(hub::letters, letter_key("erp", direction, id), json::to_text(to_value(row)));
  }

  // Counts the open dead letters, and checks that the counter read exactly `read` rows to do so.
  LetterCounter::Open count(std::size_t read) {
    const CountingView view{cluster.state};
    auto open = counter.count(view, "erp");
    EXPECT_EQ(view.letters(), read);
    return open;
  }

  LetterCounter counter;
};

TEST_F(LetterCounterTest, ReadsALetterOnceAndAgainWhenItHasChanged) {
  for (int i = 0; i < 30; ++i) put_letter("in", "order-" + std::to_string(i));
  put_letter("out", "order/A-2");
  EXPECT_EQ(count(31).in, 30U);
  EXPECT_EQ(count(0).in, 30U);
  put_letter("in", "order-7", LetterState::replay);
  put_letter("in", "order-8", LetterState::discarded);
  put_letter("out", "order/A-2", LetterState::released);
  const auto open = count(3);
  EXPECT_EQ(open.in, 28U);
  EXPECT_EQ(open.out, 0U);
  EXPECT_EQ(open.to_be_tried, 1U);
  EXPECT_EQ(open.oldest_to_be_tried, "2026-01-01T00:00:05.000Z");
}

TEST_F(LetterCounterTest, ReadsThemAgainWhenTheFeedDoesNotReachSoFarBack) {
  put_letter("in", "order-1");
  count(1);
  put_letter("in", "order-2");
  cluster.advance(Millis{cluster.window_ms + 1000});
  put_letter("in", "order-3");
  put_letter("in", "order-4");
  EXPECT_EQ(count(4).in, 4U);
}

}  // namespace
}  // namespace mainstay::integration
