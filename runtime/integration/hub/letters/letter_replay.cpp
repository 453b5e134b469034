#include "runtime/integration/hub/letters/letter_replay.hpp"

#include <functional>
#include <utility>

#include "runtime/base/json_members.hpp"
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
  return (!letter.needs_confirmation() || text_of(command.arguments, "letter") == key) &&
         letter.last <= command.at && is_meant(command.arguments, key, letter);
}

struct ReplayBatch {
  std::vector<Action> actions = {};
  std::string reached = {};  // The key of the last dead letter in this or an earlier batch.
  bool more = false;
};

// Returns one commit's patches that mark the selected dead letters after the key `after`.
ReplayBatch next_replay_batch(
    const record::StateReader& view, const std::string& adapter, const std::string& after,
    const std::function<bool(std::string_view key, const LetterRow&)>& selects) {
  ReplayBatch batch{.reached = after};
  std::size_t bytes = 0;
  const auto visit = [&](std::string_view key, const Value& value, const record::Record& record) {
    const auto letter = letter_row(value);
    if (!letter || letter->state != LetterState::parked || !letter->is_replayable() ||
        !selects(key, *letter))
      return true;
    // The whole row counts towards the size limit, because applying the patch reads it.
    bytes += record.value.size();
    batch.more = batch.actions.size() == letters_replayed_max ||
                 (!batch.actions.empty() && bytes > commit_bytes_max);
    if (batch.more) return false;
    batch.reached = key;
    batch.actions.push_back(patch_action(hub::letters, std::string{key},
                                         letter_patch(LetterState::replay, letter->last)));
    return true;
  };
  scan_open(view, hub::letters, adapter, visit, after);
  return batch;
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

Result<Step> resume_held(cluster::Port& port, const AdapterEpoch& epoch, std::string_view hash,
                         bool inbound) {
  const auto resumes = [hash, inbound](std::string_view, const LetterRow& letter) {
    return letter.resumes_under(hash) && (letter.direction == "in") == inbound;
  };
  for (ReplayBatch batch{.more = true}; batch.more;) {
    {
      TRY_ASSIGN(const auto view, port.view());
      batch = next_replay_batch(*view, epoch.adapter, batch.reached, resumes);
    }
    if (batch.actions.empty()) break;
    TRY_ASSIGN(const Step step, commit_actions(port, epoch, std::move(batch.actions)));
    if (step == Step::ended) return step;
  }
  return Step::idle;
}

Result<Step> replay_letters(cluster::Port& port, const AdapterEpoch& epoch, CommandRow command) {
  ReplayBatch batch;
  Bytes author;
  {
    TRY_ASSIGN(const auto view, port.view());
    author =
        author_of_replay(view->find_record(hub::commands, command_key(command)), epoch.adapter);
    batch = next_replay_batch(*view, epoch.adapter, text_of(command.progress, "reached"),
                              std::bind_front(is_due, std::cref(command)));
  }
  auto& [actions, reached, more] = batch;
  // The progress field "released" counts the dead letters that all batches have marked for a retry.
  const std::uint64_t released = json::number_at(command.progress, "released") + actions.size();
  command.progress = Value::object({{"released", Value::number(released)}});
  command.state = more && !MUTANT(bulk_replay_stops_early) ? "running" : "done";
  if (command.state == "running") command.progress.set("reached", Value::string(reached));
  actions.push_back(put_action(hub::commands, command_key(command), to_value(command)));
  return commit_actions(port, epoch, std::move(actions), {}, std::move(author));
}

}  // namespace mainstay::integration
