// A test fixture whose in-memory cluster has the canonical collections and stores the author of
// each write.
#pragma once

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "runtime/base/json.hpp"
#include "runtime/integration/canonical/collections.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/rows.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {

struct AuthoredLab : HubLabTest {
  AuthoredLab() {
    for (const auto& one : canonical_collections()) cluster.declare(one.name, one.declaration);
  }

  static json::Value parsed(const std::string& text) { return json::parse(text).value(); }
  void put(const std::string& collection, const std::string& key, const std::string& value,
           record::AuthorKind kind = record::AuthorKind::adapter) {
    record::Command command = record::single(record::put_action(collection, key, parsed(value)));
    command.author = record::encode_author({kind, "somebody"});
    const auto outcome = cluster.run(std::move(command));
    EXPECT_FALSE(outcome.refused) << outcome.detail;
  }
};

}  // namespace mainstay::integration
