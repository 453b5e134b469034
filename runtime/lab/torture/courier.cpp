#include "runtime/lab/torture/courier.hpp"

#include <charconv>

#include <fmt/format.h>
#include <poll.h>

#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

// If a node takes longer than this, the request goes to the next node.
constexpr Millis attempt_max{350};

client::Options options_of(std::vector<config::Endpoint> endpoints, std::size_t home) {
  client::Options options{std::move(endpoints)};
  options.home = home;
  // After a failover to another node, the client soon returns to its preferred node (`home`).
  options.away_max = Millis{1500};
  options.answer_slack = Millis{0};
  options.pause_max = Millis{10};
  // Retry server-side errors, such as a full disk, instead of returning them.
  options.outlast_trouble = true;
  return options;
}

void pause(Millis time) {
  ::poll(nullptr, 0, static_cast<int>(time.count()));
}

std::uint64_t nanos(MonotonicTime time) {
  return static_cast<std::uint64_t>(time.time_since_epoch().count());
}

// Parses the first run of digits, so that the quotes of an ETag are skipped. Returns 0 if there is
// none.
std::uint64_t number_in(std::string_view text) {
  std::uint64_t value = 0;
  const auto first = text.find_first_of("0123456789");
  if (first != std::string_view::npos)
    std::from_chars(text.data() + first, text.data() + text.size(), value);
  return value;
}

http::Call call_of(const Ask& ask) {
  http::Call call{ask.method, ask.target, ask.headers, Bytes{ask.body}};
  if (!ask.operation.empty()) call.headers.emplace_back("Idempotency-Key", ask.operation);
  return call;
}

Answer answer_of(http::Reply reply) {
  Answer answer;
  answer.status = reply.status;
  answer.version = number_in(reply.headers.find("ETag").value_or(""));
  answer.revision = number_in(reply.headers.find("Mainstay-Revision").value_or(""));
  answer.body = std::move(reply.body);
  return answer;
}

// Classifies a response for the timeline. A missing record and a failed condition are normal
// responses, not errors.
RequestEnd end_of(const Ask& ask, const Answer& answer) {
  const bool read = ask.method == http::Method::get;
  if (answer.status == 0) return RequestEnd::nothing;
  if (answer.good() && !read && !ask.operation.empty()) return RequestEnd::written;
  if (answer.good() || answer.status == 404 || answer.status == 409 || answer.status == 412)
    return read ? RequestEnd::read : RequestEnd::answered;
  return RequestEnd::error;
}

}  // namespace

Courier::Courier(std::vector<config::Endpoint> endpoints, std::size_t home, Timeline& timeline)
    : timeline_{timeline},
      session_{options_of(std::move(endpoints), home), sys::system_clock(), pause} {}

Answer Courier::ask_quietly(const Ask& ask, Millis patience) {
  const MonotonicTime began = sys::monotonic_now();
  auto given = session_.seek(call_of(ask), {patience, attempt_max});
  Answer answer;
  if (given) {
    answer = answer_of(std::move(given->reply));
    answer.node = static_cast<std::uint32_t>(given->endpoint + 1);
  }
  answer.began = nanos(began);
  answer.ended = nanos(sys::monotonic_now());
  return answer;
}

Answer Courier::ask(const Ask& ask, Millis patience) {
  Answer answer = ask_quietly(ask, patience);
  count(ask, answer);
  return answer;
}

void Courier::count(const Ask& ask, const Answer& answer) {
  timeline_.ended(MonotonicTime{std::chrono::nanoseconds{answer.began}},
                  MonotonicTime{std::chrono::nanoseconds{answer.ended}}, end_of(ask, answer));
}

Answer Courier::ask_node(std::uint32_t node, const Ask& ask, Millis wait) {
  auto reply = session_.ask_node(session_.endpoints().at(node - 1), call_of(ask), wait);
  return reply ? answer_of(*std::move(reply)) : Answer{};
}

Courier::Fate Courier::settle(const std::string& operation, Millis patience) {
  const Answer answer =
      ask({http::Method::post, "/v1/operations/" + operation + "/fence"}, patience);
  if (!answer.good()) return Fate::unknown;
  const std::string state = text_of(object_in(answer.body), "state");
  if (state == "committed") return Fate::committed;
  if (state == "refused") return Fate::refused;
  return state == "fenced" ? Fate::never : Fate::unknown;
}

bool for_each_listed(const std::function<Answer(const Ask&)>& ask, const std::string& target,
                     std::string_view member, const std::function<void(const json::Value&)>& take) {
  std::string after;
  do {
    const Answer answer =
        ask({http::Method::get, fmt::format("{}&limit=1000&after={}", target, after)});
    const json::Value page = object_in(answer.body);
    const json::Value* rows = page.find(member);
    if (!answer.good() || rows == nullptr) return false;
    for (const json::Value& row : rows->items()) take(row);
    after = text_of(page, "next");
  } while (!after.empty());
  return true;
}

std::int64_t signed_in(std::string_view text) {
  std::int64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

json::Value object_in(const std::string& body) {
  auto value = json::parse(body);
  return value && value->is(json::Type::object) ? *std::move(value) : json::Value::object();
}

}  // namespace mainstay::torture
