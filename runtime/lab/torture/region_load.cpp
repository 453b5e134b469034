// Each writer in this file is a Worker, which is one simulated client of one region. The load calls
// its step() repeatedly, and its finish() once at the end. RegionPair sends the requests, and its
// RegionHistory records the acknowledged writes for the final checks. An Ask is a request. An
// Answer is its response, whose status is 0 if the outcome is unknown.
#include "runtime/lab/torture/region_load.hpp"

#include <optional>
#include <utility>

#include <fmt/format.h>

#include "runtime/lab/torture/files.hpp"

namespace mainstay::torture {

namespace {

constexpr std::uint64_t shared_keys = 12;
// How often a write without a response is retried at the end of the run.
constexpr int last_attempts = 20;

// A client that retries each write with the same idempotency key until the region gives a definite
// response, even across a restart of the region. It does not cancel such a write with a fence
// request, because the fence would not reach the other region in time.
class RegionWriter : public Worker {
 public:
  RegionWriter(RegionPair& regions, std::uint32_t region, Evidence& evidence, std::string_view kind)
      : Worker{regions.courier(region), evidence},
        regions_{regions},
        region_{region},
        name_{fmt::format("{}-{}", region_name(region), kind)} {}

  void step() final {
    if (regions_.is_down(region_)) return;
    if (!pending_) pending_ = next_write(fmt::format("{}-{}", name_, ++tried_));
    if (pending_) send();
  }

  void finish(std::uint64_t /*revision*/) final {
    for (int attempt = 0; pending_ && attempt < last_attempts; ++attempt) send();
    if (pending_)
      evidence_.wrong(check::outcome, "the client could not find out whether the write " +
                                          pending_->operation + " was applied");
  }

 protected:
  // Returns the next write, or nullopt if the client could not read the data that it depends on.
  virtual std::optional<Ask> next_write(const std::string& id) = 0;
  // Records the pending write in the history, after the region has acknowledged it.
  virtual void acknowledged() = 0;
  // Returns true if the write should always be possible, and therefore counts towards availability.
  virtual bool is_counted() const { return true; }
  // Returns true if this rejection is a normal outcome for the write.
  virtual bool expects(const Answer& /*refusal*/) const { return false; }

  Answer ask(const Ask& request) { return regions_.ask(region_, request, is_counted()); }

  RegionPair& regions_;
  const std::uint32_t region_;

 private:
  void send() {
    const Answer answer = ask(*pending_);
    if (answer.status == 0) return;
    evidence_.count_examined(check::outcome);
    if (answer.good())
      acknowledged();
    else if (!expects(answer))
      evidence_.wrong(
          check::outcome,
          fmt::format("the write {} was unexpectedly rejected with HTTP status {}: {:.200}",
                      pending_->operation, answer.status, answer.body));
    pending_.reset();
  }

  const std::string name_;
  std::uint64_t tried_ = 0;
  std::optional<Ask> pending_;
};

// Reads a record, and replaces exactly the version that it has read.
class ReplacingWriter : public RegionWriter {
 public:
  using RegionWriter::RegionWriter;

 protected:
  // Reads the record and initializes `write_`. Returns a request with the URL and the version
  // condition, but without a body.
  std::optional<Ask> begin_write(std::string_view collection, const std::string& key,
                                 const std::string& id) {
    const std::string target = region_record(collection, key);
    write_ = {region_, fmt::format("{}/{}", collection, key), id, {}};
    write_.era = regions_.history().era();
    const Answer read = ask({http::Method::get, target});
    if (!read.good() && read.status != 404) return std::nullopt;
    read_ = read.good() ? object_in(read.body) : json::Value::object();
    write_.replaces = text_of(read_, "id");
    Ask write{http::Method::put, target, {}, id};
    if (read.good())
      write.headers.emplace_back("If-Match", fmt::format("\"{}\"", read.version));
    else
      write.headers.emplace_back("If-None-Match", "*");
    return write;
  }

  void acknowledged() override { regions_.history().add(write_); }

  RegionWrite write_;
  json::Value read_;
};

// Replaces records that both regions write, which provokes conflicts. In one case of five, it
// deletes an existing record instead.
class SharedWriter final : public ReplacingWriter {
 public:
  SharedWriter(RegionPair& regions, std::uint32_t region, Evidence& evidence, std::uint64_t seed)
      : ReplacingWriter{regions, region, evidence, "shared"}, random_{seed} {}

 private:
  std::optional<Ask> next_write(const std::string& id) override {
    auto write =
        begin_write(shared_collection, fmt::format("K{}", random_.between(1, shared_keys)), id);
    if (!write) return std::nullopt;
    if (!write_.replaces.empty() && random_.between(1, 5) == 1) {
      write->method = http::Method::remove;
      write_.id.clear();
    } else {
      write->body = fmt::format(R"({{"id":"{}"}})", id);
    }
    return write;
  }

  // A write from the other region may arrive between the read and the write. The version condition
  // then fails (412), or the record is gone (404).
  bool expects(const Answer& refusal) const override {
    return refusal.status == 412 || refusal.status == 404;
  }

