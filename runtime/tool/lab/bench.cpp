// The command `mainstay bench` is an open-loop load generator. Requests start at a constant rate,
// whether or not earlier requests have finished. Each latency is measured from the request's
// scheduled start. A stalled system therefore cannot hide its delays by slowing down the benchmark
// (coordinated omission).
#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <ostream>

#include <fmt/format.h>

#include "runtime/base/histogram.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

constexpr bool is_quick_build = MAINSTAY_QUICK;
constexpr std::size_t histogram_columns = 40;
// The pause between passes of the send loop. Each pass starts all requests that are due.
constexpr Millis start_step{1};

struct BenchOptions {
  std::string collection, duration = "10s", wait = "5s";
  std::uint64_t rate = 1000, keys = 10'000, value_bytes = 128, reads = 0, in_flight_max = 2000;
};

// Collects the latencies and failures of the requests. It is thread-safe, because responses arrive
// on the client's thread.
class Tally {
 public:
  void started() {
    const std::lock_guard lock{mutex_};
    ++open_;
  }
  void done(bool good, std::uint64_t micros) {
    const std::lock_guard lock{mutex_};
    --open_;
    histogram_.record(micros);
    if (!good) ++failed_;
    idle_.notify_all();
  }
  std::size_t open() const {
    const std::lock_guard lock{mutex_};
    return open_;
  }
  bool wait(Millis most) {
    std::unique_lock lock{mutex_};
    return idle_.wait_for(lock, most, [this] { return open_ == 0; });
  }
  Histogram histogram() const {
    const std::lock_guard lock{mutex_};
    return histogram_;
  }
  std::uint64_t failed() const {
    const std::lock_guard lock{mutex_};
    return failed_;
  }

 private:
  mutable std::mutex mutex_;
  std::condition_variable idle_;
  Histogram histogram_;       // Guarded by `mutex_`.
  std::size_t open_ = 0;      // The number of outstanding requests. Guarded by `mutex_`.
  std::uint64_t failed_ = 0;  // Guarded by `mutex_`.
};

// Sends the requests of one benchmark. Request n is due n / rate seconds after the start.
class Load {
 public:
  Load(Run& run, client::Session& session, const BenchOptions& options, Millis wait)
      : run_{run},
        session_{session},
        options_{options},
        wait_{wait},
        prefix_{new_operation_id(run)},
        body_{"{\"bench\":\"" + std::string(options.value_bytes, 'x') + "\"}"},
        tally_{std::make_shared<Tally>()} {}

  // Sends requests for `duration`. Returns the elapsed time, including the wait for the last
  // responses.
  Millis go(Millis duration) {
    const sys::Clock& clock = run_.world.clock;
    const MonotonicTime begin = clock.monotonic();
    const auto all = static_cast<std::uint64_t>(duration.count()) * options_.rate / 1000;
    while (count_ < all) {
      const auto passed = clock.monotonic() - begin;
      const auto due = std::min<std::uint64_t>(
          all, static_cast<std::uint64_t>(std::chrono::duration<double>(passed).count() *
                                          static_cast<double>(options_.rate)) +
                   1);
      while (count_ < due) start(begin);
      run_.world.pause(start_step);
    }
    tally_->wait(wait_ + Millis{1000});
    return std::chrono::duration_cast<Millis>(clock.monotonic() - begin);
  }

  const Tally& tally() const { return *tally_; }
  // Returns the number of requests that were not sent because of the in-flight limit.
  std::uint64_t shed() const { return shed_; }

