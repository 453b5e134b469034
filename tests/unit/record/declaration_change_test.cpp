#include "runtime/record/declaration_change.hpp"

#include <gmock/gmock.h>

#include "tests/unit/record/commands.hpp"

namespace mainstay::record {
namespace {

Result<Declaration> after_patch(const std::string& declared, const std::string& patch) {
  Record stored;
  stored.value = Bytes{to_json(parse_declaration(declared).value())};
  return changed_declaration(stored, declaration_patch(json::parse(patch).value()));
}

TEST(DeclarationChange, IndexesArePatchedByNameOrReplacedAsAList) {
  using Indexes = std::vector<IndexDeclaration>;
  const std::string two =
      R"({"indexes":[{"name":"a","pointer":"/a"},{"name":"b","pointer":"/b"}]})";
  EXPECT_EQ(after_patch(two, R"({"indexes":{"c":"/c","a":null}})").value().indexes,
            (Indexes{{"b", "/b"}, {"c", "/c"}}));
  EXPECT_EQ(after_patch(two, R"({"indexes":{"a":"/x"}})").value().indexes,
            (Indexes{{"a", "/x"}, {"b", "/b"}}));
  EXPECT_EQ(after_patch(two, R"({"indexes":[]})").value().indexes, Indexes{});
}

TEST(DeclarationChange, NullRestoresADefault) {
  const auto result = after_patch(R"({"conflict":"keep_both","retention":{"history_hours":99}})",
                                  R"({"retention":null})");
  EXPECT_EQ(result.value().history_ms, 0U);
  EXPECT_EQ(result.value().conflict, ConflictRule::keep_both);
}

TEST(DeclarationChange, TheResultMustBeAValidDeclaration) {
  for (const char* patch : {"null", "[]", "1", R"({"other":1})", R"({"indexes":{"A":"/a"}})",
                            R"({"indexes":{"a":{}}})", R"({"ledger":{"never_below":"0"}})"})
    EXPECT_EQ(after_patch("{}", patch).error().code, Errc::invalid_argument) << patch;
  const std::string half(limits::declaration_bytes_max / 2, 'x');
  EXPECT_EQ(after_patch(R"({"kind":"ledger","ledger":{"dimensions":["a"],"except":[{"a":")" + half +
                            R"("}]}})",
                        R"({"schema":{"title":")" + half + R"("}})")
                .error()
                .code,
            Errc::too_large);
}

// A ledger in which every setting differs from its default.
constexpr const char* full_ledger =
    R"({"kind":"ledger","description":"d","schema":{"required":["a"]},)"
    R"("indexes":[{"name":"a","pointer":"/a"},{"name":"b","pointer":"/b"}],)"
    R"("limits":{"value_bytes":900,"records":9},"retention":{"history_hours":99},)"
    R"("conflict":"home_region","ledger":{"dimensions":["bin"],"scale":2,"never_below":"0",)"
    R"("except":[{"bin":"S"}]}})";

// Applies declarations of one collection in a cluster version, and returns the stored result.
json::Value after_declarations(ClusterVersion version, const std::vector<std::string>& values,
                               const std::string& name = "stock") {
  MemoryState state;
  Declarations declarations;
  std::uint64_t index = 0;
  for (const std::string& value : values) {
    const Command command = declaration("declare-" + std::to_string(++index), name, value);
    EXPECT_TRUE(validate(command)) << value;
    const LogBatch batch{1, {{NodeId{1}, BootId{2}, 3, {command}, std::uint16_t(version)}}};
    const Outcome outcome =
        apply(state, declarations, index, 1, batch, {.window_ms = retention, .version = version})[0]
            .outcomes[0];
    EXPECT_FALSE(outcome.refused) << outcome.detail;
  }
  return json::parse(state.find_record(system_collection::collections, name)->value.view()).value();
}

TEST(DeclarationChange, ADeclarationKeepsEverySettingThatItOmits) {
  for (const char* again : {"{}", R"({"kind":"ledger","ledger":{"dimensions":["bin"]}})",
                            R"({"indexes":[],"limits":{},"retention":{}})",
                            R"({"indexes":[{"name":"b","pointer":"/b"}],"limits":{"records":9}})"})
    EXPECT_EQ(after_declarations(6, {full_ledger, again}), after_declarations(6, {full_ledger}))
        << again;
}

