#include "runtime/integration/hub/outbound/results.hpp"

#include <utility>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/record/dry_run.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

std::string result_letter_key(const LetterRow& letter) {
  return letter_key(letter.adapter, "export", letter.id + "@result");
}

Value result_value(const record::StateReader& view, const EffectRow& effect, bool is_looked_up) {
  std::string state{to_string(effect.state)};
  // The operation's state `refused` means that an operator has discarded it. If a later revision
  // exists, the result says "superseded" instead. That keeps applications from compensating for an
  // operation whose correction is about to be sent.
  if (effect.state == EffectState::refused)
    state = has_later_revision(view, effect) ? "superseded" : "discarded";
  Value result = Value::object({{"adapter", Value::string(effect.adapter)},
                                {"operation", Value::string(effect.key)},
                                {"type", Value::string(effect.type)},
                                {"source_collection", Value::string(effect.source_collection)},
                                {"source_key", Value::string(effect.source_key)},
                                {"state", Value::string(state)}});
  if (effect.state == EffectState::acknowledged)
    result.set("receipt", effect.receipt);
  else
    result.set("reason", Value::string(effect.detail));
  if (is_looked_up) result.set("looked_up", Value::boolean(true));
  return result;
}

// Returns why the write would fail, or "".
std::string obstacle_to_result(const record::StateReader& view, const Action& put) {
  if (put.collection.empty()) return "the export has no setting 'results'";
  const record::Outcome outcome = record::dry_run(view, record::single(put));
  return outcome.refused ? std::string{to_string(*outcome.refused)} + ": " + outcome.detail : "";
}

// Stores the result, which is the body of `letter`. If that would fail, it stores the dead letter
// instead.
std::vector<Action> store_result(const record::StateReader& view, const std::string& collection,
                                 LetterRow letter) {
  const std::string key = result_letter_key(letter);
  const Action put{record::ActionKind::put, collection, effect_key(letter.adapter, letter.id),
                   Bytes{letter.body}};
  if (const std::string obstacle = obstacle_to_result(view, put); !obstacle.empty()) {
    letter.state = LetterState::parked;
    letter.reason =
        "cannot store the result of this operation in '" + collection +
        "'. Correct that collection and replay the dead letter, which sends nothing: " + obstacle;
    return {put_action(hub::letters, key, to_value(letter))};
  }
  const auto earlier = find_letter(view, key);
  if (!earlier || !is_open(earlier->state)) return {put};
  return {put, patch_action(hub::letters, key, letter_patch(LetterState::resolved, letter.last))};
}

}  // namespace

// Finds the export by its collection and the name of its mapping. If none has that mapping but the
// collection has only one export, that export is used, because its mapping is assumed to have been
// replaced.
std::string results_collection(const AdapterDefinition& definition, const std::string& source,
                               std::string_view mapping) {
  std::vector<std::string> others;
  for (const ExportDefinition& exported : definition.exports) {
    if (exported.collection != source) continue;
    if (exported.mapping->name() == mapping.substr(0, mapping.rfind('@'))) return exported.results;
    others.push_back(exported.results);
  }
  return others.size() == 1 ? others.front() : "";
}

std::vector<Action> result_changes(const record::StateReader& view, const EffectRow& effect,
                                   const std::string& now, bool is_looked_up) {
  if (effect.results.empty()) return {};
  const Value result = result_value(view, effect, is_looked_up);
  const Action put = put_action(effect.results, effect_key(effect.adapter, effect.key), result);
  // A repair during reconciliation can send an acknowledged operation again. That must not replace
  // the stored result.
  if (const auto known = find_value(view, put.collection, put.key);
      known &&
      (*known == result || text_of(*known, "state") == to_string(EffectState::acknowledged)))
    return {};
  // The result travels as the body of a dead letter, which is stored only if the write would fail.
  LetterRow letter = letter_about_key(effect, "", {});
  letter.kind = to_string(LetterClass::refused);
  letter.first = letter.last = now;
  letter.body = put.value.view();
  letter.content_type = "application/json";
  return store_result(view, effect.results, std::move(letter));
}

std::vector<Action> replay_result(const record::StateReader& view,
                                  const AdapterDefinition& definition, const std::string& key,
                                  LetterRow letter, WallTime now) {
  if (key != result_letter_key(letter)) return {};
  const std::string collection = results_collection(definition, letter.type, letter.mapping);
  letter.last = time_text(now);
  return store_result(view, collection, std::move(letter));
}

}  // namespace mainstay::integration
