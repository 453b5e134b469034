// The parts of the state machine's apply step that deal with regions: running region commands, and
// checking the transactions of a paired cluster. This header is private to the apply step.
#pragma once

#include "runtime/record/draft.hpp"
#include "runtime/record/regions/region_rules.hpp"
#include "runtime/record/stored_outcome.hpp"

namespace mainstay::record {

// Runs a region command, and returns the revision of its last commit. After an error, nothing has
// changed.
Result<Revision> run_region_command(Draft& draft, const Command& command);

// Applies the commits of a page that check_page() has accepted, and updates `homes`. It stops
// before the first commit that cannot be applied, and fails only if that is the page's first
// commit. Defined in merge.cpp.
Result<Merged> merge_commits(Draft& draft, const Page& page, Homes& homes);

// The following checks always pass if the cluster is not paired, except for check_not_region_row().
//
// The first two require that this region holds the collection's home (the right to write to it).
// Errors: wrong_region.

// Errors: wrong_region.
Result<void> check_home(ApplyContext& context, const Action& action);
Result<void> check_may_reverse(const ApplyContext& context, const std::string& ledger);
// Checks a change of a declaration. `next` is null if the collection is deleted. Errors:
// wrong_region, conflict.
Result<void> check_may_declare(const ApplyContext& context, const OpenCollection& collection,
                               const Declaration* next);
// Checks that the staged values fit into one page for the other region. Errors: too_large.
Result<void> check_fits_page(const Draft& draft);

// Rejects a write to a record that only region commands may write. Errors: forbidden.
Result<void> check_not_region_row(const Action& action);

}  // namespace mainstay::record
