// Test helpers that parse a mapping or a single rule from text, and apply it to a document.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration::mapping_lab {

inline const MapContext context{"erp", "sale.sale,17", "3", "2026-11-22T22:47:05Z"};

inline std::shared_ptr<const Mapping> mapping(std::string_view text) {
  const auto value = json::parse(text);
  EXPECT_TRUE(value) << value.error().message;
  auto parsed = Mapping::parse(*value);
  EXPECT_TRUE(parsed) << parsed.error().message;
  return *parsed;
}

// Returns the error message for an invalid mapping, or "accepted".
inline std::string refusal(std::string_view text) {
  const auto value = json::parse(text);
  EXPECT_TRUE(value) << value.error().message;
  const auto parsed = Mapping::parse(*value);
  return parsed ? "accepted" : parsed.error().message;
}

inline Result<Mapped> run(const Mapping& mapping, std::string_view document) {
  return mapping.apply(json::parse(document).value(), context);
}

// Applies one rule to a document. Returns the result as JSON, "nothing" if the rule produces no
// value, or the error message.
inline std::string made(const std::string& rule, std::string_view document,
                        const std::string& more = "") {
  const auto made = run(*mapping(R"({"mapping":"m","version":1,"records":[{"collection":"c",
      "key":{"$const":"k"},"value":{"v":)" +
                                 rule + "}}]" + more + "}"),
                        document);
  if (!made) return made.error().message;
  const json::Value* value = made->records.at(0).value.find("v");
  return value == nullptr ? "nothing" : json::to_text(*value);
}

// Returns "accepted" if a mapping with this rule is valid, and otherwise the error message.
inline std::string bad_rule(const std::string& rule) {
  return refusal(R"({"mapping":"m","version":1,"records":[{"collection":"c","key":"k","value":)" +
                 rule + "}]}");
}

}  // namespace mainstay::integration::mapping_lab
