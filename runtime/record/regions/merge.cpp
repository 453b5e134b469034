// Applies the commits of the other region, which arrive in batches called pages. Each record keeps
// the version with the greatest timestamp, and a losing version is stored as a conflict. A commit
// is merged even if it violates a schema, a collection's limit or a ledger's lower bound.
//
// merge_commits() takes each commit (PageCommit) through three steps:
//
// 1. CommitMerger::stage() compares each change with the local record (`before`). It puts the
// winning changes into the Draft, which holds changes in memory until they are committed. The note_
// functions collect the conflicts.
// 2. follow_homes() applies the winning changes of homes to the caller's copy of the homes.
// 3. CommitMerger::write() commits the draft, and stores the write's outcome and the conflicts.
//
// Only steps 1 and 2 can fail, so a commit is merged either completely or not at all.
//
// Terms used in this file:
// - A conflict with the rule last_writer_wins expires automatically. With the rule home_region or
//   keep_both, it waits for a person's decision.
// - A home is the right to write to a collection. In a take-over, one region takes all homes from a
//   lost region, whose unsent commits may arrive later.
// - A fence cancels a pending write by blocking its idempotency key (`operation`).
// - A turn is one run of a durable actor's handler. It updates the actor's message queue, which is
//   a "hub-mail-" collection.
// - MUTANT(name) is false except in tests that inject the named bug.
#include <algorithm>
#include <deque>
#include <tuple>
#include <utility>

#include "runtime/base/mutant.hpp"
#include "runtime/record/actions.hpp"
#include "runtime/record/aging.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/fences.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/record/regions/conflict_rows.hpp"
#include "runtime/record/regions/region_apply.hpp"
#include "runtime/record/state_hash.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::record {

namespace {

// Returns the rule under which a losing version of this collection is recorded. Returns nullopt for
// internal collections whose losing versions are not worth reporting. follows_home() is true if
// only the region that holds the collection's home may write to it.
std::optional<ConflictRule> rule_for_losers(std::string_view name, const Declaration& declaration,
                                            ClusterVersion version) {
  if (name == system_collection::collections) return ConflictRule::home_region;
  if (const InternalCollection* internal = find_internal(name)) {
    if (internal->keeps_losers_from == 0 || version < internal->keeps_losers_from)
      return std::nullopt;
    return ConflictRule::last_writer_wins;
  }
  if (follows_home(name, declaration)) return ConflictRule::home_region;
  // A losing ledger entry does not count in the balances, so a person must always review it.
  return declaration.ledger ? ConflictRule::keep_both : declaration.conflict;
}

// Returns the error for a change that cannot be applied here, which stops the merge.
Failure contradiction(std::string_view collection, const std::string& what) {
  return fail(Errc::conflict, "cannot merge the other region's change to '" +
                                  std::string{collection} + "': " + what);
}

// Merges one commit of the other region. It stages all changes before it writes any.
class CommitMerger {
 public:
  CommitMerger(Draft& draft, const PageCommit& commit, RegionNumber sender)
      : draft_{draft},
        context_{draft.context()},
        commit_{commit},
        sender_{sender},
        results_{commit.results} {
    draft_.clear();
  }

  Result<void> stage() {
    for (const PageChange& change : commit_.changes) TRY(stage(change));
    note_broken_bounds();
    note_late_work();
    return {};
  }

  // Commits the staged changes, and then the conflicts. A conflict's rows get the author of the
  // version that caused it.
  void write() {
    Bytes merging = std::exchange(context_.author, commit_.author);
    const Revision revision = draft_.is_empty() ? 0 : draft_.commit(commit_.operation);
    store_outcome(revision);
    for (const PageChange& change : commit_.changes)
      merge_fence_mark(context_, change.collection, change.key);
    for (const auto& [conflict, value] : conflicts_)
      draft_.commit_system_rows(conflict_actions(conflict, value),
                                "conflict-" + std::to_string(context_.counters.revision + 1));
    context_.author = std::move(merging);
  }

  // The changes that won, in order.
  const std::vector<const PageChange*>& winners() const { return winners_; }

 private:
  using Before = std::optional<Record>;
  // A change that lost against a local version with an identical value.
  struct IdenticalLoser {
    const PageChange* change;
    ConflictRule rule;
    ConflictVersion winner;
    // Whether the local version replaced an earlier version, and did not create the record.
    bool is_update;
  };