  SeededRandom random_;
};

// Increments the counter that only its home region may write. It runs in both regions all the time,
// so it detects any moment at which both accept writes.
class HomeWriter final : public ReplacingWriter {
 public:
  HomeWriter(RegionPair& regions, std::uint32_t region, Evidence& evidence)
      : ReplacingWriter{regions, region, evidence, "home"} {}

 private:
  std::optional<Ask> next_write(const std::string& id) override {
    auto write = begin_write(home_collection, "counter", id);
    if (!write) return std::nullopt;
    write_.count = number_at(read_, "count") + 1;
    write->body = fmt::format(R"({{"id":"{}","count":{}}})", id, write_.count);
    return write;
  }

  bool is_counted() const override { return false; }
  bool expects(const Answer& refusal) const override {
    return refusal.status == 412 || is_home_refusal(refusal);
  }
};

// Each transaction creates a numbered row, stores its number in two records (the "pair"), and posts
// a ledger entry between two random accounts.
class TransactionWriter final : public RegionWriter {
 public:
  TransactionWriter(RegionPair& regions, std::uint32_t region, Evidence& evidence,
                    std::uint64_t seed)
      : RegionWriter{regions, region, evidence, "transaction"}, random_{seed} {}

  // Counts a transaction that was never sent, to prove that the checks detect a lost write.
  void plant_lost_write() override { acknowledged(); }

 private:
  std::optional<Ask> next_write(const std::string& id) override {
    check_peer_pair();
    const std::uint64_t from = random_.between(0, accounts_count - 1);
    from_ = fmt::format("A{}", from);
    to_ = fmt::format("A{}", (from + random_.between(1, accounts_count - 1)) % accounts_count);
    quantity_ = static_cast<std::int64_t>(random_.between(1, 1000));
    const std::string post = fmt::format(
        R"({{"post":{{"collection":"{}","id":"{}","entry":{{"quantity":"{}","from":{{"account":"{}"}},"to":{{"account":"{}"}}}}}}}})",
        ledger_collection, id, quantity_, from_, to_);
    return Ask{
        http::Method::post, "/v1/transactions",
        fmt::format(R"({{"operations":[{},{},{},{}]}})",
                    put_number(rows_collection, fmt::format("{:09}", number_)),
                    put_number(pairs_collection, "a"), put_number(pairs_collection, "b"), post),
        id};
  }

  std::string put_number(std::string_view collection, std::string_view suffix) const {
    return fmt::format(R"({{"put":{{"collection":"{}","key":"{}-{}","value":{}}}}})", collection,
                       region_name(region_), suffix, number_);
  }

  // Reads the two records of the other region's transactions. One page is a consistent snapshot, so
  // both must have the same transaction number.
  void check_peer_pair() {
    const Answer answer =
        ask({http::Method::get, fmt::format("/v1/collections/{}/records?prefix={}-",
                                            pairs_collection, region_name(peer_of(region_)))});
    if (!answer.good()) return;
    const json::Value page = object_in(answer.body);
    const json::Array& rows = items_at(page, "records");
    const auto number = [&rows](std::size_t i) {
      return i < rows.size() ? number_at(rows[i], "value") : 0;
    };
    regions_.history().see_pair(region_, number(0), number(1));
  }

  void acknowledged() override {
    regions_.history().add_transaction(region_, from_, to_, quantity_);
    ++number_;
  }

  SeededRandom random_;
  std::uint64_t number_ = 1;
  std::string from_ = "A0", to_ = "A1";
  std::int64_t quantity_ = 0;
};

}  // namespace

RegionLoad::RegionLoad(RegionPair& regions, Millis client_pace, Evidence& evidence,
                       std::uint64_t seed, const std::filesystem::path& plant, const Mes& mes,
                       const std::atomic<bool>& interrupted)
    : Load{client_pace}, regions_{regions}, evidence_{evidence}, interrupted_{interrupted} {
  for (const std::uint32_t region : {north, south}) {
    const std::uint64_t first_seed = seed * 1000 + std::uint64_t{2} * region;
    workers_.push_back(std::make_unique<SharedWriter>(regions, region, evidence, first_seed));
    workers_.push_back(
        std::make_unique<TransactionWriter>(regions, region, evidence, first_seed + 1));
    workers_.push_back(std::make_unique<HomeWriter>(regions, region, evidence));
  }
  workers_.push_back(plant_files(regions.courier(north), evidence, plant));
  workers_.push_back(mes_orders(regions.courier(north), evidence, mes));
}

void RegionLoad::check() {
  for (const auto& worker : workers_) {
    worker->finish(0);
    // Waits for replication, because the next worker's check may count records that the other
    // region has written.
    if (const auto caught_up = regions_.catch_up(interrupted_); !caught_up)
      return evidence_.wrong(check::equal, caught_up.error().message);
  }
  if (const auto judged = judge_history(); !judged)
    evidence_.wrong(check::equal, judged.error().message);
}

Result<void> RegionLoad::judge_history() {
  std::array<RegionContents, 2> contents;
  for (const std::uint32_t region : {north, south}) {
    TRY_ASSIGN(contents.at(region), regions_.contents(region));
  }
  regions_.history().judge(contents);
  return {};
}

}  // namespace mainstay::torture
