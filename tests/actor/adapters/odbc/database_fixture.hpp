// A test fixture with an odbc adapter that is connected to an embedded database.
#pragma once

#include <memory>
#include <sstream>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/adapters/odbc/odbc_adapter.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"
#include "tests/actor/adapters/odbc/embedded_database.hpp"

namespace mainstay::adapters::odbc {

using integration::Verdict;
using testing::HasSubstr;

template <class T>
std::string error_in(const Result<T>& result) {
  return result ? "no error" : result.error().message;
}

inline auto every_product() {
  return testing::Values("PostgreSQL", "MariaDB", "Microsoft SQL Server", "Oracle");
}

class DatabaseTest : public FolderTest {
 protected:
  // Replaces the adapter with one that has these settings, in TOML.
  void start(const std::string& settings) {
    std::ostringstream text;
    text << toml::json_formatter{toml::parse("connection = 'DSN=wms'\n" + settings)};
    adapter_ =
        make_odbc_adapter({"wms", json_of(text.str()), Millis{60'000}, root_.string()}).value();
  }
  void fail_steps(const std::string& beginning, const DriverFailure& failure) {
    database_.on_step = [beginning, failure](const std::string& step) {
      return step.starts_with(beginning) ? failure : DriverFailure{};
    };
  }
  // Runs `work` while every database step after the first `steps` fails. Returns whether any step
  // failed.
  template <class Work>
  bool loses_link_after(int steps, Work work) {
    database_.on_step = [&steps](const std::string&) {
      return --steps < 0 ? DriverFailure{"HY000", 0, "the link is down"} : DriverFailure{};
    };
    work();
    database_.on_step = nullptr;
    return steps < 0;
  }

  EmbeddedDatabase database_{(root_ / "database").string()};
  std::unique_ptr<integration::Adapter> adapter_;
};

template <class Fixture>
class OnEveryProduct : public Fixture, public testing::WithParamInterface<const char*> {
 protected:
  OnEveryProduct() { this->database_.product = GetParam(); }
};

}  // namespace mainstay::adapters::odbc
