#include "runtime/net/http/buffer_budget.hpp"

#include <list>

#include "tests/unit/net/http/server_fixture.hpp"

namespace mainstay::http {
namespace {

using limits::kib;
using limits::mib;
using ::testing::HasSubstr;
using ::testing::StartsWith;

TEST(BufferBudget, LargeBuffersLeaveRoomForSmallerOnes) {
  BufferBudget budget{64 * mib};
  std::list<BufferLease> leases;
  while (leases.emplace_back(budget).try_hold(4 * mib)) ASSERT_LE(budget.used(), 64 * mib);
  EXPECT_EQ(budget.used(), 36 * mib);
  EXPECT_TRUE(leases.back().try_hold(mib));
  leases.clear();
  EXPECT_EQ(budget.used(), 0);
}

TEST(BufferBudget, AnEmptyBudgetTakesAnyBufferAndAFullOneTakesSmallBuffers) {
  BufferBudget budget{mib};
  BufferLease large{budget}, small{budget};
  EXPECT_TRUE(large.try_hold(20 * mib));
  EXPECT_TRUE(small.try_hold(16 * kib));
  EXPECT_FALSE(small.try_hold(17 * kib));
  EXPECT_EQ(budget.used(), 20 * mib);
}

// Produces the same piece of 1 MiB endlessly.
class RepeatingSource final : public BodySource {
 public:
  void next(std::function<void(Bytes)> give) override { give(Bytes{std::string(mib, 's')}); }
};

class BufferedServerTest : public ServerTest {
 protected:
  void SetUp() override {
    options_.receiving_bytes_max = 2 * mib;
    options_.sending_bytes_max = 2 * mib;
    start();
  }

  // Sends the request, and responds to it with a body of this size.
  void respond(Socket& client, const std::string& method, std::size_t bytes) {
    client.send(method + " /later HTTP/1.1\r\nHost: a\r\n\r\n");
    ASSERT_TRUE(eventually([this] { return held() == 1; }));
    take_held().answer(json_response(200, std::string(bytes, '1')));
  }

  // The client reads only the start of a response that is larger than the kernel's buffers. Once
  // that has arrived, the server has set its deadline, so a test can advance the clock past it.
  void stall(Socket& client) {
    respond(client, "GET", 32 * mib);
    ASSERT_THAT(client.hear("\r\n\r\n"), StartsWith("HTTP/1.1 200"));
    ASSERT_TRUE(buffered(32 * mib));
  }

  bool buffered(std::size_t bytes) {
    return eventually([this, bytes] { return server_->counts().buffered_bytes == bytes; });
  }
};

TEST_F(BufferedServerTest, ALargeReadIsBusyUntilAStalledReaderIsDisconnected) {
  Socket stalled{server_->endpoint()}, reader{server_->endpoint()};
  stall(stalled);
  respond(reader, "GET", mib);
  EXPECT_THAT(reader.hear("/errors/busy"), HasSubstr("Retry-After: 1"));
  EXPECT_EQ(server_->counts().buffer_refusals, 1);
  respond(reader, "GET", kib);
  EXPECT_THAT(reader.hear("200 OK"), HasSubstr("200 OK"));

  clock_.advance(options_.request_timeout);
  ASSERT_TRUE(buffered(0));
  Socket again{server_->endpoint()};
  respond(again, "GET", mib);
  EXPECT_THAT(again.hear("\r\n\r\n"), StartsWith("HTTP/1.1 200"));
}

TEST_F(BufferedServerTest, AResponseThatWasReadFreesItsMemory) {
  Socket reader{server_->endpoint()};
  stall(reader);
  ASSERT_TRUE(reader.skip(32 * mib));
  EXPECT_TRUE(buffered(0));
}

TEST_F(BufferedServerTest, TheOutcomeOfAWriteIsAlwaysSent) {
  Socket stalled{server_->endpoint()}, writer{server_->endpoint()};
  stall(stalled);
  respond(writer, "POST", mib);
  EXPECT_THAT(writer.hear("\r\n\r\n"), StartsWith("HTTP/1.1 200"));
}

TEST_F(BufferedServerTest, AStreamIsBrokenOffWhenItsPieceDoesNotFit) {
  Socket stalled{server_->endpoint()}, follower{server_->endpoint()};
  stall(stalled);
  set_source(std::make_shared<RepeatingSource>());
  follower.send("GET /stream HTTP/1.1\r\nHost: a\r\n\r\n");
  ASSERT_TRUE(eventually([this] { return server_->counts().buffer_refusals == 1; }));
  EXPECT_TRUE(follower.hear_end());
  EXPECT_THAT(follower.heard(), ::testing::Not(HasSubstr("\r\n0\r\n\r\n")));
}

TEST_F(BufferedServerTest, StalledUploadsAreLimitedToo) {
  const std::string head = "PUT /a HTTP/1.1\r\nHost: a\r\nContent-Length: 2000000\r\n\r\n";
  const std::string begun = head + std::string(1'900'000, 'u');
  Socket second{server_->endpoint()};
  {
    Socket first{server_->endpoint()};
    first.send(begun);
    ASSERT_TRUE(buffered(begun.size()));
    second.send(begun);
    EXPECT_THAT(second.hear("/errors/busy"), HasSubstr("/errors/busy"));
  }
  ASSERT_TRUE(buffered(0));
  Socket third{server_->endpoint()};
  third.send(head + std::string(2'000'000, 'u'));
  EXPECT_THAT(third.hear("\r\n\r\n"), StartsWith("HTTP/1.1 200"));
}

}  // namespace
}  // namespace mainstay::http
