// Pins what each built-in kind states for typical settings. The hub's behavior depends on these
// statements, so a change here changes what existing definitions do.
#include <gmock/gmock.h>

#include "actors/adapters/edi/edi_adapter.hpp"
#include "actors/adapters/file/file_adapter.hpp"
#include "actors/adapters/http/http_adapter.hpp"
#include "actors/adapters/mqtt/mqtt_adapter.hpp"
#include "actors/adapters/odbc/odbc_adapter.hpp"
#include "actors/adapters/postgres/postgres_adapter.hpp"

namespace mainstay::adapters {
namespace {

class StatedCapabilitiesTest : public testing::Test {
 protected:
  using Capabilities = integration::Capabilities;
  using Reading = integration::Reading;
  using Repetition = integration::Repetition;
  using Secrecy = integration::Secrecy;
  using Texts = std::vector<std::string>;

  static json::Value parsed(std::string_view text) { return json::parse(text).value(); }

  // Returns the names of the flags that are set.
  static std::string flags_of(const Capabilities& stated) {
    std::string names;
    const auto add = [&names](const char* name, bool is_set) {
      if (is_set) names.append(names.empty() ? "" : " ").append(name);
    };
    add("polls", stated.polls);
    add("receives_pushes", stated.receives_pushes);
    add("reads_types_apart", stated.reads_types_apart);
    add("backfills_by_id", stated.backfills_by_id);
    add("compares_content", stated.compares_content);
    add("rejects_whole", stated.rejects_whole);
    add("has_undecidable_lookups", stated.has_undecidable_lookups);
    add("returns_responses", stated.returns_responses);
    add("exchanges_files", stated.exchanges_files);
    add("is_trading_partner", stated.is_trading_partner);
    add("tests_access", stated.tests_access);
    return names;
  }

  // Returns the paths of the event settings. A declared one ends with "=".
  static Texts events_of(const Capabilities& stated, const integration::AdapterUse& use = {}) {
    Texts paths;
    for (const integration::EventSetting& setting : stated.event_settings(use))
      paths.push_back(setting.path + (setting.is_declared ? "=" : ""));
    return paths;
  }

  std::string written(const Capabilities& stated, const std::string& type) const {
    return json::to_text(stated.operation(type).written(document_));
  }

