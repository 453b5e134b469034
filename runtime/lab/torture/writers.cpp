// The torture test's workers that write: the set, counter, ledger and transaction clients.
// worker.hpp declares them. The load calls each worker's step() repeatedly, and its finish() once
// at the end.
//
// A Courier sends a request (Ask) and returns the response (Answer), whose status is 0 if the
// outcome is unknown. Sums holds the counter values and balances that the acknowledged writes must
// produce. evidence.wrong() reports a violation of a check.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/lab/torture/worker.hpp"

namespace mainstay::torture {

namespace {

constexpr const char* json_type = "application/json";
constexpr std::size_t rows_listed_max = 5;  // The maximum number of rows that one violation names.
constexpr Millis list_patience{20'000};

std::string record_target(const std::string& collection, const std::string& key) {
  return "/v1/collections/" + collection + "/records/" + key;
}

Ask put(const std::string& collection, const std::string& key, std::string body,
        std::string operation) {
  return {http::Method::put,
          record_target(collection, key),
          std::move(body),
          std::move(operation),
          {{"Content-Type", json_type}}};
}

// Calls `take` for every row of a list on one node, page by page. Returns false if a page could not
// be read.
template <class Take>
bool each_row(Courier& courier, std::uint32_t node, const std::string& target,
              const std::string& member, const Take& take) {
  const auto ask = [&](const Ask& page) { return courier.ask_node(node, page, list_patience); };
  return for_each_listed(ask, target, member, take);
}

// Reports the `rows` as one violation of `check`, unless there are none.
void report_rows(Evidence& evidence, const char* check, const std::string& what, std::uint32_t node,
                 const std::vector<std::string>& rows) {
  if (rows.empty()) return;
  std::string text = fmt::format("{} {} at node {}:", rows.size(), what, node);
  for (std::size_t i = 0; i < std::min(rows.size(), rows_listed_max); ++i)
    text.append(" ").append(rows[i]);
  evidence.wrong(check, std::move(text));
}

// The base of the workers whose writes have consecutive names, which `made_` generates. A "row" is
// the record or ledger entry with such a name. The class determines a definite outcome for each
// write, so it knows exactly which rows must exist at the end.
class NumberedWriter : public Worker {
 public:
  NumberedWriter(Courier& courier, Evidence& evidence, const std::string& name)
      : Worker{courier, evidence}, made_{name} {}

 protected:
  // Sends a write, and returns true if it was applied. If there is no response, settle() sends a
  // fence request, which returns the outcome and cancels the write if it is still pending. The
  // request must be for the row that `made_` generated last.
  bool write(const Ask& ask) {
    const Answer answer = courier_.ask(ask);
    evidence_.count_examined(check::outcome);
    if (answer.good()) return true;
    Courier::Fate fate = Courier::Fate::refused;
    if (answer.status == 0) fate = courier_.settle(ask.operation);
    if (fate == Courier::Fate::committed) return true;
    if (fate == Courier::Fate::unknown) {
      made_.doubt_last();
      evidence_.wrong(check::outcome, "the client could not find out whether the write " +
                                          ask.operation + " was applied");
    } else {
      made_.drop_last();
      // A failed condition (412) and a conflict (409) are normal outcomes.
      if (answer.status != 0 && answer.status != 412 && answer.status != 409)
        evidence_.wrong(
            check::outcome,
            fmt::format("the write {} was unexpectedly rejected with HTTP status {}: {:.120}",
                        ask.operation, answer.status, answer.body));
    }
    return false;
  }

  // Checks that every node lists exactly the expected rows at the URL `target`. `member` is the
  // JSON array of the rows, and `key` is the field with a row's name.
  void compare(const std::string& target, const std::string& member, const std::string& key) {
    for (std::uint32_t node = 1; node <= courier_.nodes(); ++node)
      compare_at(node, target, member, key);
  }

  Numbered made_;

 private:
  void compare_at(std::uint32_t node, const std::string& target, const std::string& member,
                  const std::string& key) {
    Numbered::Comparison comparison{made_};
    std::vector<std::string> doubled;
    const bool whole = each_row(courier_, node, target + "?prefix=" + made_.prefix() + "-", member,
                                [&](const json::Value& row) {
                                  comparison.see(text_of(row, key));
                                  if (number_at(row, "version") > 1)
                                    doubled.push_back(text_of(row, key));
                                });
    comparison.end();
    evidence_.count_examined(check::acknowledged, comparison.seen());
    evidence_.count_examined(check::doubled, comparison.seen());
    if (!whole)
      evidence_.wrong(check::acknowledged, fmt::format("cannot list the records on node {}", node));
    report_rows(evidence_, check::acknowledged, "rows missing", node, comparison.missing());
    report_rows(evidence_, check::doubled, "unexpected rows", node, comparison.foreign());
    report_rows(evidence_, check::doubled, "rows written twice", node, doubled);
  }
};

// Creates one new record in each step.
class SetWriter final : public NumberedWriter {
 public:
  using NumberedWriter::NumberedWriter;

  void step() override {
    const std::string key = made_.next();
    write(put("torture-set", key, fmt::format(R"({{"by":"{}"}})", key), key));
  }

  void finish(std::uint64_t /*revision*/) override {
    compare("/v1/collections/torture-set/records", "records", "key");
  }

  // Simulates a lost write, to prove that the test can fail. It skips a name, so that the row with
  // that name is expected but never written.
  void plant_lost_write() override { made_.next(); }
};

// A random ledger entry between two different accounts.
struct Transfer {
  std::size_t from = 0, to = 0;
  std::int64_t quantity = 0;

  static Transfer draw(Random& random) {
    Transfer transfer;
    transfer.from = random.between(0, accounts_count - 1);
    transfer.to = (transfer.from + random.between(1, accounts_count - 1)) % accounts_count;
    transfer.quantity = static_cast<std::int64_t>(random.between(1, 1000));
    return transfer;
  }

  // Returns the entry's JSON fields, without the enclosing braces.
  std::string members() const {
    return fmt::format(R"("quantity":"{}","from":{{"account":"A{}"}},"to":{{"account":"A{}"}})",
                       quantity, from, to);
  }

  void add_to(Sums& sums) const {
    sums.accounts[from] -= quantity;
    sums.accounts[to] += quantity;
  }
};

class LedgerWriter final : public NumberedWriter {
 public:
  LedgerWriter(Courier& courier, Evidence& evidence, Sums& sums, const std::string& name,
               std::uint64_t seed)
      : NumberedWriter{courier, evidence, name}, sums_{sums}, random_{seed} {}

  void step() override {
    const std::string id = made_.next();
    const Transfer transfer = Transfer::draw(random_);
    const Ask ask{http::Method::post,
                  "/v1/collections/torture-ledger/entries",
                  fmt::format(R"({{"id":"{}",{}}})", id, transfer.members()),
                  id,
                  {{"Content-Type", json_type}}};
    if (write(ask)) transfer.add_to(sums_);
  }

  void finish(std::uint64_t /*revision*/) override {
    compare("/v1/collections/torture-ledger/entries", "entries", "id");
  }

 private:
  Sums& sums_;
  SeededRandom random_;
};

// Tests that transactions are atomic. Each transaction writes the same value to the two records of
// a pair, such as "3-a" and "3-b", and posts a ledger entry. One step in three checks the pairs
// instead.
class PairWriter final : public NumberedWriter {
 public:
  PairWriter(Courier& courier, Evidence& evidence, Sums& sums, const std::string& name,
             std::uint64_t seed)
      : NumberedWriter{courier, evidence, name}, sums_{sums}, random_{seed} {}

  void step() override {
    if (random_.between(0, 2) == 0)
      check_pairs();
    else
      change();
  }

  void finish(std::uint64_t /*revision*/) override {
    check_pairs();
    compare("/v1/collections/torture-ledger/entries", "entries", "id");
  }

 private:
  void change() {
    const std::string id = made_.next();
    const Transfer transfer = Transfer::draw(random_);
    const std::uint64_t pair = random_.between(1, pairs);
    // The request is one transaction. For pair 3 and the ID "t1-000000007", its operations are:
    //
    //   {"put":{"collection":"torture-pairs","key":"3-a","value":"t1-000000007"}}
    //   {"put":{"collection":"torture-pairs","key":"3-b","value":"t1-000000007"}}
    //   {"post":{"collection":"torture-ledger","id":"t1-000000007","entry":{...}}}
    const std::string record =
        R"({{"put":{{"collection":"torture-pairs","key":"{}-{}","value":"{}"}}}})";
    const Ask ask{
        http::Method::post,
        "/v1/transactions",
        fmt::format(
            R"({{"operations":[{},{},{{"post":{{"collection":"torture-ledger","id":"{}","entry":{{{}}}}}}}]}})",
            fmt::format(fmt::runtime(record), pair, "a", id),
            fmt::format(fmt::runtime(record), pair, "b", id), id, transfer.members()),
        id,
        {{"Content-Type", json_type}}};
    if (write(ask)) transfer.add_to(sums_);
  }

  // Checks that transactions are atomic. One page is a consistent snapshot, so both records of a
  // pair must come from the same commit.
  void check_pairs() {
    const Answer answer =
        courier_.ask({http::Method::get, "/v1/collections/torture-pairs/records?limit=1000"});
    if (!answer.good()) return;
    std::map<std::string, std::vector<std::string>> values;
    const json::Value page = object_in(answer.body);
    if (const json::Value* rows = page.find("records"); rows != nullptr)
      for (const json::Value& row : rows->items()) {
        const std::string key = text_of(row, "key");
        values[key.substr(0, key.find('-'))].push_back(text_of(row, "value") + "@" +
                                                       std::to_string(number_at(row, "revision")));
      }
    evidence_.count_examined(check::atomic, values.size());
    for (const auto& [pair, both] : values)
      if (both.size() != 2 || both[0] != both[1])
        evidence_.wrong(check::atomic, fmt::format("pair {} at revision {}: {}", pair,
                                                   answer.revision, fmt::join(both, " and ")));
  }

  static constexpr std::uint64_t pairs = 8;
  Sums& sums_;
  SeededRandom random_;
};

// Increments a random counter with a read and a conditional write. It uses the generated names only
// as idempotency keys.
class CounterWriter final : public NumberedWriter {
 public:
  CounterWriter(Courier& courier, Evidence& evidence, Sums& sums, const std::string& name,
                std::uint64_t seed)
      : NumberedWriter{courier, evidence, name}, sums_{sums}, random_{seed} {}

  void step() override {
    const std::size_t counter = random_.between(0, counters_count - 1);
    const std::string key = fmt::format("C{}", counter);
    const Answer before = courier_.ask({http::Method::get, record_target("torture-counters", key)});
    if (before.status == 0 || (!before.good() && before.status != 404)) return;
    const std::int64_t value = before.good() ? signed_in(before.body) : 0;
    Ask next = put("torture-counters", key, std::to_string(value + 1), made_.next());
    if (before.good())
      next.headers.emplace_back("If-Match", fmt::format("\"{}\"", before.version));
    else
      next.headers.emplace_back("If-None-Match", "*");
    if (write(next)) ++sums_.counters[counter];
  }

 private:
  Sums& sums_;
  SeededRandom random_;
};

}  // namespace

std::unique_ptr<Worker> set_writer(Courier& courier, Evidence& evidence, const std::string& name) {
  return std::make_unique<SetWriter>(courier, evidence, name);
}

std::unique_ptr<Worker> counter_writer(Courier& courier, Evidence& evidence, Sums& sums,
                                       const std::string& name, std::uint64_t seed) {
  return std::make_unique<CounterWriter>(courier, evidence, sums, name, seed);
}

std::unique_ptr<Worker> ledger_writer(Courier& courier, Evidence& evidence, Sums& sums,
                                      const std::string& name, std::uint64_t seed) {
  return std::make_unique<LedgerWriter>(courier, evidence, sums, name, seed);
}

std::unique_ptr<Worker> pair_writer(Courier& courier, Evidence& evidence, Sums& sums,
                                    const std::string& name, std::uint64_t seed) {
  return std::make_unique<PairWriter>(courier, evidence, sums, name, seed);
}

void compare_sums(Courier& courier, Evidence& evidence, const Sums& sums) {
  for (std::uint32_t node = 1; node <= courier.nodes(); ++node) {
    for (std::size_t i = 0; i < counters_count; ++i) {
      const Answer answer = courier.ask_node(
          node, {http::Method::get, record_target("torture-counters", fmt::format("C{}", i))},
          list_patience);
      const std::int64_t found = answer.good() ? signed_in(answer.body) : 0;
      evidence.count_examined(check::doubled);
      if (found != sums.counters[i])
        // A counter that is too high shows a duplicate write, and one that is too low shows a lost
        // write.
        evidence.wrong(
            found > sums.counters[i] ? check::doubled : check::acknowledged,
            fmt::format("counter C{} is {} on node {}, but {} increments were acknowledged", i,
                        found, node, sums.counters[i].load()));
    }
    std::map<std::string, std::int64_t> balances;
    std::int64_t total = 0;
    const bool whole = each_row(courier, node, "/v1/collections/torture-ledger/balances?by=account",
                                "balances", [&](const json::Value& row) {
                                  const std::int64_t quantity = signed_in(text_of(row, "quantity"));
                                  balances[text_of(row, "account")] += quantity;
                                  total += quantity;
                                });
    evidence.count_examined(check::ledger, balances.size());
    if (!whole)
      evidence.wrong(check::ledger, fmt::format("cannot read the balances on node {}", node));
    if (total != 0)
      evidence.wrong(check::ledger,
                     fmt::format("the balances on node {} add up to {} instead of 0", node, total));
    for (std::size_t i = 0; i < accounts_count; ++i)
      if (balances[fmt::format("A{}", i)] != sums.accounts[i])
        evidence.wrong(
            check::ledger,
            fmt::format("account A{} has the balance {} on node {}, but the account's acknowledged "
                        "ledger entries add up to {}",
                        i, balances[fmt::format("A{}", i)], node, sums.accounts[i].load()));
  }
}

Result<void> declare_collections(Courier& courier) {
  const std::pair<const char*, const char*> declarations[] = {
      {"torture-registers", "{}"},
      {"torture-set", "{}"},
      {"torture-counters", "{}"},
      {"torture-pairs", "{}"},
      {"torture-reports", "{}"},
      {"torture-sprint", "{}"},
      {"torture-times", "{}"},
      {"torture-ledger", R"({"kind":"ledger","ledger":{"dimensions":["account"],"scale":0}})"}};
  for (const auto& [name, declaration] : declarations) {
    const Answer answer = courier.ask_quietly({http::Method::put,
                                               std::string{"/v1/collections/"} + name,
                                               declaration,
                                               std::string{"declare-"} + name,
                                               {{"Content-Type", json_type}}},
                                              Millis{30'000});
    if (!answer.good())
      return fail(Errc::unavailable, fmt::format("cannot declare collection {}: {} {:.200}", name,
                                                 answer.status, answer.body));
  }
  return {};
}

}  // namespace mainstay::torture
