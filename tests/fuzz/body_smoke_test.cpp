// Sends a few thousand mutated requests to the API's handlers. Every run uses the same requests.
// The functions in feed_body.hpp abort if an invariant is violated.
#include <gtest/gtest.h>

#include "runtime/base/random.hpp"
#include "tests/fuzz/feed_body.hpp"

namespace mainstay::fuzz {
namespace {

constexpr const char* body_dictionary[] = {
    "{",       "}",       "[",     "]",
    "\"",      ",",       ":",     "null",
    "true",    "-0",      "1e400", "1e-9",
    "\\u0000", "\\ud800", "\xff",  "99999999999999999999999999999999999999999",
    "\"\"",    "{}",      "[]",    "/~1",
    "_audit",  "~2",      "%00",   "&",
    "=",       "-1",      "*",     "\n"};

int feed_mutations(const std::vector<std::string>& samples, int (*feed)(std::string_view)) {
  SeededRandom random{20261123};
  int accepted = 0;
  for (int round = 0; round < 300; ++round)
    for (const std::string& sample : samples) {
      std::string text = sample;
      for (auto edits = random.between(1, 3); edits > 0; --edits) {
        const std::size_t at = random.between(1, text.size());
        const std::size_t cut = random.between(0, 4);
        if (random.between(0, 3) == 0)
          text.resize(std::max<std::size_t>(1, at));
        else
          text.replace(at, cut, body_dictionary[random.between(0, std::size(body_dictionary) - 1)]);
      }
      accepted += feed(text) < 300 ? 1 : 0;
    }
  return accepted;
}

TEST(BodySmoke, SamplesAreAccepted) {
  for (const std::string& sample : body_samples()) EXPECT_LT(feed_body(sample), 300) << sample;
  for (const std::string& sample : head_samples()) EXPECT_LT(feed_head(sample), 300) << sample;
}

TEST(BodySmoke, MutatedBodiesAreTakenOrRefused) {
  EXPECT_GT(feed_mutations(body_samples(), feed_body), 20);
}

TEST(BodySmoke, MutatedHeadsAreTakenOrRefused) {
  EXPECT_GT(feed_mutations(head_samples(), feed_head), 20);
}

}  // namespace
}  // namespace mainstay::fuzz
