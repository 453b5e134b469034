#include "runtime/integration/hub/letters/letter_replay.hpp"

#include <utility>

#include "runtime/base/mutant.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

constexpr std::size_t letters_replayed_max = 100;  // The maximum number of dead letters per commit.

// Returns whether the command replays this dead letter. A dead letter that fails again gets a
// `last` time after the command's, so it is not selected twice. A dead letter that needs
// confirmation is replayed only if the command names it.
bool is_due(const CommandRow& command, std::string_view key, const LetterRow& letter) {
  return letter.state == LetterState::parked && letter.is_replayable() &&
         (!letter.needs_confirmation() || text_of(command.arguments, "letter") == key) &&
         letter.last <= command.at && is_meant(command.arguments, key, letter);
}

}  // namespace

bool is_meant(const Value& arguments, std::string_view key, const LetterRow& letter) {
  const auto fits = [&arguments](const char* name, std::string_view value) {
    const std::string wanted = text_of(arguments, name);
    return wanted.empty() || wanted == value;
  };
  const std::string until = text_of(arguments, "until");
  return fits("class", letter.kind) && fits("type", letter.type) &&
         fits("subject", letter.subject) && fits("trace", letter.trace) &&
         fits("direction", letter.direction) && fits("letter", key) &&
         letter.first >= text_of(arguments, "since") && (until.empty() || letter.first < until);
}

Bytes author_of_replay(const std::optional<record::Record>& request, std::string_view adapter) {
  if (!request) return {};
  auto author = record::decode_author(request->author.view());
  if (!author || !author->is_caller()) return {};
  author->via = adapter;
  return record::encode_author(*author);
}

Result<Step> replay_letters(cluster::Port& port, const AdapterEpoch& epoch, CommandRow command) {
  std::vector<Action> actions;
  std::size_t bytes = 0;
  bool more = false;
  // The key at which the previous batch ended. Earlier dead letters are not scanned again.
  std::string reached = text_of(command.progress, "reached");
  Bytes author;
  {
    TRY_ASSIGN(const auto view, port.view());
    author =
        author_of_replay(view->find_record(hub::commands, command_key(command)), epoch.adapter);
    scan_open(
        *view, hub::letters, epoch.adapter,
        [&](std::string_view key, const Value& value, const record::Record& record) {
          const auto letter = letter_row(value);
          if (!letter || !is_due(command, key, *letter)) return true;
          // The whole row counts towards the size limit, because applying the patch reads it.
          bytes += record.value.size();
          more = actions.size() == letters_replayed_max ||
                 (!actions.empty() && bytes > commit_bytes_max);
          if (more) return false;
          reached = key;
          actions.push_back(patch_action(hub::letters, std::string{key},
                                         letter_patch(LetterState::replay, letter->last)));
          return true;
        },
        std::string{reached});
  }
  // The progress field "released" counts the dead letters that all batches have marked for a retry.
  std::uint64_t released = actions.size();
  const Value* before =
      command.progress.is(json::Type::object) ? command.progress.find("released") : nullptr;
  if (before != nullptr) released += std::stoull(before->text());
  command.progress = Value::object({{"released", Value::number(released)}});
  command.state = more && !MUTANT(bulk_replay_stops_early) ? "running" : "done";
  if (command.state == "running") command.progress.set("reached", Value::string(reached));
  actions.push_back(put_action(hub::commands, command_key(command), to_value(command)));
  return commit_actions(port, epoch, std::move(actions), {}, std::move(author));
}

}  // namespace mainstay::integration
