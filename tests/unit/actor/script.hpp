// Generates and interprets random scripts for actor turns. A script is a list of steps, and each
// step names a method of Turn and its arguments. serial_test.cpp runs the scripts concurrently.
// tests/system/actors/agreement_test.py runs them in the C++ and Python sandboxes and on a node.
#pragma once

#include <string>
#include <vector>

#include "runtime/actor/actor.hpp"
#include "runtime/base/random.hpp"

namespace mainstay::actor::script {

using json::Array;

inline Position position_in(const Json& object) {
  Position at;
  for (const auto& [name, value] : object.members()) at[name] = value.text();
  return at;
}

template <class Map>
Json object_of(const Map& map) {
  Json object = Json::object();
  for (const auto& [name, value] : map) object.set(name, value);
  return object;
}

inline void apply_effect(Turn& turn, const Array& step) {
  const std::string &verb = step[0].text(), &name = step[1].text();
  if (verb == "put") turn.put(name, step[2].text(), step[3]);
  if (verb == "patch") turn.patch(name, step[2].text(), step[3]);
  if (verb == "remove") turn.remove(name, step[2].text());
  if (verb == "post")
    turn.post(name, Decimal::parse(step[2].text()).value(), position_in(step[3]),
              position_in(step[4]));
  if (verb == "send")
    turn.send(name, step[2].text(), step[3].text(), step[4], step.size() > 5 ? step[5].text() : "");
  if (verb == "set_timer")
    turn.set_timer(name, std::chrono::seconds{std::stoi(step[2].text())}, step[3]);
  if (verb == "cancel_timer") turn.cancel_timer(name);
  if (verb == "refuse") turn.refuse(name);
}

inline Json run_step(Turn& turn, const Array& step) {
  const std::string &verb = step[0].text(), &name = step[1].text();
  if (verb == "get") return turn.get(name, step[2].text());
  if (verb == "find") return object_of(turn.find(name, step[2].text(), step[3]));
  if (verb == "balance") return turn.balance(name, position_in(step[2]));
  if (verb == "list") {
    const auto page = turn.list(name, step[2].text(), step[3].text(), std::stoul(step[4].text()));
    return {{"records", object_of(page)}, {"more", page.more}};
  }
  if (verb == "balances") {
    Array rows;
    for (const auto& [at, quantity] : turn.balances(name, position_in(step[2])))
      rows.push_back(Json::array({object_of(at), Json(quantity)}));
    return Json::array(std::move(rows));
  }
  apply_effect(turn, step);
  return {};
}

// Generates random scripts. They use the collection `things` with the index `by-tag`, and the
// ledger `stock`.
class Generator {
 public:
  struct Call {
    std::string key;
    Json steps;
  };

  // Each seed concentrates on a few kinds of steps, so that one conflict check does not hide a bug
  // in another.
  explicit Generator(std::uint64_t seed) : random_{seed} {
    const std::vector<std::vector<const char*>> themes{{"get", "put", "patch", "remove"},
                                                       {"list", "put", "put", "remove"},
                                                       {"find", "put", "put", "remove"},
                                                       {"balance", "balances", "post", "post"}};
    for (int count = 0; count < 2; ++count)
      for (const char* verb : themes[below(themes.size())]) verbs_.push_back(verb);
  }

  Call call() { return {actor(), steps(true)}; }

 private:
  static Json list(std::initializer_list<Json> items) {
    return Json::array(Array(items.begin(), items.end()));
  }
  std::size_t below(std::size_t count) { return random_.between(0, count - 1); }
  const char* one_of(std::initializer_list<const char*> texts) {
    return texts.begin()[below(texts.size())];
  }
  const char* actor() { return one_of({"k1", "k1", "k2", "k/3", "k4"}); }
  const char* key() { return one_of({"a", "a/1", "a/2", "a/3", "b"}); }
  // The two long tags differ only beyond the length that an index stores.
  std::string tag() { return below(2) == 0 ? "red" : std::string(90 + below(2), 'x'); }

  Json steps(bool may_send) {
    Array all;
    for (std::size_t left = 1 + below(3); left != 0; --left) all.push_back(step());
    if (may_send && below(5) == 0)
      all.push_back(list({"send", "script", actor(), "run", steps(false)}));
    if (below(20) == 0) all.push_back(list({"refuse", "no"}));
    return Json::array(std::move(all));
  }

  Json step() {
    const std::string verb = verbs_[below(verbs_.size())];
    if (verb == "get" || verb == "remove") return list({verb, "things", key()});
    if (verb == "put") return list({verb, "things", key(), {{"tag", tag()}, {"n", below(99)}}});
    if (verb == "patch") return list({verb, "things", key(), {{"tag", tag()}}});
    if (verb == "find") return list({verb, "things", "by-tag", tag()});
    if (verb == "list")
      return list({verb, "things", one_of({"", "a/"}), below(4) == 0 ? key() : "", 1 + below(2)});
    const char* lot = one_of({"L", "L", "L2"});
    const std::string from = one_of({"OUT", "OUT", "A"}), to = from == "A" ? "B" : "A";
    if (verb == "post")
      return list({verb,
                   "stock",
                   one_of({"1", "0.5"}),
                   {{"lot", lot}, {"at", from}},
                   {{"lot", lot}, {"at", to}}});
    Json at = Json::object();
    if (below(3) != 0) at.set("lot", lot);
    if (below(3) != 0) at.set("at", to);
    return list({verb, "stock", at});
  }

  SeededRandom random_;
  std::vector<const char*> verbs_;
};

}  // namespace mainstay::actor::script
