// Derives the state of a lot from its quality results. The comment on fill_lot() in from_facts.hpp
// defines test, run, verdict and disposition. A "release" is a result with the disposition
// "released". A release "covers" an earlier result if that result counts as released too.
#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <tuple>

#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/from_facts.hpp"
#include "runtime/integration/canonical/lattice.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// Returns the number of the result's run, or 0 if it has none.
std::uint64_t run_of(const Value& result) {
  const Value* run = result.find("run");
  std::uint64_t number = 0;
  if (run != nullptr && run->is(Type::number))
    std::from_chars(run->text().data(), run->text().data() + run->text().size(), number);
  return number;
}

// Returns true if the disposition releases the lot, false if it rejects the lot, and nullopt if it
// decides nothing.
std::optional<bool> releases(const Value& result) {
  const std::string disposition = text_of(result, "disposition");
  // Rework is followed by another test, and the lot stays blocked until then.
  if (disposition.empty() || disposition == "rework") return std::nullopt;
  return disposition == "released";
}

// Finds the quality results that a later release covers. A release also covers the earlier runs of
// the same test, unless they have another item or a later time.
//
// For example, run 1 fails at 10:00 and run 2 is released at 11:00. Run 1 then no longer blocks the
// lot. If either result lacks an item or a time, that field does not prevent the release.
class LotReleases {
 public:
  explicit LotReleases(const Facts& results) {
    for (const Fact& result : results) {
      if (!releases(result.value).value_or(false)) continue;
      // Each release is stored twice: under its own item, and under "all items" for the results
      // that name no item.
      for (const Item& item : {Item{}, Item{text_of(result.value, "item")}}) {
        WallTime& latest = times_[test_of(result.value, item)][run_of(result.value)];
        latest = std::max(latest, time_of(text_of(result.value, "time")).value_or(WallTime::max()));
      }
    }
    // For each run, store the latest release time of that run and all later runs. cover() then
    // needs to look only at the first released run after a result.
    for (auto& [test, runs] : times_) {
      WallTime latest{};
      for (auto run = runs.rbegin(); run != runs.rend(); ++run)
        run->second = latest = std::max(latest, run->second);
    }
  }

  // Returns true if a later run of the same test was released, so that this result counts as
  // released too. A result without an item is covered by a release of any item. A result with an
  // item is covered by a release of that item, or by a release that names no item ("").
  bool cover(const Value& result) const {
    const std::string item = text_of(result, "item");
    return item.empty() ? cover(result, Item{}) : cover(result, item) || cover(result, "");
  }

 private:
  using Item = std::optional<std::string>;  // nullopt stands for all items.
  using Test = std::tuple<std::string, std::string, Item>;

  static Test test_of(const Value& result, const Item& item) {
    return {text_of(result, "characteristic"), text_of(result, "sample"), item};
  }
  bool cover(const Value& result, const Item& item) const {
    const auto runs = times_.find(test_of(result, item));
    if (runs == times_.end()) return false;
    const auto later = runs->second.upper_bound(run_of(result));
    return later != runs->second.end() &&
           time_of(text_of(result, "time")).value_or(WallTime{}) <= later->second;
  }

  // For each test and run, the time of the latest release in that run or a later one.
  std::map<Test, std::map<std::uint64_t, WallTime>> times_;
};

// Returns the status that the lot would have by this result alone, given the releases.
LotStatus status_by(const Fact& result, const LotReleases& released) {
  using Verdict = QualityFact::Verdict;
  std::string verdict = text_of(result.value, "verdict");
  if (verdict == "passed" && text_of(result.value, "disposition") == "rework") verdict = "hold";
  const Verdict known = verdict == "passed" ? Verdict::passed
                        : verdict == "hold" ? Verdict::hold
                                            : Verdict::failed;
  std::vector<DispositionFact> decisions;
  if (const auto own = releases(result.value)) decisions.push_back({result.key, *own});
  if (released.cover(result.value)) decisions.push_back({result.key, true});
  return lot_state({{result.key, known}}, decisions);
}

}  // namespace

bool fill_lot(Value& lot, const Facts& results, ItemUnits&, Uncounted&) {
  if (results.empty()) return false;
  const LotReleases released{results};
  // The result with the worst status decides. Among equal results, the newest one is used.
  const Fact* decides = &results.front();
  auto worst = std::tuple{LotStatus::unknown, std::uint64_t{0}, std::string_view{}};
  for (const Fact& result : results) {
    const auto now =
        std::tuple{status_by(result, released), run_of(result.value), std::string_view{result.key}};
    if (now < worst) continue;
    decides = &result;
    worst = now;
  }
  const LotStatus status = std::get<0>(worst);
  const auto set_field = [&lot](const char* name, const std::string& text) {
    if (text.empty())
      lot.erase(name);
    else
      lot.set(name, Value::string(text));
  };
  set_field("status", std::string{to_string(status)});
  set_field("result", text_of(decides->value, "result"));
  set_field("since", text_of(decides->value, "time"));
  set_field("reason",
            status > LotStatus::released ? text_of(decides->value, "characteristic") : "");
  if (const std::string item = text_of(decides->value, "item"); !item.empty())
    set_field("item", item);
  return true;
}

Facts results_for_item(const Facts& results, const std::string& item) {
  const LotReleases released{results};
  Facts own;
  for (const Fact& result : results) {
    const std::string named = text_of(result.value, "item");
    if (named.empty() ? !released.cover(result.value) : named == item) own.push_back(result);
  }
  return own;
}

void forget_lot(Value& lot) {
  lot.set("status", Value::string(std::string{to_string(LotStatus::unknown)}));
  for (const char* name : {"result", "since", "reason"}) lot.erase(name);
}

}  // namespace mainstay::integration
