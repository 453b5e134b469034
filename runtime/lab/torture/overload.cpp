// The part of the class Nemesis (nemesis.hpp) that injects the fault "overload". A bulk writer
// sends every node more writes than the cluster can apply. The checks of the ordinary load show
// whether other clients are still served.
//
// `struck` is the record of the fault, and `lab_` runs the nodes. view() returns a node's cluster
// status, and evidence_.wrong() reports a violation. `options_.judges_timing` is false on a busy
// machine, where the checks that depend on timing are skipped.
#include <atomic>

#include <fmt/format.h>

#include "runtime/lab/torture/nemesis.hpp"
#include "runtime/net/http/client.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr int flood_batch_writes = 250;
constexpr Millis flood_step{50};
constexpr Millis flood_answer_within{10'000};

// Returns one batch of small writes with a deadline of two seconds.
http::Call flood_batch() {
  std::string body = R"({"operations":[)";
  for (int i = 0; i < flood_batch_writes; ++i)
    body += fmt::format(R"({}{{"put":{{"collection":"torture-sprint","key":"f{}","value":1}}}})",
                        i == 0 ? "" : ",", i);
  return {http::Method::post,
          "/v1/batch",
          {{"Content-Type", "application/json"}, {"Mainstay-Deadline-Ms", "2000"}},
          Bytes{body + "]}"},
          true};
}

// Counts the outcomes of the batches. A batch is `written` if all its writes succeeded, and
// `rejected` if the node asked the client to retry later. Any other failure of the whole request is
// `wrong`. `ended` counts all batches. The HTTP client's thread writes the counters, and the
// Nemesis reads them.
struct FloodTally {
  std::atomic<std::uint64_t> written{0}, rejected{0}, wrong{0}, ended{0};

  void count(const Result<http::Reply>& reply) {
    if (reply && reply->status == 503 && reply->headers.find("Retry-After"))
      ++rejected;
    else if (!reply || reply->status != 200)
      ++wrong;
    else if (reply->body.find("\"problem\"") == std::string::npos)
      ++written;
    ++ended;
  }
};

}  // namespace

// Sends one new batch for each batch that succeeds, and one more per node after every `flood_step`.
// The load therefore grows until it exceeds any machine's capacity. The cluster must write some
// batches, reject others with a request to retry, and keep its leader.
void Nemesis::overload(InjectedFault& struck) {
  const auto term = [this, node = struck.node] {
    std::optional<json::Value> seen;
    wait_until(flood_answer_within, [&] { return (seen = view(node)).has_value(); });
    return seen ? number_at(*seen, "term") : 0;
  };
  struck.node = 0;
  const std::uint64_t term_before = term();
  const http::Call batch = flood_batch();
  FloodTally tally;
  http::Client client;
  std::uint32_t sent = 0, added = 0;
  // `added` grows by one for each node in every step, and `tally.written` by one for each
  // successful batch. Their sum is the number of batches that should have been sent.
  for (const auto until = sys::monotonic_now() + struck.fault.lasts;
       sys::monotonic_now() < until && !interrupted_; idle(flood_step))
    for (added += lab_.nodes(); sent < added + tally.written; ++sent)
      client.send(lab_.endpoint(1 + sent % lab_.nodes()), batch,
                  sys::monotonic_now() + flood_answer_within,
                  [&tally](const Result<http::Reply>& reply) { tally.count(reply); });
  wait_until(2 * flood_answer_within, [&] { return tally.ended == sent; });
  struck.note = fmt::format("of {} batches, {} were written in time and {} were rejected at once",
                            sent, tally.written.load(), tally.rejected.load());
  evidence_.count_examined(check::overload, sent);
  if (tally.wrong > 0)
    evidence_.wrong(check::overload,
                    fmt::format("{} batches got neither their outcomes nor a request to retry",
                                tally.wrong.load()));
  if (!options_.judges_timing || interrupted_) return;
  // If nothing was written, the cluster collapsed. If nothing was rejected, it never shed load.
  if (tally.written == 0 || tally.rejected == 0) evidence_.wrong(check::overload, struck.note);
  // A change of the Raft term shows that an election took place.
  if (term() != term_before)
    evidence_.wrong(check::overload, "the load caused an election: " + to_string(struck.fault));
}

}  // namespace mainstay::torture
