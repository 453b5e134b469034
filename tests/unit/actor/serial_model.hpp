// The reference model for actor scripts, which runs them one at a time on plain maps. It shares no
// logic with the runtime's transactions (Draft) or with the state machine.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "tests/unit/actor/script.hpp"

namespace mainstay::actor::script {

// Formats one change of the change feed for comparison. The key of a ledger entry is omitted, and a
// deletion has the value null.
inline std::string change_line(const std::string& collection, const std::string& key,
                               const Json& value) {
  return collection + " " + (collection == "stock" ? "" : key) + " " + json::canonical_text(value);
}

struct Store {
  std::map<std::string, Json> things;
  // The balances, by lot and location.
  std::map<std::pair<std::string, std::string>, Decimal> stock;
  std::map<std::string, std::int64_t> turns;
};

// Runs the script of one turn on a copy of the store.
class SerialTurn {
 public:
  static constexpr std::int64_t n_max = 93;  // The schema of `things` rejects larger values of `n`.

  SerialTurn(const Store& before, const Json& steps) : after{before} {
    // A worker sends its buffered writes with its next read, so a failed write ends the turn only
    // there. A `refuse` step before that read replaces the write's error.
    static const std::set<std::string> reads{"get", "list", "find", "balance", "balances"};
    for (const auto& step : steps.items()) {
      if (error && reads.contains(step.items()[0].text())) break;
      seen.push_back(run(step.items()));
    }
    for (const std::string& key : written_) {
      const Json value = get(key);
      if (!error && value.integer("n", 0) > n_max) error = Errc::invalid_argument;
      if (!value.is_null() || before.things.contains(key))
        changes.insert(change_line("things", key, value));
    }
    for (const auto& [at, quantity] : after.stock)
      if (!error && at.second != "OUT" && quantity.is_negative()) error = Errc::conflict;
  }

  Store after;
  Array seen;
  std::multiset<std::string> changes;
  std::vector<Generator::Call> sent;
  std::optional<Errc> error;
  bool has_failed = false;  // True if the error is a mistake of the script, and no rejection.

 private:
  Json run(const Array& step) {
    const std::string& verb = step[0].text();
    if (verb == "get") return get(step[2].text());
    if (verb == "list") return list(step[2].text(), step[3].text(), std::stoul(step[4].text()));
    if (verb == "find") return find(step[3].text());
    if (verb == "balance" || verb == "balances") return balances(step[2], verb == "balance");
    if (verb == "put" || verb == "patch" || verb == "remove")
      write(verb, step[2].text(), step.back());
    if (verb == "post") post(Decimal::parse(step[2].text())->rescaled(1).value(), step[3], step[4]);
    if (verb == "send") sent.push_back({step[2].text(), step[4]});
    if (verb == "refuse") std::tie(error, has_failed) = std::pair{Errc::conflict, false};
    return {};
  }

  Json get(const std::string& key) const {
    return after.things.contains(key) ? after.things.at(key) : Json{};
  }

  Json list(const std::string& prefix, const std::string& last, std::size_t limit) const {
    Json records = Json::object();
    std::size_t count = 0;
    for (const auto& [key, value] : after.things)
      if (key.starts_with(prefix) && key > last && ++count <= limit) records.set(key, value);
    return {{"records", records}, {"more", count > limit}};
  }

  Json find(const std::string& tag) const {
    Json records = Json::object();
    for (const auto& [key, value] : after.things)
      if (value.text("tag") == tag) records.set(key, value);
    return records;
  }

  Json balances(const Json& wanted, bool is_sum) const {
    Array rows;
    Decimal sum{0, 1};
    for (const auto& [position, quantity] : after.stock) {
      const auto& [lot, at] = position;
      if (quantity.is_zero() || wanted.text("lot", lot) != lot || wanted.text("at", at) != at)
        continue;
      rows.push_back(Json::array({Json{{"at", at}, {"lot", lot}}, Json(quantity)}));
      sum = sum.plus(quantity).value();
    }
    return is_sum ? Json(sum) : Json(Json::array(std::move(rows)));
  }

  void write(const std::string& verb, const std::string& key, const Json& value) {
    written_.insert(key);
    if (verb == "put") after.things[key] = value;
    if (verb == "remove") after.things.erase(key);
    if (verb != "patch") return;
    if (!after.things.contains(key)) std::tie(error, has_failed) = std::pair{Errc::conflict, true};
    after.things[key].set("tag", value.at("tag"));
  }

  void post(const Decimal& quantity, const Json& from, const Json& to) {
    Decimal& source = after.stock[{from.text("lot"), from.text("at")}];
    Decimal& target = after.stock[{to.text("lot"), to.text("at")}];
    source = source.minus(quantity).value();
    target = target.plus(quantity).value();
    changes.insert(change_line("stock", "",
                               {{"lot", from.at("lot")},
                                {"quantity", quantity.to_string()},
                                {"from", {{"at", from.at("at")}}},
                                {"to", {{"at", to.at("at")}}}}));
  }

  std::set<std::string> written_;
};

}  // namespace mainstay::actor::script
