#include "actors/backup/settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mainstay::services {
namespace {

using ::testing::HasSubstr;

json::Value minimal_settings() {
  const std::string recipient = backup::SecretKey::generate().recipient().text();
  return json::parse(R"({"repository":"/mnt/backups","recipients":[")" + recipient + "\"]}")
      .value();
}

// Adds or replaces one setting in a valid definition. Returns the configuration error, or an empty
// string.
std::string mistake(const std::string& name = "", const std::string& value = "") {
  json::Value settings = minimal_settings();
  if (!name.empty()) settings.set(name, json::parse(value).value());
  const auto read = BackupSettings::parse(settings);
  return read ? "" : read.error().message;
}

TEST(BackupSettingsTest, TwoAreEnough) {
  EXPECT_EQ(mistake(), "");
}

TEST(BackupSettingsTest, WhatIsWrongIsNamed) {
  EXPECT_THAT(mistake("repository", R"("ftp://host/dir")"), HasSubstr("settings.repository: "));
  EXPECT_THAT(mistake("repository", R"("sftp://user@host/dir")"), HasSubstr("known_hosts"));
  EXPECT_THAT(mistake("recipients", "[]"), HasSubstr("mainstay backup keygen"));
  EXPECT_THAT(mistake("recipients", R"(["age1…"])"), HasSubstr("settings.recipients: "));
  EXPECT_THAT(mistake("full", R"("sometimes")"),
              HasSubstr("settings.full: 'sometimes' is not a valid schedule"));
  EXPECT_THAT(mistake("increment", R"("25:00")"), HasSubstr("settings.increment: "));
  EXPECT_THAT(mistake("time_zone", R"("Berlin")"), HasSubstr("settings.time_zone: "));
  EXPECT_THAT(mistake("log_every", R"("1ms")"), HasSubstr("settings.log_every: "));
  for (const char* keep : {R"("")", R"("35")", R"("0d")", R"("-1d")", R"("12h")", "35"})
    EXPECT_THAT(mistake("keep", keep), HasSubstr("settings.keep")) << keep;
  EXPECT_THAT(mistake("interval", R"("1s")"), HasSubstr("unknown field"));
}

TEST(BackupSettingsTest, DifferentialAndIncrementSetTheSameSchedule) {
  const auto first_run = [](const std::string& name) {
    json::Value settings = minimal_settings();
    if (!name.empty()) settings.set(name, json::Value::string("05:00"));
    return BackupSettings::parse(settings).value().increment.next(WallTime{});
  };
  EXPECT_EQ(first_run(""), WallTime{} + std::chrono::hours{2});
  EXPECT_EQ(first_run("differential"), WallTime{} + std::chrono::hours{5});
  EXPECT_EQ(first_run("increment"), WallTime{} + std::chrono::hours{5});
  EXPECT_THAT(mistake("differential", R"("25:00")"), HasSubstr("settings.differential: "));
}

TEST(BackupSettingsTest, DifferentialAndIncrementTogetherAreAnError) {
  json::Value settings = minimal_settings();
  settings.set("differential", json::Value::string("05:00"));
  settings.set("increment", json::Value::string("05:00"));
  const auto read = BackupSettings::parse(settings);
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().message,
            "settings.differential: 'differential' and 'increment' are two names for the same "
            "setting. Remove 'increment'");
}

}  // namespace
}  // namespace mainstay::services
