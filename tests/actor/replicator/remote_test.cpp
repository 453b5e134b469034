#include "actors/replicator/remote.hpp"

#include <gmock/gmock.h>

namespace mainstay::services {
namespace {

std::string error_in_region_settings(std::string_view text) {
  const auto settings = parse_region_settings(json::parse(text).value());
  return settings ? "" : settings.error().message;
}

TEST(RegionSettings, AnErrorNamesTheSetting) {
  using ::testing::StartsWith;
  EXPECT_THAT(error_in_region_settings("{}"), StartsWith("settings.endpoints: is required"));
  EXPECT_THAT(error_in_region_settings(R"({"endpoints":["south"]})"),
              StartsWith("settings.endpoints:"));
  EXPECT_THAT(error_in_region_settings(R"({"endpoints":["a:1"],"token":"x"})"),
              StartsWith("settings.token: unknown field"));
  EXPECT_THAT(error_in_region_settings(R"({"endpoints":["a:1"],"tls":false,"ca":"ca.pem"})"),
              StartsWith("settings.ca:"));
  EXPECT_THAT(error_in_region_settings(R"({"endpoints":["a:1"],"arbiter":{"endpoints":["a:1"]}})"),
              StartsWith("settings.arbiter.endpoints: the arbiter must be at a third site"));
}

TEST(RegionSettings, TheLinkIsEncryptedByDefault) {
  const auto settings = parse_region_settings(
      json::parse(R"({"endpoints":["a:1"],"arbiter":{"endpoints":["b:1"]}})").value());
  EXPECT_TRUE(settings.value().peer.tls && settings->arbiter.value().tls);
  EXPECT_EQ(settings->arbiter_collection, "region-arbiter");
}

TEST(Remote, NothingIsSentWithoutTheTokenOrTheCa) {
  const auto cause_with = [](RemoteSettings settings) {
    settings.endpoints = {{"127.0.0.1", 0}};
    std::optional<region::Fault> fault;
    Remote{settings}.send(0, {}, Millis{1},
                          [&fault](RemoteResult result) { fault = std::move(result.fault); });
    return fault.value().cause;
  };
  EXPECT_EQ(cause_with({"settings", {}, false, "", "/nonexistent/link.token"}),
            region::Cause::token_unreadable);
  EXPECT_EQ(cause_with({"settings", {}, true, "/nonexistent/ca.pem", ""}),
            region::Cause::certificate_rejected);
}

}  // namespace
}  // namespace mainstay::services
