#include "runtime/actor/inspect.hpp"

#include <array>
#include <set>
#include <unordered_map>

#include <gmock/gmock.h>

#include "runtime/actor/typed.hpp"

namespace mainstay::actor {
namespace {

enum class Grade : std::uint8_t { good = 1, scrap };
bool inspect(auto& f, Grade& x) {
  return f.enumeration(x, {{Grade::good, "good"}, {Grade::scrap, "scrap"}});
}

// A type that is stored as another one.
struct LotNumber {
  std::string text;
};
bool inspect(auto& f, LotNumber& x) {
  const auto set = [&x](std::string text) { return (x.text = std::move(text)).starts_with("L"); };
  return f.apply([&x] { return x.text; }, set);
}

struct Assembly {
  Decimal quantity;
  std::vector<Assembly> parts;
  std::optional<LotNumber> lot;
  std::optional<int> bin;
};
bool inspect(auto& f, Assembly& x) {
  return f.object(x).fields(
      f.field("quantity", x.quantity).invariant([](const Decimal& one) { return one > 0; }),
      f.field("parts", x.parts).fallback({}), f.field("lot", x.lot),
      f.field("bin", x.bin).fallback(7));
}

// Reads the text and writes it again, or returns the error.
template <class T>
std::string reread(const char* text) {
  try {
    return to_json(from_json<T>(Json::parse(text))).dump();
  } catch (const FieldError& error) {
    return error.what();
  }
}

template <class T>
void expect_kept(const char* text) {
  EXPECT_EQ(reread<T>(text), text);
}

TEST(ActorInspect, EachSupportedTypeKeepsItsValue) {
  expect_kept<std::tuple<bool, std::int64_t, std::uint64_t, double, std::string, Decimal, Json>>(
      R"([true,-9223372036854775808,18446744073709551615,0.1,"机",19.90,{"a":[null]}])");
  expect_kept<std::pair<float, long double>>("[-18.3,0.5]");
  expect_kept<std::map<Grade, std::set<int>>>(R"({"good":[1,2],"scrap":[]})");
  expect_kept<std::unordered_map<int, std::vector<bool>>>(R"({"-7":[true,false]})");
  expect_kept<std::array<std::optional<Millis>, 3>>("[null,-1.5,3600]");
  expect_kept<std::pair<WallTime, std::chrono::year_month_day>>(
      R"(["2030-01-31T06:00:00.250Z","9999-12-31"])");
  expect_kept<Assembly>(
      R"({"quantity":1,"parts":[{"quantity":2.50,"parts":[],"lot":"L1","bin":null}],"bin":3})");
}

TEST(ActorInspect, MissingFieldsGetTheirFallbacksAndNumbersMayBeStrings) {
  EXPECT_EQ(reread<Assembly>(R"({"quantity":"2.0","parts":null,"unknown":1})"),
            R"({"quantity":2.0,"parts":[],"bin":7})");
}

TEST(ActorInspect, AnErrorNamesTheFieldAndWhatItMustBe) {
  EXPECT_EQ(reread<Assembly>(R"({"quantity":1,"parts":[{"quantity":1},{}]})"),
            "the field 'parts/1/quantity' of the value is missing");
  EXPECT_EQ(reread<Assembly>(R"({"quantity":0})"),
            "the field 'quantity' of the value is not valid");
  EXPECT_EQ(reread<Assembly>(R"({"quantity":1,"lot":"X"})"),
            "the field 'lot' of the value is not valid");
  EXPECT_EQ(reread<Assembly>("null"), "the value must be an object");
  EXPECT_EQ(reread<Grade>("1"), "the value must be one of good, scrap");
  EXPECT_EQ(reread<std::uint8_t>("256"), "the value must be a whole number from 0 to 255");
  EXPECT_EQ(reread<int>("1.5"), "the value must be a whole number");
  EXPECT_THAT(reread<Decimal>("0.3333333333333333333"), testing::HasSubstr("18 decimal places"));
  EXPECT_EQ(reread<std::chrono::minutes>("90"), "the value is too precise for its type");
  EXPECT_EQ((reread<std::pair<int, int>>("[1]")), "the value must be an array with the length 2");
  for (const char* text : {R"("2030-02-30")", R"("2030/01/31")", "1"})
    EXPECT_THAT(reread<std::chrono::year_month_day>(text), testing::HasSubstr("must be a date"));
}

TEST(ActorInspect, AValueThatCouldNotBeReadBackIsNotWritten) {
  EXPECT_THROW(to_json(Grade{}), std::domain_error);
  EXPECT_THROW(to_json(std::chrono::year_month_day{}), std::domain_error);
  EXPECT_THROW(to_json(std::vector{WallTime::max()}), std::domain_error);
  EXPECT_THROW(to_json(std::numeric_limits<float>::infinity()), std::domain_error);
}

TEST(ActorDecimals, ArithmeticIsExactOrThrows) {
  Decimal sum = 0.1_dec + 0.2_dec;
  sum *= 3;
  sum -= 1'000_dec;
  EXPECT_EQ((1 - sum).to_string(), "1000.1");
  EXPECT_TRUE(sum < 0 && 0 < -sum && 2.00_dec == 2);
  EXPECT_EQ(rounded(2.675_dec, 2).to_string() + rounded(-0.5_dec, 0).to_string(), "2.68-1");
  EXPECT_THROW(1e30_dec * 1e30_dec, std::overflow_error);
}

}  // namespace
}  // namespace mainstay::actor
