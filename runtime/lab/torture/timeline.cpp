#include "runtime/lab/torture/timeline.hpp"

#include <algorithm>
#include <cmath>

namespace mainstay::torture {

namespace {

// Bucket i of a Bands histogram holds the latencies up to smallest_us * growth^i microseconds.
constexpr double smallest_us = 100;
constexpr double growth = 1.2;

}  // namespace

void Bands::add(Micros latency) {
  const double us = static_cast<double>(latency.count());
  const double at =
      us <= smallest_us ? 0 : std::ceil(std::log(us / smallest_us) / std::log(growth));
  ++bands_[std::min(count - 1, static_cast<std::size_t>(at))];
  ++total_;
  max_ = std::max(max_, latency);
}

void Bands::add(const Bands& other) {
  for (std::size_t i = 0; i < count; ++i) bands_[i] += other.bands_[i];
  total_ += other.total_;
  max_ = std::max(max_, other.max_);
}

Micros Bands::quantile(double share) const {
  const auto wanted = static_cast<std::uint64_t>(std::ceil(share * static_cast<double>(total_)));
  std::uint64_t seen = 0;
  for (std::size_t i = 0; i < count; ++i) {
    seen += bands_[i];
    if (seen >= wanted && seen > 0)
      return std::min(max_, Micros{static_cast<std::int64_t>(
                                smallest_us * std::pow(growth, static_cast<double>(i)))});
  }
  return max_;
}

Millis Timeline::since_begin(MonotonicTime time) const {
  return std::chrono::duration_cast<Millis>(time - begin_);
}

void Timeline::ended(MonotonicTime began, MonotonicTime now, RequestEnd end) {
  const auto took = std::chrono::duration_cast<Micros>(now - began);
  const std::lock_guard guard{mutex_};
  const bool late = end == RequestEnd::nothing || took > in_time;
  Second& second = second_of(now);
  second.latency.add(took);
  second.late += late ? 1 : 0;
  ++requests_;
  late_ += late ? 1 : 0;
  // Corrects for coordinated omission. A waiting client sends nothing, so an outage of any length
  // would count as only one late request per client. The requests that the client would have sent
  // meanwhile are therefore counted as late too, each at the time when its deadline passed.
  for (MonotonicTime over = began + pace_ + in_time; over < now; over += pace_) {
    Second& missed = second_of(over);
    ++missed.late;
    ++missed.unsent;
    ++requests_;
    ++late_;
  }
  if (end == RequestEnd::written) end_gap(writes_, now);
  if (end == RequestEnd::read) end_gap(reads_, now);
  if ((end == RequestEnd::error || end == RequestEnd::nothing) && errors_.size() < gaps_max)
    errors_.push_back(since_begin(now));
}

void Timeline::stop(MonotonicTime now) {
  const std::lock_guard guard{mutex_};
  end_gap(writes_, now);
  end_gap(reads_, now);
}

Timeline::Second& Timeline::second_of(MonotonicTime time) {
  const auto at =
      static_cast<std::size_t>(std::max<std::int64_t>(0, since_begin(time).count())) / 1000;
  if (seconds_.size() <= at) seconds_.resize(at + 1);
  return seconds_[at];
}

// Notes a response at `now`, and records the time since the previous response if it is long enough.
void Timeline::end_gap(Answers& answers, MonotonicTime now) const {
  // Threads may report their responses out of order.
  if (now < answers.last) return;
  const auto gap = std::chrono::duration_cast<Millis>(now - answers.last);
  if (gap >= gap_min && answers.gaps.size() < gaps_max)
    answers.gaps.push_back({since_begin(answers.last), gap});
  answers.last = now;
}

Millis Timeline::longest(const Answers& answers, Millis from, Millis to) {
  Millis longest{0};
  for (const Gap& gap : answers.gaps)
    if (gap.from <= to && gap.from + gap.lasted >= from) longest = std::max(longest, gap.lasted);
  return longest;
}

std::vector<Timeline::Second> Timeline::seconds() const {
  const std::lock_guard guard{mutex_};
  return seconds_;
}

std::uint64_t Timeline::requests() const {
  const std::lock_guard guard{mutex_};
  return requests_;
}

std::uint64_t Timeline::late() const {
  const std::lock_guard guard{mutex_};
  return late_;
}

Bands Timeline::overall() const {
  Bands all;
  for (const Second& second : seconds()) all.add(second.latency);
  return all;
}

Millis Timeline::longest_gap(Millis from, Millis to) const {
  const std::lock_guard guard{mutex_};
  return longest(writes_, from, to);
}

Millis Timeline::longest_read_gap(Millis from, Millis to) const {
  const std::lock_guard guard{mutex_};
  return longest(reads_, from, to);
}

std::uint64_t Timeline::errors(Millis from, Millis to) const {
  const std::lock_guard guard{mutex_};
  return static_cast<std::uint64_t>(std::count_if(
      errors_.begin(), errors_.end(), [&](Millis at) { return at >= from && at <= to; }));
}

Millis Timeline::longest_request(Millis from, Millis to) const {
  const std::lock_guard guard{mutex_};
  Micros longest{0};
  const auto last = static_cast<std::size_t>(to.count() / 1000);
  for (std::size_t i = static_cast<std::size_t>(from.count() / 1000);
       i <= last && i < seconds_.size(); ++i)
    longest = std::max(longest, seconds_[i].latency.max());
  return std::chrono::duration_cast<Millis>(longest);
}

std::vector<Gap> Timeline::gaps() const {
  const std::lock_guard guard{mutex_};
  return writes_.gaps;
}

}  // namespace mainstay::torture
