#include "runtime/integration/hub/commit.hpp"

#include <iterator>
#include <utility>

#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using record::Action;

Failure rejected_write(const record::Outcome& outcome) {
  return fail(
      Errc::internal,
      "the integration hub cannot save its changes, because the record store rejected the write: " +
          outcome.detail);
}

Result<Step> commit_actions(cluster::Port& port, const AdapterEpoch& epoch,
                            std::vector<Action> actions, std::vector<record::RecordCheck> checks,
                            Bytes author) {
  record::Command command;
  command.author = std::move(author);
  command.checks = std::move(checks);
  command.checks.push_back(check_of(epoch));
  command.actions = std::move(actions);
  TRY_ASSIGN(const record::Outcome outcome, port.commit(command));
  if (!outcome.refused) return Step::worked;
  if (is_over(outcome, command)) return Step::ended;
  return rejected_write(outcome);
}

record::RecordCheck unchanged_check(const record::StateReader& view, std::string_view collection,
                                    const std::string& key) {
  return record::guarded_put(view, collection, key, {}).checks.front();
}

std::size_t bytes_of(const Action& action) {
  return action.collection.size() + action.key.size() + action.value.size();
}

ActionGroups packed(ActionGroups groups) {
  ActionGroups commits;
  std::size_t bytes = 0;
  for (std::vector<Action>& group : groups) {
    std::size_t more = 0;
    for (const Action& action : group) more += bytes_of(action);
    const bool fits = !commits.empty() &&
                      commits.back().size() + group.size() <= commit_actions_max &&
                      bytes + more <= commit_bytes_max;
    if (!fits) {
      commits.emplace_back();
      bytes = 0;
    }
    bytes += more;
    std::move(group.begin(), group.end(), std::back_inserter(commits.back()));
  }
  return commits;
}

Result<Step> commit_groups(cluster::Port& port, const AdapterEpoch& epoch, ActionGroups groups) {
  for (std::vector<Action>& actions : packed(std::move(groups))) {
    TRY_ASSIGN(const Step step, commit_actions(port, epoch, std::move(actions)));
    if (step == Step::ended) return step;
  }
  return Step::worked;
}

}  // namespace mainstay::integration