  // Stages one change if it wins, and otherwise notes it as a loser. A ledger entry also changes
  // balances, so stage_entry() handles it. A declaration is first checked, and then continues like
  // an ordinary record.
  Result<void> stage(const PageChange& change) {
    if (!is_replicated(change.collection, change.key))
      return contradiction(change.collection, "that collection is not replicated");
    OpenCollection& collection = context_.collections.find(change.collection);
    if (collection.declaration() == nullptr)
      return contradiction(change.collection, "there is no such collection here");
    const Action& action =
        actions_.emplace_back(Action{ActionKind::put, change.collection, change.key, change.value});
    const Before& before = draft_.found(action.collection, action.key);
    // The other region's version numbers are not valid here. A winning change gets a local number
    // later.
    set_version(change, 0);
    note_fenced_call(change);
    if (change.collection == system_collection::collections)
      TRY(stage_declaration_of(change, before));
    else if (collection.declaration()->ledger)
      return stage_entry(collection, action, change, before);
    if (!wins(change, before))
      note_loser(collection, change, *before);
    else if (!is_dropped_by_mutant(collection, change))
      keep(collection, action, change, before);
    return {};
  }

  // Returns whether the other region's change wins against the local version `before`. The greater
  // timestamp wins, and the greater region number breaks a tie.
  bool wins(const PageChange& change, const Before& before) const {
    if (!before) return true;
    if (MUTANT(region_tie_keeps_own)) return change.stamp > before->stamp;
    return std::tie(change.stamp, sender_) > std::tie(before->stamp, before->origin_region);
  }

  static bool is_dropped_by_mutant(const OpenCollection& collection, const PageChange& change) {
    if (!MUTANT(region_merge_checks_schema)) return false;
    const auto value = json::parse(change.value.view());
    return value && !check_schema(*collection.declaration(), *value, "");
  }

  // Stages a winning change.
  void keep(OpenCollection& collection, const Action& action, const PageChange& change,
            const Before& before) {
    set_version(change, draft_.stage_merged(collection, action, before, {change.stamp, sender_}));
    winners_.push_back(&change);
  }

  // Sets the version number in the change's result, which a retry of the write in this region
  // receives.
  void set_version(const PageChange& change, Version version) {
    if (change.result < results_.size()) results_[change.result].version = version;
  }

  // Checks a collection's declaration from the other region, and puts it into effect if it wins.
  Result<void> stage_declaration_of(const PageChange& change, const Before& before) {
    auto declaration = parse_declaration(change.value.view());
    if (!declaration || !check_collection_name(change.key) || change.key.starts_with('_'))
      return contradiction(system_collection::collections, "the declaration is not valid");
    OpenCollection& collection = context_.collections.find(change.key);
    if (collection.has_row && !check_change(*collection.declaration(), *declaration))
      return contradiction(change.key,
                           "the regions declared it with different kinds, dimensions or scales. "
                           "One region must be removed and join again");
    if (!wins(change, before)) return {};
    const auto staged = stage_declaration(draft_, collection, *std::move(declaration));
    if (!staged) return contradiction(change.key, staged.error().message);
    return {};
  }

  // Stages a ledger entry from the other region. If both regions posted the same entry, it counts
  // once and appears in the change feed once.
  Result<void> stage_entry(OpenCollection& collection, const Action& action,
                           const PageChange& change, const Before& before) {
    const LedgerDeclaration& ledger = *collection.declaration()->ledger;
    const auto entry = parse_entry(ledger, change.key, change.value.view());
    if (!entry) return contradiction(collection.name, "it is not an entry of this ledger");
    if (is_live(before) && before->value == change.value) {
      set_version(change, before->version);
      return {};
    }
    if (!wins(change, before)) {
      note_loser(collection, change, *before);
      return {};
    }
    const auto moved = replace_entry(collection, action, change, before, *entry);
    if (!moved) return contradiction(collection.name, moved.error().message);
    keep(collection, action, change, before);
    return {};
  }

