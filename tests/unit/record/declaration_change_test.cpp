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
