#include "actors/adapters/postgres/connection.hpp"

#include <gtest/gtest.h>

#include "actors/adapters/postgres/hosts.hpp"
#include "tests/actor/adapters/postgres/fake_postgres.hpp"

namespace mainstay::adapters::postgres {
namespace {

FakePostgres::Rows one_row(const std::string&) {
  return {{"1"}};
}

ConnectionOptions options(const std::string& hosts, const std::string& ports,
                          Millis connect_timeout) {
  return {"host=" + hosts + " port=" + ports +
              " dbname=wms user=hub sslmode=disable "
              "gssencmode=disable",
          "test", "", connect_timeout, Millis{10'000}};
}

TEST(Connection, GoesOnToTheNextHostWhenOneIsSilent) {
  const Listener silent;
  const Listener silent_too;
  FakePostgres server{one_row};
  // The third host must respond within the connect timeout, even on a busy machine.
  Connection connection{options("127.0.0.1,127.0.0.1,127.0.0.1",
                                silent.port() + "," + silent_too.port() + "," + server.port(),
                                Millis{1000})};
  const Answer answer = connection.run("select 1");
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(answer->rows.at(0).at(0), "1");
}

TEST(Connection, SaysThatNobodyAnswersWhenAllAreSilent) {
  const Listener silent;
  Connection connection{options("127.0.0.1", silent.port(), Millis{50})};
  const Answer answer = connection.run("select 1");
  ASSERT_FALSE(answer);
  EXPECT_TRUE(answer.error().timed_out);
}

TEST(Hosts, AreLeftOutWithTheirAddressAndPort) {
  Hosts hosts{"a,b,c", "10.0.0.1,,10.0.0.3", "1,2,3"};
  EXPECT_TRUE(hosts.leave_out("b", "2"));
  EXPECT_EQ(hosts.names(), "a,c");
  EXPECT_EQ(hosts.addresses(), "10.0.0.1,10.0.0.3");
  EXPECT_EQ(hosts.ports(), "1,3");
  EXPECT_FALSE(hosts.leave_out("b", "2")) << "nobody knows it";
  Hosts one_port{"", "10.0.0.1,10.0.0.2", "5432"};
  EXPECT_TRUE(one_port.leave_out("10.0.0.1", "5432"));
  EXPECT_EQ(one_port.ports(), "5432");
  EXPECT_FALSE(one_port.leave_out("10.0.0.2", "5432")) << "it was the last one";
}

}  // namespace
}  // namespace mainstay::adapters::postgres