  // Stages the effects of a winning ledger entry on the balances and on the record of which entries
  // are reversed. If it replaces a different local entry with the same ID, that entry is undone
  // first, by moving its quantity in the opposite direction.
  Result<void> replace_entry(OpenCollection& collection, const Action& action,
                             const PageChange& change, const Before& before,
                             const LedgerEntry& entry) {
    const std::size_t position = actions_.size() - 1;
    std::optional<std::string> reversed_before;
    if (is_live(before)) {
      TRY_ASSIGN(LedgerEntry old,
                 parse_entry(*collection.declaration()->ledger, change.key, before->value.view()));
      std::swap(old.from, old.to);
      if (!MUTANT(region_replaced_entry_counts))
        TRY(move_quantity(draft_, collection, old, position));
      reversed_before = old.reverses;
    }
    if (reversed_before && reversed_before != entry.reverses)
      draft_.stage_withdrawn_reversal(collection, *reversed_before, action.key);
    if (entry.reverses && entry.reverses != reversed_before) {
      if (draft_.is_reversed(collection, *entry.reverses))
        note_applied(ConflictReason::reversed_twice, change,
                     {{"entry", json::Value::string(*entry.reverses)}});
      draft_.stage_reversal(collection, *entry.reverses, action.key);
    }
    return move_quantity(draft_, collection, entry, position);
  }

  // Adds a conflict with `change` as its loser, and returns it so that the caller can complete it.
  Conflict& note(ConflictReason reason, const PageChange& change, ConflictRule rule) {
    Conflict& conflict = conflicts_.emplace_back(Conflict{}, change.value).first;
    conflict.reason = reason;
    conflict.collection = change.collection;
    conflict.key = change.key;
    conflict.rule = rule;
    conflict.loser = {change.stamp, sender_, change.value.empty()};
    conflict.found_millis = context_.counters.stamp.millis;
    conflict.found_by = context_.regions->pairing.self;
    return conflict;
  }

  // Adds a conflict for a change that was applied although it violates a constraint, such as a
  // ledger's bound. The conflict is stored with ConflictRule::home_region, so that it waits for a
  // person's decision.
  void note_applied(ConflictReason reason, const PageChange& change, json::Object facts) {
    note(reason, change, ConflictRule::home_region).detail =
        stored_detail(reason, std::move(facts), context_.options.version);
  }

  // Adds a conflict for a change that lost against the local version `winner`. Only the region that
  // receives the losing version records the conflict, so each conflict is recorded once.
  void note_loser(const OpenCollection& collection, const PageChange& change,
                  const Record& winner) {
    auto rule =
        rule_for_losers(collection.name, *collection.declaration(), context_.options.version);
    if (!rule || MUTANT(region_loser_not_recorded)) return;
    const ConflictVersion kept{winner.stamp, winner.origin_region, winner.tombstone};
    // A losing version with the same value as the winner is normally no conflict. It is kept in
    // `equals_`, because note_late_work() may report it as a lost update after a take-over.
    if (change.value == winner.value) {
      if (!winner.tombstone && !is_internal(collection.name))
        equals_.push_back({&change, *rule, kept, winner.revision != winner.created_revision});
      return;
    }
    // A purge deletes records permanently. If such a deletion loses, the purged record still
    // exists, so a person must review the conflict.
    if (rule == ConflictRule::last_writer_wins && change.value.empty() &&
        !is_internal(collection.name) && is_purge())
      rule = ConflictRule::keep_both;
    note(ConflictReason::concurrent_write, change, *rule).winner = kept;
  }

  bool is_purge() const {
    return context_.options.version >= region_times_version &&
           std::ranges::any_of(commit_.changes, [](const PageChange& change) {
             return change.collection == "hub-purged";
           });
  }

  // Returns whether this region has also run the turn (one run of a durable actor's handler) that
  // made this commit. In that case, it has already made the same changes to the actor's message
  // queue, so none of the commit's changes to that queue wins.
  bool is_repeated_turn() const {
    const auto is_mail = [](const PageChange& one) {
      return one.collection.starts_with("hub-mail-");
    };
    return std::ranges::any_of(commit_.changes, is_mail) &&
           std::ranges::none_of(winners_, [&](const PageChange* one) { return is_mail(*one); });
  }

