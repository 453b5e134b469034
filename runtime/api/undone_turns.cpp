// A "turn" is one run of an actor's handler. It commits the actor's state together with its side
// effects. The state is the record KIND/KEY, and the kind's "mail" collection holds its messages
// and timers. The check walks back through the versions of the state after `target`, and looks for
// side effects in the commit of each version.
#include "runtime/api/undone_turns.hpp"

#include <set>

#include <fmt/format.h>

#include "runtime/api/reading.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::api {

namespace {

namespace mail = cluster::mail;

// Adds the kinds of side effects in the commit to `effects`. `actor` is "KIND/KEY". Release 0.7 can
// put the turns of several actors into one commit. The writes in such a commit count as effects of
// each of these actors.
void add_turn_effects(const record::StateReader& view, const record::Commit& commit,
                      const std::string& actor, std::set<std::string>& effects) {
  for (const record::Change& change : commit.changes) {
    // collection_of("") is the prefix of all mail collections. Outside of them, a change counts
    // unless it is the actor's own state or lies in an internal collection ("hub-…" or "_…").
    if (!change.collection.starts_with(mail::collection_of(""))) {
      if (ledger_in(view, change.collection))
        effects.insert("ledger entries");
      else if (!change.collection.starts_with("hub-") && !change.collection.starts_with('_') &&
               change.collection + "/" + change.key != actor)
        effects.insert("writes to other records");
    } else if (change.kind == record::ChangeKind::put && change.key.starts_with('m')) {
      // In a mail collection, the keys of messages begin with 'm'. Only a message that this actor
      // has sent counts.
      const auto row = record::record_at(view, change.collection, change.key, commit.revision);
      if (row && *row && mail::row_of(change.key, (*row)->value.view()).sender == actor)
        effects.insert("messages");
    }
  }
}

}  // namespace

std::string objection_to_restore(const record::StateReader& view, const std::string& kind,
                                 const std::string& key, record::Revision target) {
  const auto current = view.find_record(kind, key);
  if (!current || !mail::check_kind(kind) || !mail::check_key(key)) return {};
  const std::string actor = kind + "/" + key;
  const auto declared =
      view.find_record(record::system_collection::collections, mail::collection_of(kind));
  // Object to the restore if the actor is deleted, and the collection with its kind's messages and
  // timers was removed or created again after `target`.
  if (current->tombstone && declared &&
      (declared->tombstone ? declared->revision : declared->created_revision) > target)
    return "the actor " + actor +
           " was deleted with its kind, and a restore does not bring back its timers and messages";
  if (!view.find_collection(mail::collection_of(kind))) return {};
  std::set<std::string> effects;
  bool is_unknown = false;
  // Collects the side effects of one version, and returns true to continue with the next older one.
  // Commits up to the revision `floor` have expired, so their effects are unknown.
  const auto inspect_version = [&](const record::Record& version) {
    if (version.revision <= target) return false;
    const auto author = record::decode_author(version.author.view());
    // A version that was not written by an actor has no side effects, and is skipped. The exception
    // is a deletion by an operator, which also removes the actor's timers. The scan below finds the
    // tombstones of those timers. If the deletion is older than the retention window, the
    // tombstones may have expired, so its effects are unknown.
    const bool is_old_deletion = version.tombstone && version.revision <= view.counters().floor;
    if (author && author->kind != record::AuthorKind::actor && !is_old_deletion) return true;
    is_unknown = version.revision <= view.counters().floor;
    if (is_unknown) return false;
    view.scan_commits(version.revision - 1, [&](const record::Commit& commit) {
      add_turn_effects(view, commit, actor, effects);
      return false;
    });
    return true;
  };
  if (inspect_version(*current)) view.scan_history(kind, key, current->revision, inspect_version);
  // A timer that has fired or was cancelled remains visible as a tombstone.
  view.scan_records(mail::collection_of(kind), mail::timer_name(key, ""), "",
                    [&](std::string_view, const record::Record& timer) {
                      if (timer.revision > target) effects.insert("timers");
                      return timer.revision <= target;
                    });
  if (!effects.empty())
    return fmt::format("the later turns of the actor {} had {}, which a restore does not undo",
                       actor, fmt::join(effects, " and "));
  if (!is_unknown) return {};
  return "the cluster no longer knows whether the later turns of the actor " + actor +
         " had timers, messages or other writes";
}

}  // namespace mainstay::api
