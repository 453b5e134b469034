#include "runtime/lab/torture/mes.hpp"

#include <gtest/gtest.h>

#include "runtime/sys/clock.hpp"

namespace mainstay::torture {
namespace {

TEST(MesTest, DoesNothingTwiceForOneKeyAndTellsOfASecondJob) {
  const auto mes = std::move(*Mes::start("127.0.0.1"));
  Timeline timeline{sys::monotonic_now()};
  Courier courier{{mes->endpoint()}, 0, timeline};
  const auto ask_for = [&courier](const std::string& key, const std::string& order) {
    return courier.ask({http::Method::post, "/jobs/" + key, R"({"order":")" + order + "\"}"});
  };
  EXPECT_EQ(ask_for("a", "O-1").status, 201);
  EXPECT_EQ(ask_for("a", "O-1").status, 201);
  EXPECT_EQ(ask_for("b", "O-2").status, 201);
  EXPECT_EQ(mes->jobs().orders, 2U);
  EXPECT_TRUE(mes->jobs().doubled.empty());
  EXPECT_EQ(courier.ask({http::Method::get, "/reports?after=1"}).body,
            R"([{"report":"R-2","version":1,"number":2,"order":"O-2"}])");
  ask_for("c", "O-1");
  EXPECT_EQ(mes->jobs().doubled, std::vector<std::string>{"O-1"});
}

}  // namespace
}  // namespace mainstay::torture
