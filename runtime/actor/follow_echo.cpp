#include "runtime/actor/follow_echo.hpp"

#include <algorithm>
#include <optional>

#include "runtime/cluster/mail_order.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::actor {

namespace mail = cluster::mail;

namespace {

constexpr int echo_turns_max = 16;

// Returns whether the change removes an actor's message, whose key starts with 'm'. The commit of a
// turn (one run of a handler) removes the message that it handled, which identifies the commit's
// cause.
bool is_handled_message(const record::Change& change) {
  return change.kind == record::ChangeKind::remove && change.key.starts_with('m') &&
         change.collection.starts_with(mail::collection_of(""));
}

// Returns the removal of the message that the commit `revision` handled. Returns nullopt if the
// commit is not an actor's turn or has expired from the change feed.
std::optional<record::Change> handled_message(const record::StateReader& view,
                                              record::Revision revision) {
  std::optional<record::Change> found;
  if (revision <= view.counters().floor) return found;
  view.scan_commits(revision - 1, [&found](const record::Commit& commit) {
    for (const record::Change& one : commit.changes)
      if (is_handled_message(one)) found = one;
    return false;
  });
  return found;
}

// Follows the causes of a commit backwards. Returns the revision of the nearest followed change
// whose record name satisfies `fits`, or 0.
template <class Fits>
record::Revision causing_change(const record::StateReader& view, record::Revision revision,
                                const Fits& fits) {
  for (int turns = 0; turns < echo_turns_max; ++turns) {
    const auto removal = handled_message(view, revision);
    if (!removal) break;
    const auto stored = record::record_at(view, removal->collection, removal->key, revision - 1)
                            .value_or(std::nullopt);
    if (!stored) break;
    // For a message that an actor sent, continue at the sender's commit. Any other message reports
    // a followed change, and its `sender` is the name of the changed record.
    revision = stored->created_revision;
    if (mail::is_sent(removal->key)) continue;
    const mail::Row change = mail::row_of(removal->key, stored->value.view());
    revision = mail::revision_of_change(change.queue);
    if (fits(change.sender)) return revision;
  }
  return 0;
}

}  // namespace

record::Revision echoed_change(const record::StateReader& view, const std::string& followed,
                               record::Revision revision) {
  return causing_change(view, revision, [&](const std::string& one) { return one == followed; });
}

bool is_looped(const record::StateReader& view, const cluster::Change& change,
               const record::Commit& commit) {
  if (std::ranges::none_of(commit.changes, is_handled_message)) return false;
  const std::string prefix = change.collection + "/";
  const auto fits = [&prefix](const std::string& one) { return one.starts_with(prefix); };
  return causing_change(view, change.revision, fits) != 0;
}

}  // namespace mainstay::actor
