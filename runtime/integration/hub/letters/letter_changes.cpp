#include "runtime/integration/hub/letters/letter_changes.hpp"

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/integration/hub/outbound/postings.hpp"
#include "runtime/integration/hub/outbound/results.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

using json::Value;

// Adds a patch that applies only while the dead letter is waiting for an operator, and not during a
// retry.
void change_parked(record::Command& command, const LetterName& name, const Value& patch) {
  record::add_patch(command, hub::letters, name.key(), patch, to_string(LetterState::parked));
}

// Returns the dead letter, or fails if its body is truncated. With `may_read_again`, a truncated
// inbound message is accepted, because the source can read it again.
Result<LetterRow> whole_letter(const record::StateReader& view, const LetterName& name,
                               bool may_read_again = false) {
  TRY_ASSIGN(const Value value, letter_named(view, name));
  TRY_ASSIGN(LetterRow row, letter_row(value));
  if (may_read_again ? row.is_replayable() : row.has_whole_body()) return row;
  return fail(
      Errc::precondition_failed,
      "the dead letter stores only the beginning of the original message, which has " +
          std::to_string(row.body_bytes) +
          " bytes. Have the sender send it again with a new ID or version. If the source "
          "still has the message, you can also read it again with: mainstay flow backfill " +
          name.adapter + " --type " + row.type);
}

// Checks the edited body of an outbound dead letter. It becomes the operation's document again, so
// it must be JSON and meet the size limit of an operation.
Result<void> check_document(const std::string& body) {
  const auto document = json::parse(body);
  if (!document)
    return fail(Errc::invalid_argument,
                "the new body of an outbound dead letter must be a JSON document, but it is " +
                    document.error().message);
  const std::size_t bytes = json::to_text(*document).size();
  if (is_parkable(*document, bytes)) return {};
  return fail(Errc::too_large,
              "the document is too large (" + std::to_string(bytes) +
                  " bytes). The hub stores the document twice, so twice its size must not exceed " +
                  std::to_string(effect_bytes_max) +
                  " bytes. Shorten the document, or change the export mapping to split it");
}

// Some documents are sent as a series of outbound operations, such as one per item followed by a
// final confirmation. The series is called a posting, and each operation a step. This field marks a
// dead letter that stands for all remaining steps.
constexpr const char* rest_of_posting = "rest_of_posting";
// The maximum number of steps that one command discards.
constexpr std::size_t discarded_steps_max = 50;

// Adds the writes that take `step`, one outbound operation of a series, out of the delivery queue.
// They also give it the state `state` and store its result.
void stop_step(const record::StateReader& view, record::Command& command, EffectRow step,
               EffectState state, Value patch, const std::string& now) {
  patch.set("state", Value::string(std::string{to_string(state)}));
  patch.set("open", Value{});
  set_if_any(patch, "results", step.results);
  record::add_patch(command, hub::effects, effect_key(step.adapter, step.key), patch,
                    to_string(step.state));
  step.state = state;
  command.actions.append_range(result_changes(view, step, now));
}

void discard_step(const record::StateReader& view, record::Command& command, const EffectRow& step,
                  const std::string& who, const std::string& now) {
  stop_step(view, command, step, EffectState::refused,
            Value::object({{"finished", Value::string(now)},
                           {"detail", Value::string("discarded by " + who)}}),
            now);
}

// Turns the step after a discarded one into a dead letter, because sending it could do harm. For
// example, if the step that sets an item's quantity was discarded, the final step would book the
// whole delivery as shipped.
void hold_step(const record::StateReader& view, record::Command& command, EffectRow step,
               const std::string& discarded, const std::string& now) {
  step.detail = fmt::format(
      "the earlier step '{}' of this posting was discarded. If you have done that step in the "
      "external system, replay this dead letter. To give up the remaining steps, discard it",
      discarded);
  stop_step(view, command, step, EffectState::parked,
            Value::object({{"detail", Value::string(step.detail)}}), now);
  Value letter = to_value(letter_of_step(step, LetterClass::conflict, now));
  letter.set(rest_of_posting, Value::boolean(true));
  command.actions.push_back(
      put_action(hub::letters, letter_key(step.adapter, "out", step.key), letter));
}

}  // namespace

Result<Value> letter_named(const record::StateReader& view, const LetterName& name) {
  auto row = record::find_value(view, hub::letters, name.key());
  if (row && row->is(json::Type::object)) return *std::move(row);
  return fail(Errc::not_found,
              "adapter '" + name.adapter + "' has no dead letter '" + name.letter + "'");
}

Result<record::Command> replay_letter(const record::StateReader& view, const LetterName& name) {
  TRY_ASSIGN(const LetterRow row, whole_letter(view, name, true));
  record::Command command;
  change_parked(command, name, letter_patch(LetterState::replay, row.last));
  return command;
}

Result<record::Command> discard_letter(const record::StateReader& view, const LetterName& name,
                                       const std::string& who, const std::string& now) {
  TRY_ASSIGN(const Value row, letter_named(view, name));
  record::Command command;
  change_parked(command, name, letter_patch(LetterState::discarded, now));
  const std::string effect = effect_key(name.adapter, text_of(row, "id"));
  const auto stored = record::find_value(view, hub::effects, effect);
  if (!name.letter.starts_with("out/") || !stored) return command;
  EffectRow discarded = effect_row(*stored).value_or(EffectRow{});
  discarded.adapter = name.adapter;
  discarded.key = text_of(row, "id");
  // After a take-over, the other region's state of the operation can replace `parked`. If that
  // region has finished the operation, only the dead letter is left to close.
  discarded.state = effect_state_of(text_of(*stored, "state")).value_or(EffectState::parked);
  if (discarded.state == EffectState::acknowledged || discarded.state == EffectState::refused)
    return command;
  discard_step(view, command, discarded, who, now);
  // Discarding a failed operation turns the next step of its series into a dead letter, which is
  // marked `rest_of_posting`. If the operator discards that one too, and its step was never sent,
  // the remaining steps are discarded with it.
  const bool gives_up = json::flag_at(row, rest_of_posting) && discarded.attempt == 0;
  std::size_t steps_to_discard = gives_up ? discarded_steps_max : 0;
  for (EffectRow& step : later_steps(view, discarded)) {
    step.results = discarded.results;
    // Once `steps_to_discard` is used up, the next step becomes a dead letter, and the loop ends.
    if (steps_to_discard-- == 0) {
      hold_step(view, command, step, discarded.key, now);
      break;
    }
    discard_step(view, command, step, who, now);
  }
  return command;
}

Result<record::Command> edit_letter(const record::StateReader& view, const LetterName& name,
                                    const LetterEdit& edit) {
  TRY_ASSIGN(const LetterRow row, whole_letter(view, name));
  if (name.letter.starts_with("out/")) TRY(check_document(edit.body));
  Value patch = Value::object({{"edited", Value::boolean(true)}});
  patch.set("body", Value::string(edit.body));
  if (edit.content_type) patch.set("content_type", Value::string(*edit.content_type));
  patch.set("revision", Value::number(row.revision + 1));
  if (json::to_text(patch).size() > commit_bytes_max)
    return fail(Errc::too_large,
                "the edit is too large. The new body and content type of the dead letter together "
                "must not exceed " +
                    std::to_string(commit_bytes_max) +
                    " bytes. Correct the message in the source system instead");
  record::Command command;
  change_parked(command, name, patch);
  // The commit fails if another edit has changed the dead letter's revision in the meantime.
  command.checks.back().condition.fields.push_back(
      {"/revision", Bytes{std::to_string(row.revision)}});
  return command;
}

}  // namespace mainstay::integration
