// Feeds each parser its samples and a few hundred mutations of them. Every run uses the same
// inputs.
#include <gtest/gtest.h>

#include "tests/fuzz/parsers.hpp"

namespace mainstay::fuzz {
namespace {

void smoke(const Parsers& parsers) {
  constexpr std::size_t rounds = 300;
  for (const Parser& parser : parsers) {
    SCOPED_TRACE(parser.name);
    ASSERT_FALSE(parser.samples.empty());
    for (const std::string& sample : parser.samples) EXPECT_TRUE(parser.feed(sample)) << sample;
    SeededRandom random{1};
    std::size_t accepted = 0;
    for (std::size_t round = 0; round < rounds; ++round) {
      std::string input = parser.samples[round % parser.samples.size()];
      if (random.between(0, 3) == 0)
        input[random.between(0, input.size() - 1)] = static_cast<char>(random.next());
      else
        input = with_odd_value(input, random);
      EXPECT_NO_THROW(accepted += parser.feed(input) ? 1U : 0U) << input;
    }
    EXPECT_LT(accepted, rounds) << "the parser rejects nothing";
  }
}

TEST(ParsersSmoke, Edi) {
  smoke(edi_parsers());
}

TEST(ParsersSmoke, File) {
  smoke(file_parsers());
}

TEST(ParsersSmoke, Workbook) {
  smoke(workbook_parsers());
}

TEST(ParsersSmoke, Definition) {
  smoke(definition_parsers());
}

TEST(ParsersSmoke, Storage) {
  smoke(storage_parsers());
}

TEST(ParsersSmoke, Response) {
  smoke(response_parsers());
}

TEST(ParsersSmoke, Message) {
  smoke(message_parsers());
}

TEST(ParsersSmoke, Value) {
  smoke(value_parsers());
}

TEST(ParsersSmoke, Exchange) {
  smoke(exchange_parsers());
}

TEST(ParsersSmoke, TrytonLoginNeedsANumericUserId) {
  const Parser rpc = exchange_parsers().at(2);
  ASSERT_EQ(rpc.name, "Tryton RPC");
  for (const char* id : {"\"admin\"", "18446744073709551615"}) {
    std::string input = rpc.samples[0];
    EXPECT_FALSE(rpc.feed(input.replace(input.find('7'), 1, id))) << id;
  }
}

}  // namespace
}  // namespace mainstay::fuzz
