#include <algorithm>
#include <fstream>

#include <gtest/gtest.h>

#include "runtime/base/ascii.hpp"
#include "runtime/doctor/findings.hpp"

namespace mainstay::doctor {
namespace {

bool has_section(const std::string& link) {
  const std::size_t hash = link.find('#');
  std::ifstream page{link.substr(0, hash)};
  if (hash == std::string::npos) return page.good();
  for (std::string line; std::getline(page, line);) {
    if (!line.starts_with("##")) continue;
    std::string anchor = lower(line.substr(line.find(' ') + 1));
    std::ranges::replace(anchor, ' ', '-');
    std::erase(anchor, '\'');
    if (anchor == link.substr(hash + 1)) return true;
  }
  return false;
}

TEST(Runbooks, EachConditionLeadsToASectionOfTheManual) {
  for (const Condition* condition : catalogue())
    EXPECT_TRUE(has_section(runbook_of(condition->name))) << runbook_of(condition->name);
}

TEST(Runbooks, EachKindOfCertificateHasItsOwn) {
  for (const char* kind : {"api", "ca"}) {
    const std::string link =
        runbook_of("certificate-expiring", to_json(Params{{"certificate", kind}}));
    EXPECT_TRUE(has_section(link) && link.ends_with(std::string{kind} + "certificateexpires"))
        << link;
  }
}

}  // namespace
}  // namespace mainstay::doctor
