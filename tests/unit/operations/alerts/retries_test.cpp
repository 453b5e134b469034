// One notifier whose mail server defers some recipients.
#include <future>
#include <memory>
#include <set>

#include <gmock/gmock.h>

#include "runtime/operations/alerts/notifier.hpp"
#include "tests/unit/operations/doctor/three_nodes.hpp"

namespace mainstay::alerts {
namespace {

class FullMailboxes : public ::testing::Test, public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return MonotonicTime{} + passed_; }
  WallTime wall() const override { return WallTime{} + passed_; }

 protected:
  void SetUp() override {
    Definition definition;
    Channel& mail = definition.channels.emplace_back();
    mail.name = "mail";
    mail.kind = ChannelKind::email;
    mail.to = {"a", "b", "c"};
    file_ = std::make_shared<const Definition>(definition);
    NotifierParts parts;
    parts.node = NodeId{1};
    parts.clock = this;
    parts.load = [this] { return file_; };
    parts.survey = [this] { return survey(); };
    parts.diagnose = [this] {
      doctor::Evidence evidence = doctor::evidence_of(survey(), wall());
      evidence.tokens = tokens_;
      return doctor::diagnose(survey(), evidence);
    };
    parts.is_current = [] { return true; };
    parts.send = [this](const Channel& channel, const Message& message, const std::stop_token&) {
      std::promise<Delivery> result;
      result.set_value(receive(channel, message));
      return result.get_future();
    };
    notifier_ = std::make_unique<Notifier>(parts);
    tokens_.push_back({"id", "scanner", wall() + std::chrono::days{5}});
    ASSERT_EQ(run(), "+a");
  }

  doctor::Survey survey() const {
    const cluster::NodeReport own = doctor::healthy_report(1);
    return doctor::survey_of(own.view, own.checks, doctor::healthy_reports(monotonic()),
                             monotonic());
  }
  Delivery receive(const Channel& channel, const Message& message) {
    const char status =
        message.notices.empty() ? '?' : "+!-"[static_cast<int>(message.notices[0].status)];
    Delivery result;
    for (const std::string& address : channel.to) {
      if (full_.contains(address))
        result.deferred.push_back(address);
      else
        received_ += status + address;
    }
    if (!result.deferred.empty()) result.problem = "452";
    result.delivered = result.deferred != channel.to;
    if (!result.delivered) result.deferred.clear();
    return result;
  }
  // Runs for five minutes and returns the recipients with their messages. "+" marks a firing alert,
  // "-" a resolved alert, and "?" a test message.
  std::string run() {
    for (int i = 0; i < 60; ++i) {
      passed_ += Millis{5'000};
      notifier_->read();
      notifier_->notify();
    }
    return std::exchange(received_, "");
  }
  Result<json::Value> test() {
    const auto result = std::make_shared<std::promise<Result<json::Value>>>();
    auto future = result->get_future();
    notifier_->test([result](Result<json::Value> got) { result->set_value(std::move(got)); });
    return future.get();
  }

  Millis passed_{1'700'000'000'000};
  Result<DefinitionPtr> file_;
  std::vector<doctor::TokenSeen> tokens_;
  std::set<std::string> full_{"b", "c"};
  std::string received_;
  std::unique_ptr<Notifier> notifier_;
};

TEST_F(FullMailboxes, EachRecipientGetsTheMailOnce) {
  full_.erase("c");
  EXPECT_EQ(run(), "+c");
  full_.clear();
  EXPECT_EQ(run(), "+b");
  EXPECT_EQ(run(), "");
}

TEST_F(FullMailboxes, AWarningDoesNotArriveAfterItWasResolved) {
  tokens_.clear();
  EXPECT_EQ(run(), "-a");
  full_.clear();
  EXPECT_EQ(run(), "-b-c");
}

TEST_F(FullMailboxes, RetriesEndAfterFourHours) {
  passed_ += std::chrono::hours{4};
  EXPECT_EQ(run(), "");
  full_.clear();
  EXPECT_EQ(run(), "");
}

TEST_F(FullMailboxes, ATestReportsTheProblemAndIsNotRetried) {
  EXPECT_EQ(json::to_text(test().value()),
            R"({"node":1,"channels":[{"channel":"mail","delivered":true,"problem":"452"}]})");
  full_.clear();
  EXPECT_EQ(run(), "?a+b+c");
}

TEST_F(FullMailboxes, ATestDoesNotFallBackToTheLastValidDefinition) {
  file_ = fail(Errc::io_error, "unreadable");
  EXPECT_EQ(test().error().code, Errc::invalid_argument);
  file_ = DefinitionPtr{};
  EXPECT_EQ(test().error().code, Errc::not_found);
  notifier_->stop();
  EXPECT_EQ(test().error().code, Errc::busy);
  EXPECT_EQ(received_, "");
}

}  // namespace
}  // namespace mainstay::alerts
