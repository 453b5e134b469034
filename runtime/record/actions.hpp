// Evaluates the parts of a command, with one function for each kind of check or action. A command
// is one transaction, which consists of checks (preconditions) and actions (writes). Checks run
// first. Actions only stage their changes in the Draft, which holds them in memory until the whole
// command has succeeded. This header is private to the state machine's apply step.
#pragma once

#include "runtime/base/result.hpp"
#include "runtime/record/draft.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

// Each function returns nullopt if the condition holds. Otherwise it returns the rejection, in
// which the caller must still set the condition's position in the command.
std::optional<Outcome> check_record(Draft& draft, const RecordCheck& check);
std::optional<Outcome> check_balance(Draft& draft, const BalanceCheck& check);
std::optional<Outcome> check_range(Draft& draft, const RangeCheck& check);

// Stages one action. An error rejects the entire command.
Result<ActionResult> run_action(Draft& draft, const Action& action, std::size_t position);

// Put, patch and remove a JSON document. Defined in documents.cpp.
Result<ActionResult> put_document(Draft& draft, const Action& action);
Result<ActionResult> patch_document(Draft& draft, const Action& action);
Result<ActionResult> remove_document(Draft& draft, const Action& action);
// Adds an entry to a ledger. An entry moves a quantity from one balance to another. Defined in
// postings.cpp.
Result<ActionResult> post_entry(Draft& draft, const Action& action, std::size_t position);
// Stages the entry's changes to its two balances. `position` is the index of the action in its
// command. Errors: conflict, invalid_argument.
Result<void> move_quantity(Draft& draft, OpenCollection& collection, const LedgerEntry& entry,
                           std::size_t position);
// Returns whether the balance was lowered below its ledger's `never_below` bound.
bool breaks_bound(const Draft::StagedBalance& balance);
// A violation of a ledger's `never_below` bound, which check_guards() finds in the staged balances.
// `position` is the index of the last action that lowered the balance.
struct GuardBroken {
  std::size_t position = 0;
  std::string detail;
};
std::optional<GuardBroken> check_guards(const Draft& draft);
// Create or change a collection (declare), and delete it (undeclare). Defined in declaring.cpp.
Result<ActionResult> declare(Draft& draft, const Action& action);
Result<ActionResult> undeclare(Draft& draft, const Action& action);
// Stages the collection's bookkeeping row, which has its ID and index states, for a new
// declaration. The caller must separately stage the record that stores the declaration's JSON.
// Errors: conflict.
Result<void> stage_declaration(Draft& draft, OpenCollection& collection, Declaration declaration);

// Returns the action's collection, which must be declared and have this kind. Errors: not_found,
// conflict, forbidden.
Result<OpenCollection*> collection_for(Draft& draft, const Action& action, Kind kind);
// These functions check a record write against the collection's value size limit, record count
// limit and schema. `before` is the record that the write replaces. `under` is the JSON pointer of
// `value` within the record, for the error message. Errors: too_large, conflict and
// invalid_argument, respectively.
Result<void> check_size(const Declaration& declaration, std::size_t bytes);
Result<void> check_room(Draft& draft, const OpenCollection& collection,
                        const std::optional<Record>& before);
Result<void> check_schema(const Declaration& declaration, const json::Value& value,
                          std::string_view under);

// Formats dimensions for messages, as in "item=A, location=R1".
std::string text_of(const Dimensions& dimensions);

}  // namespace mainstay::record
