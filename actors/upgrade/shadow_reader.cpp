#include "actors/upgrade/shadow_reader.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>

#include <fmt/format.h>

#include "runtime/api/api.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::upgrader {

namespace {

constexpr const char* question_key = "shadow";
constexpr Millis ask_every{1'000};
constexpr Millis response_max{1'000};

std::string answer_key(std::uint64_t node) {
  return fmt::format("{}/{}", question_key, node);
}

// An HTTP exchange without a connection. The thread that waits for the response also runs the work
// that an HTTP thread would run.
class OwnExchange final : public http::Exchange {
 public:
  void answer(http::Response response) override {
    const std::lock_guard lock{mutex_};
    response_ = std::move(response);
    changed_.notify_one();
  }
  void stream(http::Response head, std::shared_ptr<http::BodySource>) override {
    answer(std::move(head));
  }
  void post(std::function<void()> work) override {
    const std::lock_guard lock{mutex_};
    if (is_awaited_) work_.push_back(std::move(work));
    changed_.notify_one();
  }

  // Returns the response, or nothing after a timeout.
  std::optional<http::Response> await() {
    while (const auto work = next_work()) work();
    const std::lock_guard lock{mutex_};
    return response_;
  }

 private:
  // Returns the next posted work. Returns null once the response has arrived or the wait has timed
  // out, and later work is then dropped.
  std::function<void()> next_work() {
    std::unique_lock lock{mutex_};
    changed_.wait_for(lock, response_max, [this] { return response_ || !work_.empty(); });
    is_awaited_ = !work_.empty();
    if (!is_awaited_) return nullptr;
    auto work = std::move(work_.front());
    work_.pop_front();
    return work;
  }

  std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  std::deque<std::function<void()>> work_;
  std::optional<http::Response> response_;
  bool is_awaited_ = true;
};

// Sends a GET request to this node's API routes, without a network connection.
std::optional<http::Response> own_get(const http::Router& router, const std::string& target) {
  const auto exchange = std::make_shared<OwnExchange>();
  http::Request request;
  request.target = target;
  router(std::move(request), http::Responder{exchange});
  return exchange->await();
}

std::string_view etag_in(const http::Response& response) {
  for (const auto& [name, value] : response.headers)
    if (name == "ETag") return value;
  return {};
}

// Returns whether the response is a temporary error, which does not indicate a problem with the
// release. These are 429 (too many requests) and the statuses from 502 on, such as 503
// (unavailable).
bool is_temporary_error(const http::Response& response) {
  return response.status == 429 || response.status > 501;
}

}  // namespace

ShadowReader::ShadowReader(api::Backend& backend, cluster::Port& port, const sys::Clock& clock,
                           NodeId node)
    : port_{port}, node_{node} {
  api::ApiOptions options;
  options.auth_enabled = false;
  api::add_routes(router_, backend, clock, options);
}

Result<std::string> ShadowReader::ask(const upgrade::Plan& plan) {
  if (port_.monotonic() < next_question_) return "";
  next_question_ = port_.monotonic() + ask_every;
  if (std::exchange(plan_, plan.number) != plan.number) expected_.clear();
  if (std::string found = difference(plan); !found.empty()) return found;
  // The current time serves as the round's ID, and its hash picks a random commit.
  question_ = sys::millis_of(port_.wall());
  {
    TRY_ASSIGN(const auto view, port_.view());
    revision_ = upgrade::draw_commit(*view, xxh3_128(std::to_string(question_))[0]);
  }
  expected_ = read(revision_).value_or(upgrade::Answers{});
  TRY(write(question_key, json::Value::object({{"plan", json::Value::number(plan.number)},
                                               {"question", json::Value::number(question_)},
                                               {"revision", json::Value::number(revision_)}})));
  return "";
}

// Compares the other nodes' results with this node's. This node reads once before and once after
// the other nodes, so that data that changed in between is not reported as a difference.
std::string ShadowReader::difference(const upgrade::Plan& plan) {
  for (const std::uint64_t node : plan.order) {
    const auto answer_row = row(answer_key(node));
    if (!answer_row || json::number_at(*answer_row, "question") != question_) continue;
    const json::Value* answers = answer_row->find("answers");
    if (answers == nullptr) continue;
    const std::string part =
        upgrade::first_difference(expected_, json::read<upgrade::Answers>(*answers),
                                  read(revision_).value_or(upgrade::Answers{}));
    if (!part.empty())
      return fmt::format(
          "node {} and a node that runs the old release return different results for the test "
          "read '{}' at revision {}",
          node, part, revision_);
  }
  return "";
}

Result<void> ShadowReader::answer(const upgrade::Plan& plan) {
  TRY_ASSIGN(const json::Value asked, row(question_key));
  const std::uint64_t question = json::number_at(asked, "question");
  if (json::number_at(asked, "plan") != plan.number || question == question_) return {};
  const auto answers = read(json::number_at(asked, "revision"));
  if (!answers) return {};
  question_ = question;
  return write(answer_key(node_.value),
               json::Value::object({{"question", json::Value::number(question)},
                                    {"answers", json::write(*answers)}}));
}

// Performs the shadow reads for a revision. Returns nothing after a temporary failure. A rejected
// read is left out of the result.
std::optional<upgrade::Answers> ShadowReader::read(record::Revision revision) {
  std::vector<upgrade::ShadowRead> reads;
  if (const auto view = port_.view())
    reads = upgrade::shadow_reads(**view, revision);
  else
    return std::nullopt;
  upgrade::Answers answers;
  for (const upgrade::ShadowRead& one : reads) {
    const auto response = own_get(router_, one.target);
    if (!response || is_temporary_error(*response)) return std::nullopt;
    if (response->status == 200)
      answers[one.name] = upgrade::parts_of(one, etag_in(*response), response->body.view());
  }
  return answers;
}

// Returns the row, or an empty object if it does not exist.
Result<json::Value> ShadowReader::row(const std::string& key) {
  TRY_ASSIGN(const auto view, port_.view());
  return record::find_value(*view, upgrade::rows, key).value_or(json::Value::object());
}

Result<void> ShadowReader::write(const std::string& key, const json::Value& value) {
  TRY_ASSIGN(const auto outcome,
             port_.commit(record::single(record::put_action(upgrade::rows, key, value))));
  if (outcome.refused) return fail(*outcome.refused, outcome.detail);
  return {};
}

}  // namespace mainstay::upgrader
