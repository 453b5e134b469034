#include "runtime/integration/hub/outbound/numbers.hpp"

#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// The limit on retries after conflicts with other workers that use the same series.
constexpr std::size_t tries_max = 100;
// At least this many numbers are skipped after a restore or a take-over. Such an event loses the
// latest writes (the lost period), so it is unknown how many numbers were used.
constexpr std::uint64_t lost_numbers_max = 100'000;
// The jump after a restore or take-over also grows by one number for each `time_per_number` since
// the counter began. Two restores of the same backup share no state, so only the time keeps their
// numbers apart.
constexpr Millis time_per_number{250};
// The assumed start time of a counter whose row may have been lost in a restore or take-over.
constexpr std::chrono::sys_days numbers_epoch{std::chrono::year{2025} / 1 / 1};

// Returns the value at which a series continues after a loss. `by_time` is 100,000 plus four for
// each second since the series began. It is used by itself if it is at least 100,000 above `last`.
// Otherwise, it is added to `last`. After one day, `by_time` is 445,600, so a `last` of 500 gives
// 445,600, and a `last` of 400,000 gives 845,600.
std::uint64_t number_after_loss(std::uint64_t last, WallTime since, WallTime now) {
  const std::uint64_t by_time =
      lost_numbers_max + static_cast<std::uint64_t>((now - std::min(since, now)) / time_per_number);
  return last + lost_numbers_max <= by_time ? by_time : last + by_time;
}

// The stored state of a series. `last` is the last number used, and `since` is the time at which
// the series began. `version` is the version of its row, or 0 if it has no row yet.
struct Series {
  std::string key;
  std::uint64_t last = 0;
  std::string since;
  record::Version version = 0;
};

// Reads a series, and applies the jump if its row predates a restore or a take-over. A missing row
// also causes a jump while the adapter is verifying a loss, because the row may have been lost.
Series series_of(const record::StateReader& view, const std::string& adapter, std::string key,
                 WallTime now) {
  Series series{std::move(key), 0, time_text(now)};
  const auto record = view.find_record(hub::numbers, series.key);
  const auto value = find_value(view, hub::numbers, series.key);
  if (!record || !value) {
    if (is_verifying_loss(view, adapter)) series.last = number_after_loss(0, numbers_epoch, now);
    return series;
  }
  series.version = record->version;
  series.since = text_of(*value, "since");
  if (const Value* last = value->find("last")) series.last = std::stoull(last->text());
  if (precedes_loss(view, *record))
    series.last =
        number_after_loss(series.last, time_of(series.since).value_or(numbers_epoch), now);
  return series;
}

// Returns the commit that stores the series. It fails if the row has changed since `view`.
record::Command put_series(const record::StateReader& view, const Series& series) {
  return record::guarded_put(view, hub::numbers, series.key,
                             Value::object({{"last", Value::number(series.last)},
                                            {"since", Value::string(series.since)}}));
}

// Returns whether the operation was first called before its series began, by a release without
// counters. It must keep the number with which it may have been sent.
bool is_older(const record::StateReader& view, const std::string& adapter, const std::string& name,
              const Series& series) {
  const auto row = find_effect(view, effect_key(adapter, name));
  return row && row->attempt > 1 && row->created < series.since;
}

}  // namespace

Result<bool> HubNumbers::commit(record::Command command) {
  command.checks.push_back(check_of(epoch_));
  TRY_ASSIGN(const record::Outcome outcome, port_.commit(command));
  if (!outcome.refused) return true;
  if (is_over(outcome, command))
    return fail(Errc::unavailable, "another node now runs the adapter " + epoch_.adapter);
  if (outcome.part == record::Part::check) return false;
  return rejected_write(outcome);
}

Result<void> HubNumbers::begin(const std::string& series) {
  record::Command command;
  {
    TRY_ASSIGN(const auto view, port_.view());
    const Series known = series_of(*view, epoch_.adapter, key_part(series), port_.wall());
    if (known.version != 0 || !view->find_collection(hub::numbers)) return {};
    command = put_series(*view, known);
  }
  TRY(commit(std::move(command)));  // The series exists even if another worker created it.
  return {};
}

Result<bool> HubNumbers::has_begun(const std::string& series) {
  TRY_ASSIGN(const auto view, port_.view());
  return find_value(*view, hub::numbers, key_part(series)).has_value();
}

Result<std::optional<std::uint64_t>> HubNumbers::number_of(const std::string& series,
                                                           const std::string& name) {
  const std::string key = key_part(series) + "/" + epoch_.adapter + "/" + key_part(name);
  for (std::size_t tried = 0; tried < tries_max; ++tried) {
    record::Command command;
    std::uint64_t number = 0;
    {
      TRY_ASSIGN(const auto view, port_.view());
      if (const auto known = find_value(*view, hub::numbers, key))
        return std::optional<std::uint64_t>{std::stoull(known->find("number")->text())};
      Series counted = series_of(*view, epoch_.adapter, key_part(series), port_.wall());
      // The collection is missing while the cluster's leader runs a release without counters.
      if (!view->find_collection(hub::numbers) || is_older(*view, epoch_.adapter, name, counted))
        return std::optional<std::uint64_t>{};
      number = ++counted.last;
      command = put_series(*view, counted);
    }
    record::add_put(command, hub::numbers, key,
                    Value::object({{"number", Value::number(number)},
                                   {"at", Value::string(time_text(port_.wall()))}}));
    TRY_ASSIGN(const bool done, commit(std::move(command)));
    if (done) return std::optional<std::uint64_t>{number};
  }
  return fail(Errc::busy, "cannot allocate the next sequence number from the counter '" + series +
                              "' because of repeated conflicts with other writers");
}

}  // namespace mainstay::integration