 private:
  void start(MonotonicTime begin) {
    const std::uint64_t n = count_++;
    const auto scheduled = begin + std::chrono::nanoseconds{n * 1'000'000'000 / options_.rate};
    // A request above the in-flight limit is not sent ("shed"). The report counts it as failed, so
    // that an overload cannot improve the results.
    if (tally_->open() >= options_.in_flight_max) {
      ++shed_;
      return;
    }
    const bool read = run_.world.random.next() % 100 < options_.reads;
    http::Call call{
        read ? http::Method::get : http::Method::put,
        record_target(options_.collection,
                      "bench-" + std::to_string(run_.world.random.next() %
                                                std::max<std::uint64_t>(options_.keys, 1)))};
    if (!read) {
      call.headers.emplace_back("Content-Type", "application/json");
      call.headers.emplace_back("Idempotency-Key", prefix_ + "/" + std::to_string(n));
      call.body = body_;
    }
    const auto& endpoints = session_.endpoints();
    tally_->started();
    session_.send(
        endpoints[n % endpoints.size()], std::move(call), wait_,
        [tally = tally_, scheduled, read,
         &clock = run_.world.clock](const Result<http::Reply>& reply) {
          const auto took = clock.monotonic() - scheduled;
          const bool good = reply && (reply->status < 300 || (read && reply->status == 404));
          tally->done(good,
                      static_cast<std::uint64_t>(std::chrono::duration_cast<Micros>(took).count()));
        });
  }

  Run& run_;
  client::Session& session_;
  const BenchOptions& options_;
  const Millis wait_;
  const std::string prefix_;
  const Bytes body_;
  const std::shared_ptr<Tally> tally_;
  std::uint64_t count_ = 0, shed_ = 0;
};

std::string millis_text(double micros) {
  return fmt::format("{:.2f} ms", micros / 1000);
}

std::string histogram_text(const Histogram& histogram) {
  std::uint64_t most = 1;
  const auto bands = histogram.bands();
  for (const Histogram::Band& band : bands) most = std::max(most, band.count);
  std::vector<Row> rows;
  rows.reserve(bands.size());
  for (const Histogram::Band& band : bands)
    rows.push_back({millis_text(static_cast<double>(band.from)), std::to_string(band.count),
                    std::string(band.count * histogram_columns / most, '#')});
  std::string text = table_text(rows);
  if (!text.empty()) text.pop_back();
  return text;
}

constexpr std::pair<const char*, double> quantiles[] = {
    {"p50", 0.5}, {"p90", 0.9}, {"p99", 0.99}, {"p999", 0.999}};

int report(const Run& run, const BenchOptions& options, const Load& load, Millis took) {
  const Histogram histogram = load.tally().histogram();
  const std::uint64_t failed = load.tally().failed() + load.shed() + load.tally().open();
  const double rate = took.count() == 0 ? 0
                                        : static_cast<double>(histogram.total()) * 1000 /
                                              static_cast<double>(took.count());
  json::Value latency = json::Value::object();
  std::string line = "latency from the intended start: ";
  for (const auto& [name, share] : quantiles) {
    latency.set(std::string{name} + "_us", number(histogram.quantile(share)));
    line +=
        fmt::format("{} {}, ", name, millis_text(static_cast<double>(histogram.quantile(share))));
  }
  latency.set("max_us", number(histogram.max()));
  latency.set("mean_us", number(static_cast<std::uint64_t>(histogram.mean())));
  line += "max " + millis_text(static_cast<double>(histogram.max()));
  json::Array bands;
  for (const Histogram::Band& band : histogram.bands())
    bands.push_back(json::Value::object({{"from_us", number(band.from)},
                                         {"to_us", number(band.to)},
                                         {"count", number(band.count)}}));
  print(run,
        json::Value::object({{"rate_wanted", number(options.rate)},
                             {"rate", number(static_cast<std::uint64_t>(rate))},
                             {"answered", number(histogram.total())},
                             {"failed", number(failed)},
                             {"latency", latency},
                             {"histogram", json::Value::array(std::move(bands))}}),
        fmt::format("{} answered in {:.1f} s ({:.0f}/s of {}/s), {} failed\n{}\n{}",
                    histogram.total(), static_cast<double>(took.count()) / 1000, rate, options.rate,
                    failed, line, histogram_text(histogram)));
  return failed == 0 ? 0 : 1;
}

Result<int> bench(Run& run, const BenchOptions& options) {
  TRY_ASSIGN(const Millis duration, config::parse_duration(options.duration));
  TRY_ASSIGN(const Millis wait, config::parse_duration(options.wait));
  TRY_ASSIGN(client::Session * session, run.session());
  // Checks that the collection exists, so that the command fails once instead of on every request.
  TRY(run.get(collection_target(options.collection)));
  if (run.plan)
    return print_plan(
        run, fmt::format("send load to {0} for {1} and overwrite its records bench-0 to bench-{2}",
                         options.collection, options.duration, options.keys - 1));
  if (is_quick_build)
    print_notice(run,
                 "this is the quick build of ./quickstart and ./check, which is mostly unoptimized "
                 "and not for production. For meaningful figures, use the packages");
  Load load{run, *session, options, wait};
  const Millis took = load.go(duration);
  return report(run, options, load, took);
}

}  // namespace

void add_bench_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<BenchOptions>();
  CLI::App* command = app.add_subcommand(
      "bench",
      "Measure latency under a constant request rate. The command writes records named `bench-N` "
      "to the collection. The latency of a request is measured from its scheduled start, so it "
      "includes any delay in sending it.");
  command
      ->add_option("collection", options->collection,
                   "Name of an existing collection to use for the test.")
      ->required();
  command
      ->add_option("--rate", options->rate,
                   "Total number of requests to send per second, spread over all endpoints.")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  command->add_option("--duration", options->duration, "Duration of the benchmark, such as 30s.")
      ->capture_default_str();
  command->add_option("--reads", options->reads, "Set the percentage of requests that are reads.")
      ->check(CLI::Range(0, 100))
      ->capture_default_str();
  command
      ->add_option("--keys", options->keys,
                   "Number of different records that the benchmark reads and writes.")
      ->check(CLI::Range(std::int64_t{1}, std::int64_t{INT64_MAX}))
      ->capture_default_str();
  command
      ->add_option("--value-bytes", options->value_bytes, "Size of each written value, in bytes.")
      ->check(CLI::Range(0, 1 << 19))
      ->capture_default_str();
  command
      ->add_option(
          "--wait", options->wait,
          "Maximum time to wait for a response. A request that takes longer counts as failed.")
      ->capture_default_str();
  command
      ->add_option("--in-flight", options->in_flight_max,
                   "Limit the number of outstanding requests. Requests above the limit are not "
                   "sent and count as failed.")
      ->check(CLI::Range(1, 4000))
      ->capture_default_str();
  add_plan(run, command);
  on(run, command, [&run, options] { return bench(run, *options); });
}

}  // namespace mainstay::tool