TEST(DeclarationChange, NullRemovesEachSettingOfADeclaration) {
  const std::string plain = R"({"kind":"ledger","ledger":{"dimensions":["bin"]}})";
  EXPECT_EQ(after_declarations(
                6, {full_ledger,
                    R"({"kind":"ledger","description":null,"schema":null,"indexes":null,)"
                    R"("limits":null,"retention":{"history_hours":null},"conflict":null,"ledger":)"
                    R"({"dimensions":["bin"],"scale":null,"never_below":null,"except":null}})"}),
            after_declarations(6, {plain}));
  const json::Value changed = after_declarations(
      6, {full_ledger, R"({"indexes":[{"name":"a","pointer":null},{"name":"c","pointer":"/c"}]})"});
  EXPECT_EQ(json::to_text(*changed.find("indexes")),
            R"([{"name":"b","pointer":"/b"},{"name":"c","pointer":"/c"}])");
}

TEST(DeclarationChange, ASchemaIsReplacedAsAWhole) {
  const json::Value changed = after_declarations(6, {full_ledger, R"({"schema":{"const":null}})"});
  EXPECT_EQ(json::to_text(*changed.find("schema")), R"({"const":null})");
}

TEST(DeclarationChange, AnEmptyLedgerCanBecomeACollectionOfDocuments) {
  EXPECT_EQ(after_declarations(6, {full_ledger, R"({"kind":"document"})"}).find("ledger"), nullptr);
}

TEST(DeclarationChange, ADeclarationMustBeValidByItself) {
  Record stored;
  stored.value = Bytes{to_json(parse_declaration(full_ledger).value())};
  for (const char* value :
       {"null", "[]", R"({"kind":"ledger"})", R"({"ledger":{"never_below":"1"}})",
        R"({"indexes":{"a":"/a"}})", R"({"indexes":[{"name":"a"}]})", R"({"indexes":[1]})",
        R"({"indexes":[{"name":"a","pointer":"/a"},{"name":"a","pointer":"/b"}]})"})
    EXPECT_EQ(changed_declaration(stored, value).error().code, Errc::invalid_argument) << value;
}

TEST(DeclarationChange, OnlyANewCollectionOfUsersGetsTheRuleKeepBoth) {
  EXPECT_EQ(text_of(after_declarations(6, {"{}"}), "conflict"), "keep_both");
  EXPECT_EQ(
      text_of(after_declarations(6, {R"({"conflict":"last_writer_wins"})", "{}"}), "conflict"),
      "last_writer_wins");
  EXPECT_EQ(after_declarations(6, {R"({"description":"d"})", "{}"}, "hub-inbox"),
            after_declarations(5, {"{}"}, "hub-inbox"));
}

TEST(DeclarationChange, VersionsFourAndFiveKeepTheirRules) {
  for (const ClusterVersion version : {4U, 5U}) {
    EXPECT_EQ(json::to_text(after_declarations(version, {"{}"})), to_json(Declaration{}));
    EXPECT_EQ(after_declarations(version, {full_ledger, "{}"}),
              after_declarations(
                  version, {R"({"conflict":"home_region","retention":{"history_hours":99}})"}));
    const json::Value reset =
        after_declarations(version, {full_ledger, R"({"patch":{"conflict":null}})"});
    EXPECT_EQ(text_of(reset, "conflict"), "last_writer_wins");
  }
}

TEST(DeclarationChange, EarlierClusterVersionsOnlyReplace) {
  Replica replica;
  replica.declare("orders", R"({"conflict":"keep_both"})");
  EXPECT_EQ(replica.one(1, declaration("patch", "orders", declaration_patch(json::Value::object())))
                .refused,
            Errc::invalid_argument);
  replica.one(1, declaration("again", "orders"));
  EXPECT_EQ(replica.value(system_collection::collections, "orders"), to_json(Declaration{}));
}

}  // namespace
}  // namespace mainstay::record