  // Records conflicts for a commit that the lost region made before this region took over.
  // awaits_return() is true while such commits may still arrive. This region has continued without
  // the commit, so work may have been lost or done twice:
  //
  // 1. Both regions may have changed a value from 5 to 6. The values are identical (`equals_`), but
  // one increment is lost. For an actor's commit, this is reported unless this region has run the
  // same turn. For an API client's commit, it is reported if the local version is an update, the
  // rule is home_region, and this region does not know the request's idempotency key.
  // 2. An actor may have posted the same ledger entry again here under another ID. Every winning
  // ledger entry of an actor's commit is therefore reported.
  void note_late_work() {
    if (context_.options.version < region_times_version ||
        !context_.regions->pairing.awaits_return())
      return;
    const auto author = decode_author(commit_.author.view());
    if (!author) return;
    const bool is_turn = author->kind == AuthorKind::actor;
    for (const IdenticalLoser& equal : equals_) {
      const bool is_other_update = author->is_caller() && equal.is_update &&
                                   equal.rule == ConflictRule::home_region &&
                                   !context_.state.find_operation(commit_.operation);
      if (is_turn ? !is_repeated_turn() : is_other_update)
        note(ConflictReason::concurrent_write, *equal.change, equal.rule).winner = equal.winner;
    }
    if (!is_turn) return;
    // The conflict's detail is stored as a finished sentence and not as JSON, so that release 0.7.0
    // can show it. All replicas must store the same text, so only a new cluster version may change
    // it.
    for (const PageChange* change : winners_)
      if (context_.collections.find(change->collection).declaration()->ledger)
        note(ConflictReason::late_turn, *change, ConflictRule::home_region).detail =
            "an actor of kind '" + std::string{author->name} +
            "' posted this entry before its region was lost, and may have posted it again since";
  }

  // Adds a conflict for each balance that the commit lowers below its ledger's bound. The conflict
  // names the last change that lowered the balance.
  void note_broken_bounds() {
    for (const Draft::StagedBalance& balance : draft_.balances()) {
      if (!breaks_bound(balance)) continue;
      const LedgerDeclaration& ledger = *balance.collection->declaration()->ledger;
      note_applied(ConflictReason::bound_broken, commit_.changes[balance.lowered_by],
                   {{"at", json::Value::string(text_of(dimensions_of(ledger, balance.position)))},
                    {"balance", json::Value::string(balance.now.to_string())},
                    {"never_below", json::Value::string(ledger.never_below->to_string())}});
    }
  }

  // Returns whether this region has told a client that the write would never be applied, because it
  // fenced the key or rejected the same request. `known` is the key's row in the deduplication
  // table.
  //
  // Such a client may have sent the write again under another key, which would duplicate it.
  // Mainstay's own writers never do that, so a rejected write to an internal collection does not
  // count.
  bool was_ruled_out(const Operation& known) const {
    if (context_.options.version < distinct_histories_version) return false;
    if (known.outcome.refused == Errc::operation_fenced) return true;
    return known.outcome.refused && known.request_hash == commit_.request_hash &&
           std::ranges::none_of(commit_.changes, [](const PageChange& change) {
             return is_internal(change.collection);
           });
  }

  // Records a conflict for each change of a write that this region had cancelled (fenced) or
  // rejected, because the client may have sent a replacement. The write is still applied, because
  // the other region's later commits may depend on it.
  void note_fenced_writes() {
    for (const PageChange* change : winners_) note_fenced(*change, commit_.operation);
  }

  // Records a conflict if the change adds a call to a durable actor, although this region has
  // cancelled (fenced) that call.
  void note_fenced_call(const PageChange& change) {
    if (context_.options.version < fence_marks_version) return;
    if (const auto operation =
            fenced_call(context_.state, change.collection, change.key, change.value.view()))
      note_fenced(change, *operation);
  }

  void note_fenced(const PageChange& change, const std::string& operation) {
    note_applied(ConflictReason::fenced_write, change,
                 {{"operation", json::Value::string(operation)},
                  {"region", json::Value::string(context_.regions->pairing.self_name)}});
  }

  // Returns whether the deduplication row `known` is a fence (a cancellation of the write) that
  // does not apply to this commit, because the fence is limited to other collections.
  bool is_outside_fence(const Operation& known) const {
    return context_.options.version >= fence_marks_version && is_limited_fence(known) &&
           !covers_writes(fenced_scope(context_.state, commit_.operation), commit_.changes);
  }

