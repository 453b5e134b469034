#include "runtime/integration/workbook/spool.hpp"

#include <gtest/gtest.h>

namespace mainstay::workbook {
namespace {

TEST(Spool, ReadsAnyRangeAcrossMemoryAndFile) {
  Spool spool{1'000};
  std::string all;
  for (int i = 0; all.size() < 2'000'000; ++i) {
    const std::string piece = std::to_string(i) + ",";
    ASSERT_TRUE(spool.append(piece));
    all += piece;
  }
  ASSERT_EQ(spool.size(), all.size());
  for (std::size_t i = 0, at = 990; i < 2'000; ++i, at = (at + 1'048'573) % all.size())
    ASSERT_EQ(spool.read(at, 5'000).value(), all.substr(at, 5'000)) << at;
  EXPECT_EQ(spool.read(0, all.size() + 1).value(), all);
  EXPECT_EQ(spool.read(all.size(), 1).value(), "");
}

}  // namespace
}  // namespace mainstay::workbook
