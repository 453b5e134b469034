#include "runtime/lab/torture/sprint.hpp"

#include <utility>

#include <fmt/format.h>

#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr std::size_t clients_a_node = 2;

void add_time(const Answer& answer, Bands& bands) {
  if (answer.good())
    bands.add(Micros{static_cast<std::int64_t>((answer.ended - answer.began) / 1000)});
}

}  // namespace

Sprint::Sprint(const std::vector<config::Endpoint>& endpoints, std::string name)
    : name_{std::move(name)}, began_{sys::monotonic_now()}, unused_{began_} {
  for (std::size_t home = 0; home < endpoints.size(); ++home)
    couriers_.push_back(std::make_unique<Courier>(endpoints, home, unused_));
  speeds_.resize(endpoints.size() * clients_a_node);
  for (std::size_t i = 0; i < speeds_.size(); ++i)
    threads_.emplace_back([this, i] { run(i, speeds_[i]); });
}

Sprint::~Sprint() {
  stop();
}

void Sprint::run(std::size_t client, Speed& speed) {
  Courier& courier = *couriers_[client % couriers_.size()];
  const std::string target =
      fmt::format("/v1/collections/torture-sprint/records/{}-{}", name_, client);
  std::uint64_t number = 0;
  do {
    const std::string value = std::to_string(++number);
    add_time(courier.ask_quietly({http::Method::put, target, value,
                                  fmt::format("sprint-{}-{}-{}", name_, client, value)}),
             speed.writes);
    add_time(courier.ask_quietly({http::Method::get, target}), speed.reads);
  } while (!stopping_);
}

Speed Sprint::stop() {
  stopping_ = true;
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
  Speed all;
  all.lasted = std::chrono::duration_cast<Millis>(sys::monotonic_now() - began_);
  for (const Speed& one : speeds_) {
    all.writes.add(one.writes);
    all.reads.add(one.reads);
  }
  return all;
}

}  // namespace mainstay::torture
