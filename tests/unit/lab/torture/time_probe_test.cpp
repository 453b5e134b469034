#include "runtime/lab/torture/time_probe.hpp"

#include <atomic>

#include <gtest/gtest.h>

#include "runtime/base/time_text.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {
namespace {

// The fixture's fake node stamps every write with this machine's time, and reports `revision_`.
class TimeProbeTest : public ::testing::Test {
 protected:
  TimeProbeTest() {
    evidence_.expect(check::true_time, "writes");
    evidence_.expect(check::deduplicated, "retries");
  }

  std::unique_ptr<http::Server> start_node() {
    http::ServerOptions options;
    options.listen = {"127.0.0.1", 0};
    options.threads = 1;
    const auto serve = [this](const auto& /*request*/, const auto& responder) {
      http::Response response = http::json_response(
          200, R"({"versions":[{"time":")" + time_text(sys::system_clock().wall()) + "\"}]}");
      response.headers.emplace_back("Mainstay-Revision", std::to_string(revision_));
      responder.answer(std::move(response));
    };
    return http::Server::start(options, sys::system_clock(), serve).value();
  }

  std::atomic<int> revision_ = 7;
  const std::unique_ptr<http::Server> node_ = start_node();
  Timeline timeline_{sys::monotonic_now()};
  Evidence evidence_;
  Courier courier_{{node_->endpoint()}, 0, timeline_};
  TimeProbe probe_{courier_, evidence_};
};

TEST_F(TimeProbeTest, AWriteThatIsDatedEarlyOrLateIsAFinding) {
  probe_.write(Millis{0});
  EXPECT_TRUE(evidence_.checks()[0].passed());
  probe_.write(std::chrono::days{3});
  probe_.write(std::chrono::days{-365});
  EXPECT_EQ(evidence_.checks()[0].wrong, 2U);
}

TEST_F(TimeProbeTest, ARetryThatIsAppliedAgainIsAFinding) {
  probe_.write(Millis{0});
  probe_.retry();
  EXPECT_TRUE(evidence_.checks()[1].passed());
  ++revision_;
  probe_.retry();
  EXPECT_EQ(evidence_.checks()[1].wrong, 1U);
}

}  // namespace
}  // namespace mainstay::torture
