// Checks that docs/doctor.md matches the doctor's table of conditions, from which it is generated.
#include <cstdlib>
#include <fstream>
#include <sstream>

#include <gtest/gtest.h>

#include "runtime/tool/doctor/findings.hpp"

namespace mainstay::tool::doctor {
namespace {

TEST(Findings, TheDocumentIsUpToDate) {
  if (std::getenv("MAINSTAY_REWRITE") != nullptr)
    std::ofstream{"docs/doctor.md"} << conditions_document();
  std::ifstream file{"docs/doctor.md"};
  std::ostringstream text;
  text << file.rdbuf();
  EXPECT_EQ(text.str(), conditions_document());
}

}  // namespace
}  // namespace mainstay::tool::doctor
