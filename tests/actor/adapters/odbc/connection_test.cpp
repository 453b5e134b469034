// How the odbc adapter logs in and classifies failures.
#include "tests/actor/adapters/odbc/database_fixture.hpp"

namespace mainstay::adapters::odbc {
namespace {

using OdbcLogin = DatabaseTest;

TEST_F(OdbcLogin, ReadsThePasswordAsAnEditorSavesIt) {
  start("password_file = 'password'");
  EXPECT_THAT(error_in(adapter_->probe()), HasSubstr("'password_file'"));
  write("password", "\xEF\xBB\xBFx;UID=y}z\r\n");
  EXPECT_TRUE(adapter_->probe());
  EXPECT_EQ(database_.last_login, "DSN=wms;PWD={x;UID=y}}z}");
}

TEST_F(OdbcLogin, AnUnknownProductNeedsADialect) {
  database_.product = "Other";
  start("");
  EXPECT_THAT(error_in(adapter_->probe()), HasSubstr("product 'Other'"));
  start("dialect = 'postgresql'");
  EXPECT_TRUE(adapter_->probe());
}

TEST_F(OdbcLogin, RejectsAConnectionThatReplacesCharacters) {
  database_.product = "MariaDB";
  database_.rewrites["^select \\?$"] = "select '中?'";
  start("");
  EXPECT_THAT(error_in(adapter_->probe()), HasSubstr("CHARSET=utf8mb4"));
}

TEST_F(OdbcLogin, GivesOracleItsPasswordWithoutBraces) {
  start("password_file = 'password'\ndialect = 'oracle'");
  write("password", "a;b");
  EXPECT_THAT(error_in(adapter_->probe()), HasSubstr("semicolon"));
  write("password", "Winter+2027");
  database_.product = "Oracle";
  EXPECT_TRUE(adapter_->probe());
  EXPECT_EQ(database_.last_login, "DSN=wms;PWD=Winter+2027");
}

TEST_F(OdbcLogin, NoWorkerTriesARejectedPasswordAgain) {
  write("password", "outdated");
  int logins = 0;
  database_.on_step = [&logins](const std::string&) {
    ++logins;
    return DriverFailure{"28000", 1017, "denied"};
  };
  for (int worker = 0; worker < 3; ++worker) {
    start("password_file = 'password'");
    EXPECT_THAT(error_in(adapter_->probe()), HasSubstr("denied"));
  }
  EXPECT_EQ(logins, 1);
}

TEST_F(OdbcLogin, TellsAWrongPasswordFromATimeoutAndRecovers) {
  write("password", "wrong");
  start("password_file = 'password'");
  const auto code = [this] {
    const auto probed = adapter_->probe();
    return probed ? Errc::internal : probed.error().code;
  };
  fail_steps("connect", {"28000", 0, "denied"});
  EXPECT_EQ(code(), Errc::unauthorized);
  write("password", "right");
  fail_steps("select 1", {"HYT00", 0, "too slow"});
  EXPECT_EQ(code(), Errc::deadline_exceeded);
  database_.on_step = nullptr;
  EXPECT_TRUE(adapter_->probe());
}

}  // namespace
}  // namespace mainstay::adapters::odbc
