#include "actors/adapter_host/guarded_adapter.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapter_host {
namespace {

// An adapter that throws exceptions. For example, it assumes that every document has a customer
// that is a string.
class Trusting final : public integration::ExtendedAdapter {
 public:
  Result<bool> has_key(const integration::Effect&) override { return true; }
  integration::AdapterTraits traits() const override { return {true, true}; }
  Result<integration::Page> fetch(const std::string&, std::size_t) override { throw 1; }
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override {
    return std::vector{json::Value::string(json::parse(message.body)->find("customer")->text())};
  }
  integration::EffectResult apply(const integration::Effect& effect) override {
    return integration::EffectResult::done(json::Value::string(effect.document.text()));
  }
};

TEST(GuardedAdapterTest, ASearchByKeyReachesTheAdapter) {
  EXPECT_TRUE(guarded(std::make_unique<Trusting>())->has_key({}).value_or(false));
}

TEST(GuardedAdapterTest, BadDataBecomesAnErrorThatParksTheItem) {
  const auto adapter = guarded(std::make_unique<Trusting>());
  integration::RawMessage message;
  message.body = R"({"customer": null})";
  EXPECT_EQ(adapter->decode(message).error(),
            (Error{Errc::invalid_argument,
                   "the adapter threw an exception in decode(): expected a string or a number, but "
                   "the JSON value has the type null"}));
  message.body = R"({"customer": "Acme"})";
  EXPECT_EQ(adapter->decode(message)->at(0).text(), "Acme");
  EXPECT_EQ(adapter->apply({}).verdict, integration::Verdict::unparsable);
  EXPECT_THAT(adapter->fetch("", 1).error().message, ::testing::HasSubstr("unknown type"));
}

}  // namespace
}  // namespace mainstay::adapter_host
