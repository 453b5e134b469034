#include "runtime/cluster/sla_report.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::cluster::service_levels {

namespace {

// The tolerance for comparing the current time with recorded times. It is needed because the
// caller's clock may be less accurate than the clocks of the nodes.
constexpr std::chrono::minutes clock_error_max{5};
// A report is marked as stale if its measurements end more than this long before they should. The
// value exceeds `clock_error_max` plus the one minute by which the measurements normally lag.
constexpr std::chrono::minutes report_stale_after{10};

bool overlaps(const Span& a, const Span& b) {
  return a.from < b.until && b.from < a.until;
}

// Returns the part of the month that has complete measurements. It starts with the first recorded
// span. It ends `settled_after` before the end of the last span, because some nodes may not have
// reported that final period yet.
Span measured_part(const std::vector<Span>& served, const Span& month) {
  // `known` starts inverted, and grows to cover all spans.
  Span known{month.until, month.from};
  for (const Span& span : served)
    known = {std::min(known.from, span.from), std::max(known.until, span.until)};
  return {std::max(known.from, month.from), std::min(known.until - settled_after, month.until)};
}

// Returns the parts of `measured` between a take-over and the next time that this cluster served.
std::vector<Span> spans_taken_over(const std::vector<Span>& served, const Span& measured,
                                   const std::vector<WallTime>& take_overs) {
  std::vector<Span> spans;
  for (const WallTime time : take_overs) {
    Span span{std::max(time, measured.from), measured.until};
    for (const Span& one : served)
      if (one.until >= time) span.until = std::min(span.until, one.from);
    if (span.from < span.until && (spans.empty() || spans.back().until <= span.from))
      spans.push_back(span);
  }
  return spans;
}

json::Value seconds_value(WallTime::duration length) {
  return json::Value::number(fmt::format("{:.1f}", std::chrono::duration<double>{length}.count()));
}

// Returns the percentage with four decimal places. It is rounded down, so that only a month without
// outages has 100 %.
json::Value percent_value(WallTime::duration part, WallTime::duration whole) {
  const auto share = static_cast<std::int64_t>(part / (whole / 1'000'000.0));
  return json::Value::number(fmt::format("{}.{:04}", share / 10'000, share % 10'000));
}

}  // namespace

std::optional<Month> month_of(const std::string& name) {
  const auto begin_of = [](const std::string& month) {
    return time_of(month + "-01T00:00:00.000Z");
  };
  const auto first = name.size() == 7 ? begin_of(name) : std::nullopt;
  if (!first) return std::nullopt;
  // 32 days after the first day of a month is always in the next month.
  const auto next = begin_of(time_text(*first + std::chrono::days{32}).substr(0, 7));
  if (!next) return std::nullopt;
  return Month{name, {*first, *next}};
}

std::optional<Month> month_at(WallTime time) {
  return month_of(time_text(time).substr(0, 7));
}

Clocks clocks_of(const json::Value& status) {
  Clocks clocks{time_of(text_of(status, "time")), {}};
  for (const json::Value& span : json::items_at(status, "uncertain"))
    clocks.uncertain.push_back({time_of(text_of(span, "from")).value_or(WallTime{}),
                                time_of(text_of(span, "until")).value_or(WallTime::max())});
  return clocks;
}

Result<Report> report_of(const Month& month, std::vector<Span> served, const Clocks& clocks,
                         WallTime now, const std::vector<WallTime>& take_overs) {
  // A span that was recorded while the clocks were ahead lies in the future, and the gap before it
  // would count as an outage. The report therefore fails if a period of wrong clocks overlaps the
  // month and reaches beyond the present. Otherwise, the spans that start in the future are
  // dropped.
  for (const Span& period : clocks.uncertain)
    if (overlaps(period, month.span) && period.until > now + clock_error_max)
      return fail(Errc::conflict,
                  "cannot measure the availability while the cluster's clocks are wrong. Run "
                  "`mainstay doctor`");
  if (clocks.now)
    std::erase_if(served, [latest = *clocks.now + clock_error_max](const Span& span) {
      return span.from > latest;
    });
  Report report{month, measured_part(served, month.span), {}, {}, false};
  if (report.measured.until <= report.measured.from)
    return fail(Errc::not_found, "there is no availability data for " + month.name +
                                     ". To collect this data, run a service of the kind '" + kind +
                                     "' for at least one minute");
  const WallTime expected = std::min(std::max(now, clocks.now.value_or(now)), month.span.until);
  report.stale = expected - report.measured.until > report_stale_after;
  report.taken_over = spans_taken_over(served, report.measured, take_overs);
  served.insert(served.end(), report.taken_over.begin(), report.taken_over.end());
  if (report.taken_over == std::vector{report.measured})
    return fail(Errc::not_found, "there is no availability data for " + month.name +
                                     ", because the other region had taken over");
  for (const Span& gap : gaps_of(std::move(served), report.measured)) {
    report.down += gap.length();
    report.outages.push_back({gap, std::ranges::any_of(clocks.uncertain, [&gap](const Span& one) {
                                return overlaps(one, gap);
                              })});
  }
  return report;
}

json::Value to_value(const Report& report, std::string (*format_time)(WallTime)) {
  using json::Value;
  json::Array outages;
  for (const Outage& outage : report.outages) {
    outages.push_back(Value::object({{"from", Value::string(format_time(outage.span.from))},
                                     {"seconds", seconds_value(outage.span.length())}}));
    if (outage.uncertain) outages.back().set("uncertain", Value::boolean(true));
  }
  WallTime::duration length = report.measured.length();
  json::Array taken_over;
  for (const Span& span : report.taken_over) {
    length -= span.length();
    taken_over.push_back(Value::object({{"from", Value::string(format_time(span.from))},
                                        {"seconds", seconds_value(span.length())}}));
  }
  Value value =
      Value::object({{"month", Value::string(report.month.name)},
                     {"from", Value::string(format_time(report.measured.from))},
                     {"until", Value::string(format_time(report.measured.until))},
                     {"availability_percent", percent_value(length - report.down, length)},
                     {"down_seconds", seconds_value(report.down)},
                     {"outages", Value::array(std::move(outages))}});
  if (!taken_over.empty()) value.set("taken_over", Value::array(std::move(taken_over)));
  return value;
}

void add_budget(json::Value& object, const Report& report) {
  const WallTime::duration budget = report.month.span.length() / budget_divisor;
  object.set("target_percent", json::Value::number(target_percent));
  object.set("budget_seconds", seconds_value(budget));
  object.set("budget_remaining_seconds", seconds_value(budget - std::min(budget, report.down)));
  object.set("budget_exceeded", json::Value::boolean(report.down > budget));
  object.set("stale", json::Value::boolean(report.stale));
}

}  // namespace mainstay::cluster::service_levels
