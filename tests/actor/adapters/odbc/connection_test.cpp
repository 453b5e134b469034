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

TEST_F(OdbcLogin, TellsAWrongPasswordFromATimeoutAndRecovers) {
  start("");
  const auto code = [this] {
    const auto probed = adapter_->probe();
    return probed ? Errc::internal : probed.error().code;
  };
  fail_steps("connect", {"28000", 0, "denied"});
  EXPECT_EQ(code(), Errc::unauthorized);
  fail_steps("select 1", {"HYT00", 0, "too slow"});
  EXPECT_EQ(code(), Errc::deadline_exceeded);
  database_.on_step = nullptr;
  EXPECT_TRUE(adapter_->probe());
}

}  // namespace
}  // namespace mainstay::adapters::odbc
