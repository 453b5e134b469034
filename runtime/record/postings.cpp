// Implements posting (adding) entries to a ledger. The functions are declared in actions.hpp.
//
// An entry moves a quantity from one balance to another, such as 5 units of an item from location
// R1 to R2. A reversal is an entry that exactly undoes an earlier entry. A ledger may declare a
// lower bound for its balances, `never_below`, which is also called its guard.
//
// All changes are staged in the Draft, which holds a command's changes until they are committed.
// MUTANT(name) is false except in tests that inject the named bug.
#include "runtime/base/mutant.hpp"
#include "runtime/record/actions.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/record/regions/region_apply.hpp"

namespace mainstay::record {

namespace {

// Checks that the entry to be reversed exists, is the exact opposite of `entry`, and has not been
// reversed yet.
Result<void> check_reversal(Draft& draft, OpenCollection& collection, const LedgerEntry& entry) {
  const std::string& id = *entry.reverses;
  const LedgerDeclaration& ledger = *collection.declaration()->ledger;
  std::optional<Bytes> text;
  // The entry to be reversed may have been posted earlier in the same command.
  if (const Bytes* own = draft.staged_value(collection, id); own != nullptr) {
    text = *own;
  } else if (const auto record = draft.context().state.find_record(collection.name, id);
             is_live(record)) {
    text = record->value;
    draft.charge(text->size());
  }
  if (!text) return fail(Errc::not_found, "there is no entry '" + id + "' to reverse");
  TRY_ASSIGN(const LedgerEntry target, parse_entry(ledger, id, text->view()));
  if (target.reverses) return fail(Errc::conflict, "entry '" + id + "' is a reversal itself");
  const bool is_opposite =
      target.quantity == entry.quantity && target.from == entry.to && target.to == entry.from;
  if (!is_opposite && !MUTANT(reversal_not_compared))
    return fail(Errc::conflict, "a reversal has the quantity of entry '" + id +
                                    "' and its ends the other way round");
  if (draft.is_reversed(collection, id) && !MUTANT(reversed_twice))
    return fail(Errc::conflict, "entry '" + id + "' is reversed already");
  return {};
}

}  // namespace

// Stages the entry's changes to its two balances. The parameter `position` is the index of the
// action in its command, whereas position_of() returns the key of a balance.
Result<void> move_quantity(Draft& draft, OpenCollection& collection, const LedgerEntry& entry,
                           std::size_t position) {
  const LedgerDeclaration& ledger = *collection.declaration()->ledger;
  TRY_ASSIGN(std::string from, position_of(ledger, entry.from));
  TRY_ASSIGN(std::string to, position_of(ledger, entry.to));
  const auto too_large = [](const Error&) {
    return fail(Errc::conflict, "a balance would have more than 38 digits");
  };
  Draft::StagedBalance& source = draft.balance(collection, std::move(from));
  const auto less = source.now.minus(entry.quantity);
  if (!less) return too_large(less.error());
  source.now = *less;
  source.lowered_by = position;
  Draft::StagedBalance& target = draft.balance(collection, std::move(to));
  const auto more = target.now.plus(entry.quantity);
  if (!more) return too_large(more.error());
  target.now = *more;
  return {};
}

Result<ActionResult> post_entry(Draft& draft, const Action& action, std::size_t position) {
  TRY_ASSIGN(OpenCollection* const collection, collection_for(draft, action, Kind::ledger));
  const Declaration& declaration = *collection->declaration();
  TRY_ASSIGN(const LedgerEntry entry,
             parse_entry(*declaration.ledger, action.key, action.value.view()));
  Bytes text{to_json(entry)};
  const auto& before = draft.found(action.collection, action.key);
  // Posting an identical entry again succeeds without any change. The two `false` values are the
  // result's flags `created` and `changed`.
  if (is_live(before) && !MUTANT(post_twice_moves_twice)) {
    if (before->value == text) return ActionResult{before->version, false, false};
    return fail(Errc::conflict, "entry '" + action.key + "' exists with other content");
  }
  TRY(check_size(declaration, text.size()));
  TRY(check_room(draft, *collection, before));
  TRY(check_schema(declaration, entry.data, "/data"));
  if (entry.reverses) {
    // In a pair of regions, only the region with the right to write to this ledger may reverse
    // entries.
    TRY(check_may_reverse(draft.context(), action.collection));
    TRY(check_reversal(draft, *collection, entry));
    draft.stage_reversal(*collection, *entry.reverses, action.key);
  }
  TRY(move_quantity(draft, *collection, entry, position));
  return draft.stage(*collection, action, before, std::move(text), std::nullopt);
}

// Returns whether the command lowers the balance below the bound, unless the ledger exempts this
// balance. `balance.now` is the quantity after the command.
bool breaks_bound(const Draft::StagedBalance& balance) {
  const LedgerDeclaration& ledger = *balance.collection->declaration()->ledger;
  if (!ledger.never_below || balance.now >= *ledger.never_below) return false;
  // A balance that is already below the bound is accepted if the command does not lower it further.
  if (balance.now >= (balance.before ? balance.before->quantity : Decimal{})) return false;
  return is_guarded(ledger, dimensions_of(ledger, balance.position));
}

// Returns the first balance that falls below its ledger's `never_below` bound, with the index of
// the last action that lowered it. The check runs after all actions, so a balance may drop below
// its bound temporarily within a command.
std::optional<GuardBroken> check_guards(const Draft& draft) {
  if (MUTANT(guard_not_checked)) return std::nullopt;
  for (const Draft::StagedBalance& each : draft.balances()) {
    if (!breaks_bound(each)) continue;
    const LedgerDeclaration& ledger = *each.collection->declaration()->ledger;
    const Decimal before = each.before ? each.before->quantity : Decimal{};
    const Dimensions at = dimensions_of(ledger, each.position);
    return GuardBroken{each.lowered_by, "the balance of " + text_of(at) + " is " +
                                            before.rescaled(ledger.scale)->to_string() +
                                            "; it would become " + each.now.to_string() +
                                            ", below " + ledger.never_below->to_string()};
  }
  return std::nullopt;
}

}  // namespace mainstay::record