  // Stores the commit's outcome under its idempotency key in the deduplication table, so that a
  // retry in this region is not applied again. The key may already have a row:
  // - A redirection to the other region (wrong_region) is replaced, and so is a fence that does not
  //   cover this commit.
  // - If this region has cancelled or rejected the write (was_ruled_out()), the row is replaced,
  //   and conflicts are recorded.
  // - Any other row is kept.
  void store_outcome(Revision revision) {
    if (results_.empty()) return;
    if (const auto known = context_.state.find_operation(commit_.operation)) {
      if (answered_form(known->outcome).refused != Errc::wrong_region &&
          !is_outside_fence(*known)) {
        if (!was_ruled_out(*known)) return;
        note_fenced_writes();
      }
      context_.subtract_hash(hash_of(commit_.operation, *known));
      context_.counters.operations -= 1;
    }
    Command command;
    command.operation = commit_.operation;
    command.request_hash = commit_.request_hash;
    Outcome outcome;
    outcome.results = std::move(results_);
    outcome.revision = revision;
    remember_operation(context_, command, outcome);
  }

  Draft& draft_;
  ApplyContext& context_;
  const PageCommit& commit_;
  RegionNumber sender_;
  // The results of the commit's actions, in which set_version() puts this region's version numbers.
  std::vector<ActionResult> results_;
  std::deque<Action> actions_;  // The draft holds pointers to these actions.
  std::vector<const PageChange*> winners_;
  std::vector<IdenticalLoser> equals_;
  // The conflicts that write() must store, each with the value of the change that caused it.
  std::vector<std::pair<Conflict, Bytes>> conflicts_;
};

// Applies the winning changes of the homes collection to `homes`. A home is a region's right to
// write to certain collections. Errors: conflict.
Result<void> follow_homes(Homes& homes, const std::vector<const PageChange*>& winners,
                          Merged& merged) {
  std::optional<Homes> next;
  bool has_default = false;
  for (const PageChange* change : winners) {
    if (change->collection != system_collection::homes) continue;
    if (!next) next = homes;
    const auto row = json::parse(change->value.view());
    if (!row) return contradiction(change->collection, "the home is not valid");
    (*next)[change->key] = home_of_row(*row);
    has_default = has_default || change->key == default_home;
  }
  if (!next) return {};
  if (next->size() > merged_homes_max)
    return contradiction(system_collection::homes, "there are too many homes");
  homes = *std::move(next);
  merged.has_default_home = merged.has_default_home || has_default;
  return {};
}

// Merges one commit. Returns the number of stored bytes that it read.
Result<std::size_t> merge_commit(Draft& draft, const Page& page, const PageCommit& commit,
                                 Homes& homes, Merged& merged) {
  CommitMerger merger{draft, commit, page.sender};
  TRY(merger.stage());
  TRY(follow_homes(homes, merger.winners(), merged));
  const std::size_t bytes_read = draft.bytes_read();
  merger.write();
  merged.position = commit.revision;
  // `newest_stamp` later advances the clock from which this region's record versions get their
  // timestamps. The page reports the sender's current time (`clock_millis`) and the sender's own
  // clock for versions (`floor_millis`). A timestamp beyond both comes from a period when the
  // sender's clock was ahead. It is ignored, because it would push the timestamps of all later
  // versions into the future.
  for (const PageChange& change : commit.changes)
    if (change.stamp.millis <= std::max(page.clock_millis, page.floor_millis))
      merged.newest_stamp = std::max(merged.newest_stamp, change.stamp);
  return bytes_read;
}

}  // namespace

// Merges the page's commits in order, until the read limit is reached or a commit cannot be merged.
// `position` in the result is the other region's revision up to which the page was merged. The call
// fails only if the first commit cannot be merged.
Result<Merged> merge_commits(Draft& draft, const Page& page, Homes& homes) {
  Merged merged;
  std::size_t bytes_read = 0;
  for (const PageCommit& commit : page.commits) {
    if (bytes_read > limits::command_read_bytes_max) return merged;
    const auto read = merge_commit(draft, page, commit, homes, merged);
    if (!read && merged.position == 0) return Failure{read.error()};
    if (!read) return merged;
    bytes_read += *read;
    draft.context().bytes_read += *read;
  }
  merged.position = page.end;
  return merged;
}

}  // namespace mainstay::record
