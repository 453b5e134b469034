#include "runtime/base/json_fields.hpp"

#include <map>
#include <set>
#include <vector>

#include <gtest/gtest.h>

namespace mainstay::json {
namespace {

enum class Shade : std::uint8_t { light, dark };
constexpr std::string_view shade_names[] = {"light", "dark"};

struct Bolt {
  std::string item;
  std::int16_t count = 0;
};

void fields(Fields& f, Bolt& bolt) {
  f.required("item", bolt.item);
  f.optional("count", bolt.count);
}

struct Crate {
  std::string name;
  bool is_open = false;
  std::uint64_t priority = 5;
  Shade shade = Shade::light;
  std::uint64_t since = 0;
  Millis wait{};
  std::optional<WallTime> until;
  Value extra;
  std::vector<Bolt> bolts;
  std::map<std::int64_t, std::set<std::string>> labels;
  std::map<std::uint32_t, HlcStamp> stamps;
  std::string source;
};

void crate_fields(Fields& f, Crate& crate) {
  f.required("name", crate.name);
  f("open", crate.is_open);
  f.when(crate.priority != 5, "priority", crate.priority);
  f("shade", crate.shade, Named{shade_names});
  f.or_null("since", crate.since, as_time);
  f.optional("wait_ms", crate.wait);
  f("until", crate.until);
  f.optional("extra", crate.extra);
  f.optional("bolts", crate.bolts);
  f.optional("labels", crate.labels);
  f.optional("stamps", crate.stamps, [](Fields& entry, std::uint32_t& region, HlcStamp& stamp) {
    entry("region", region);
    entry("millis", stamp.millis, as_text);
  });
  f.object("source", [&crate](Fields& source) {
    source.read_only("in", crate.source);
    source.optional("collection", crate.source);
  });
  if (crate.is_open) f.write_only("state", "open");
}

constexpr std::string_view full_crate =
    R"({"name":"a","open":true,"priority":0,"shade":"dark","since":"1970-01-01T00:00:01.500Z",)"
    R"("wait_ms":20,"until":"2026-01-02T03:04:05.678Z","extra":[1.50],)"
    R"("bolts":[{"item":"m4","count":-2},{"item":"m5"}],"labels":{"-1":["x","y"]},)"
    R"("stamps":[{"region":2,"millis":"18446744073709551615"}],"source":{"collection":"c"},)"
    R"("state":"open"})";

Result<Crate> strict_crate(std::string_view text) {
  return read_strictly<Crate>(parse(text).value(), "a crate", crate_fields);
}

TEST(JsonFields, WritesWhatItRead) {
  const Crate crate = strict_crate(full_crate).value();
  EXPECT_EQ(crate.since, 1'500U);
  EXPECT_EQ(crate.bolts.at(0).count, -2);
  EXPECT_EQ(to_text(write(crate, crate_fields)), full_crate);
}

TEST(JsonFields, OmitsEmptyMembersOrWritesNull) {
  const std::string text = to_text(write(Crate{}, crate_fields));
  EXPECT_EQ(text,
            R"({"name":"","open":false,"shade":"light","since":null,"until":null,"source":{}})");
  EXPECT_EQ(strict_crate(text).value().priority, 5U);
}

TEST(JsonFields, ReadsAFormerName) {
  EXPECT_EQ(strict_crate(R"({"name":"a","source":{"in":"c"}})").value().source, "c");
}

TEST(JsonFields, TheStrictReaderNamesTheFirstBadField) {
  const std::pair<const char*, std::string> cases[] = {
      {"null", "is not a JSON object"},
      {"[]", "is not a JSON object"},
      {"{}", "needs 'name': a string"},
      {R"({"name":1,"open":1})", "needs 'name': a string"},
      {R"({"name":"a","open":null})", "needs 'open': true or false"},
      {R"({"name":"a","priority":-1})", "needs 'priority': a whole number"},
      {R"({"name":"a","priority":1.5})", "needs 'priority': a whole number"},
      {R"({"name":"a","priority":18446744073709551616})", "needs 'priority': a whole number"},
      {R"({"name":"a","shade":"red"})", "needs 'shade': a known name"},
      {R"({"name":"a","until":"soon"})", "needs 'until': a time"},
      {R"({"name":"a","bolts":{}})", "needs 'bolts': a JSON array"},
      {R"({"name":"a","bolts":[{"item":"","count":32768}]})", "needs 'count': a smaller number"},
      {R"({"name":"a","labels":{"x":[]}})", "needs 'labels': a whole number"}};
  for (const auto& [text, problem] : cases) {
    const auto crate = strict_crate(text);
    ASSERT_FALSE(crate) << text;
    EXPECT_EQ(crate.error(), (Error{Errc::corrupt, "a crate " + problem}));
  }
}

TEST(JsonFields, TheTolerantReaderSkipsWhatIsInvalid) {
  const Value value = parse(R"({"priority":1.5,"open":true,"bolts":[1,{"count":3}]})").value();
  const auto crate = read<Crate>(value, crate_fields);
  EXPECT_EQ(crate.priority, 5U);
  EXPECT_TRUE(crate.is_open);
  EXPECT_EQ(to_text(write(crate.bolts)), R"([{"item":"","count":3}])");
}

TEST(JsonFields, ExtendsAnObjectAndUpdatesAStruct) {
  Value object = Value::object({{"count", Value::number(7)}});
  write_into(object, Bolt{"m4", 0});
  EXPECT_EQ(to_text(object), R"({"count":7,"item":"m4"})");
  Bolt bolt{"m5", 1};
  read_into(parse(R"({"count":2})").value(), bolt);
  EXPECT_EQ(to_text(write(bolt)), R"({"item":"m5","count":2})");
}

TEST(JsonFields, AppliesAFormToEachElement) {
  const auto times = read<std::vector<WallTime>>(parse("[-1,9223372036855,2]").value(), as_millis);
  EXPECT_EQ(to_text(write(times, as_millis)), "[-1,2]");
}

}  // namespace
}  // namespace mainstay::json