  const json::Value document_ = parsed(R"({"no":"A","note":"x","lines":[{"n":"2","unit":"kg"}]})");
};

TEST_F(StatedCapabilitiesTest, File) {
  const Capabilities stated = describe_file_adapter(parsed(R"({"directory":"d","arrival":"settled",
    "in":[{"type":"order","format":"csv"}],"observe":[{"kind":"stock"}],
    "out":[{"type":"pick","format":"csv","rows":"/lines","columns":["/no","n","lot"]},
           {"type":"label","format":"json","done_directory":"done"}]})"));
  EXPECT_EQ(flags_of(stated),
            "backfills_by_id compares_content rejects_whole exchanges_files tests_access");
  EXPECT_EQ(stated.directory, "d");
  EXPECT_EQ(stated.address_settings, (Texts{"url", "directory", "in_directory"}));
  EXPECT_TRUE(stated.message("order").lists_skipped);
  EXPECT_FALSE(stated.message("order").can_be_sampled);
  EXPECT_EQ(stated.message("order").missing_delivery_identity,
            R"(identity = "content_and_time" in [settings])");
  EXPECT_EQ(written(stated, "pick"), R"({"rows":[{"/no":"A","n":"2","lot":""}]})");
  EXPECT_EQ(stated.operation("pick").repetition, Repetition::adds);
  EXPECT_TRUE(stated.operation("pick").writes_nothing(parsed(R"({"lines":[]})")));
  EXPECT_FALSE(stated.operation("pick").writes_nothing(document_));
  EXPECT_TRUE(stated.operation("pick").vanishes_when_collected);
  EXPECT_FALSE(stated.operation("label").vanishes_when_collected);
  EXPECT_TRUE(stated.operation("label").is_whole());
  EXPECT_EQ(events_of(stated), Texts{"settings.in.final_line_break"});
  EXPECT_EQ(stated.message_tables->types, Texts{"order"});
  EXPECT_EQ(stated.operation_tables->types, (Texts{"pick", "label"}));
  EXPECT_TRUE(stated.observed_files.contains("stock"));
  integration::FoundFields found;
  stated.find_fields("pick", document_, found);
  EXPECT_EQ(found, (integration::FoundFields{
                       {"/lines", true}, {"/no", true}, {"n", true}, {"lot", false}}));
}

TEST_F(StatedCapabilitiesTest, AFileTrialReadsOnlyItsOwnDirectory) {
  const json::Value settings = parsed(R"({"url":"sftp://erp/x","archive_directory":"/a",
    "in":[{"type":"a","pattern":"a*"},{"type":"b","pattern":"b*"}],"observe":[{"directory":"/o"}]})");
  const integration::FileTrial trial{.directory = "/t", .ignores_name = true, .types = {"b"}};
  EXPECT_EQ(json::canonical_text(describe_file_adapter(settings).trial_settings(settings, trial)),
            json::canonical_text(parsed(R"({"directory":"/t","arrival":"rename",
    "in":[{"type":"b","pattern":"*"}],"observe":[{"directory":"in"}]})")));
}

TEST_F(StatedCapabilitiesTest, Edi) {
  const Capabilities stated = describe_edi_adapter(parsed(R"({"done_directory":"done",
    "guides":["850.txt"],"envelope":{"partner_id":["A","B"]},"out":[{"type":"notice"}]})"));
  EXPECT_EQ(flags_of(stated),
            "compares_content rejects_whole exchanges_files is_trading_partner tests_access");
  EXPECT_EQ(stated.named_files, Texts{"850.txt"});
  EXPECT_EQ(stated.new_settings, Texts{"a list in partner_id"});
  EXPECT_EQ(stated.message("850").missing_delivery_identity, "");
  EXPECT_TRUE(stated.operation("notice").is_whole());
  EXPECT_FALSE(stated.operation("notice").vanishes_when_collected);
  EXPECT_FALSE(stated.message_tables.has_value());
}

TEST_F(StatedCapabilitiesTest, Odbc) {
  const Capabilities stated = describe_odbc_adapter(parsed(R"({"marker_name":"first",
    "poll":[{"type":"order","lines":[{}]},{"type":"bin","status_column":"s","lines":[{}]},
            {"type":"move","status_column":"s","done":"Y"}],
    "write":[{"type":"order","columns":{"k":"$key","NO":"/no"},"replace":"NO",
              "lines":[{"each":"/lines","columns":{"N":"n"}}]},
             {"type":"call","procedure":"book","parameters":["/no"]},
             {"type":"row","statement":"insert into t values -- update","parameters":["/no"]},
             {"type":"all","columns":{"d":"$document"},"replace":"d"}]})"));
  EXPECT_EQ(flags_of(stated),
            "polls reads_types_apart backfills_by_id compares_content rejects_whole tests_access");
  EXPECT_EQ(stated.marker_name, "first");
  EXPECT_EQ(stated.address_settings, Texts{"connection"});
  EXPECT_EQ(stated.secrets->at("connection"), Secrecy::connection);
  EXPECT_EQ(stated.poll_settings.items().size(), 3U);
  EXPECT_EQ(stated.message("order").reading, Reading::lists);
  EXPECT_EQ(stated.message("move").reading, Reading::marks);
  EXPECT_EQ(stated.message("other").reading, Reading::unstated);
  EXPECT_FALSE(stated.only_polls());
  EXPECT_TRUE(stated.message("order").can_miss_lines);
  EXPECT_TRUE(stated.message("order").can_be_sampled);
  EXPECT_FALSE(stated.message("bin").can_miss_lines);
  EXPECT_TRUE(stated.message("bin").selects_by_status);
  EXPECT_EQ(written(stated, "order"), R"({"NO":"A","$lines":[[{"N":"2"}]]})");
  EXPECT_TRUE(stated.operation("order").replaces_lines);
  EXPECT_EQ(stated.operation("order").repetition, Repetition::replaces);
  EXPECT_EQ(written(stated, "call"), R"({"1":"A"})");
  EXPECT_EQ(stated.operation("call").repetition, Repetition::unknown);
  EXPECT_EQ(stated.operation("row").repetition, Repetition::adds);
  EXPECT_TRUE(stated.operation("all").is_whole());
  EXPECT_EQ(stated.operation("all").repetition, Repetition::unknown);
  ASSERT_EQ(stated.unchecked_parts.size(), 2U);
  EXPECT_EQ(stated.unchecked_parts[0].type + " " + stated.unchecked_parts[0].name,
            "call procedure");
  EXPECT_EQ(events_of(stated), Texts{});
  EXPECT_EQ(events_of(stated, {.has_exports = true}), Texts{"settings.zone"});
}

TEST_F(StatedCapabilitiesTest, Postgres) {
  const Capabilities stated = describe_postgres_adapter(parsed(R"({"outbox":[{"type":"shipment"}],
    "inbox":[{"type":"order","columns":{"c":"/no"}},
             {"type":"item","document":"","columns":{"c":"/no"}}]})"));
  EXPECT_EQ(flags_of(stated), "compares_content rejects_whole tests_access");
  EXPECT_EQ(stated.message("shipment").reading, Reading::keeps);
  EXPECT_TRUE(stated.message("shipment").lists_skipped);
  EXPECT_TRUE(stated.message("shipment").can_be_sampled);
  EXPECT_FALSE(stated.message("other").can_be_sampled);
  EXPECT_TRUE(stated.operation("order").is_whole());
  EXPECT_EQ(written(stated, "item"), R"({"c":"A"})");
  EXPECT_EQ(stated.operation("item").repetition, Repetition::adds);
  EXPECT_EQ(events_of(stated), Texts{"settings.zone"});

  const Capabilities deleting =
      describe_postgres_adapter(parsed(R"({"consumed":"delete","zone":"UTC"})"));
  EXPECT_EQ(deleting.message("shipment").reading, Reading::consumes);
  EXPECT_EQ(events_of(deleting), Texts{"settings.zone="});
}

TEST_F(StatedCapabilitiesTest, Http) {
  const Capabilities stated = describe_http_adapter(parsed(R"({"webhook":{"type":"order"},
    "poll":[{"type":"order"},{"type":"item"},{"type":"rate","id":""}],
    "out":[{"type":"put","method":"PUT","path":"/o/{/no}","body":{"t":"{/note}"},"lookup":"/o/{/no}"},
           {"type":"post","path":"/o","lookup":"/o/{key}"}]})"));
  EXPECT_EQ(
      flags_of(stated),
      "polls receives_pushes rejects_whole has_undecidable_lookups returns_responses tests_access");
  EXPECT_TRUE(stated.only_polls());
  EXPECT_EQ(stated.message("item").reading, Reading::lists);
  EXPECT_EQ(stated.message("other").reading, Reading::consumes);
  EXPECT_TRUE(stated.message("order").is_also_pushed);
  EXPECT_TRUE(stated.message("order").missing_event_identity.has_value());
  EXPECT_EQ(stated.message("other").missing_delivery_identity,
            "'delivery_header' in [settings.webhook]");
  EXPECT_EQ(stated.message("item").missing_delivery_identity, "");
  EXPECT_EQ(stated.message("rate").missing_delivery_identity, "'id' in [[settings.poll]]");
  EXPECT_EQ(written(stated, "put"), R"({"/no":"A","/note":"x"})");
  EXPECT_EQ(stated.operation("put").repetition, Repetition::replaces);
  EXPECT_EQ(stated.operation("put").lookup_fields.value(), Texts{"/no"});
  EXPECT_TRUE(stated.operation("post").is_whole());
  EXPECT_FALSE(stated.operation("post").lookup_fields.has_value());
  EXPECT_EQ(stated.secrets->at("body"), Secrecy::whole);
  EXPECT_EQ(stated.secrets->at("lookup"), Secrecy::url);
  EXPECT_EQ(stated.secrets->at("token"), Secrecy::none);
  EXPECT_EQ(events_of(stated), Texts{});
  EXPECT_EQ(events_of(stated, {.keeps_results = true}).at(0), "settings.out.receipt");
}

TEST_F(StatedCapabilitiesTest, Mqtt) {
  const Capabilities stated = describe_mqtt_adapter(parsed(R"({"username":"hub",
    "counters":[{"type":"count","kind":"running"}],
    "dispatch":[{"type":"job","topic":"jobs/{/line}"},{"type":"set","topic":"c","form":"command"}]})"));
  EXPECT_EQ(flags_of(stated), "tests_access");
  EXPECT_EQ(stated.address_settings, (Texts{"host", "port"}));
  EXPECT_EQ(stated.secrets->at("username"), Secrecy::whole);
  EXPECT_EQ(stated.message("report").reading, Reading::streams);
  EXPECT_FALSE(stated.message("report").is_session_total);
  EXPECT_TRUE(stated.message("count").is_session_total);
  EXPECT_EQ(stated.operation("job").address_fields, Texts{"/line"});
  EXPECT_TRUE(stated.operation("job").is_whole());
  EXPECT_EQ(written(stated, "set"), R"({"no":"A","note":"x"})");
  EXPECT_EQ(events_of(stated), Texts{"settings.counters.falls"});
  EXPECT_THAT(stated.notes, testing::ElementsAre(testing::HasSubstr("requires TLS")));
}

TEST_F(StatedCapabilitiesTest, InvalidSettingsAreLeftToTheFactory) {
  for (const char* text : {"null", "7", R"({"poll":1,"out":[1,{"type":2}],"write":[[]],"inbox":"x",
         "webhook":3,"dispatch":[null],"counters":{},"guides":4,"envelope":5,"in":[true]})"})
    for (const auto describe :
         {describe_edi_adapter, describe_file_adapter, describe_http_adapter, describe_mqtt_adapter,
          describe_odbc_adapter, describe_postgres_adapter})
      EXPECT_TRUE(describe(parsed(text)).secrets.has_value()) << text;
}

}  // namespace
}  // namespace mainstay::adapters
