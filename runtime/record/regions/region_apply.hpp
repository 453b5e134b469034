// The parts of the state machine's apply step that deal with a pair of regions. They run region
// commands, which change the pairing or merge the other region's commits, and they check the
// transactions of a paired cluster. Commits travel between the regions in batches called pages. A
// home is a region's right to write to a collection. This header is private to the apply step.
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
// check_home() applies to writes to a collection that only the holder of its home may write.
// check_may_reverse() applies to reversing an entry of any ledger. Both require that this region
// holds the collection's home and has a valid lease. Errors: wrong_region.

// Errors: wrong_region.
Result<void> check_home(ApplyContext& context, const Action& action);
Result<void> check_may_reverse(const ApplyContext& context, const std::string& ledger);
// Checks a change of a replicated collection's declaration. Only the primary region may make it,
// and it must not delete the collection (`next` is null) or change its kind, dimensions or scale.
// Errors: wrong_region, conflict.
Result<void> check_may_declare(const ApplyContext& context, const OpenCollection& collection,
                               const Declaration* next);
// Checks that the staged values fit into one page for the other region. Errors: too_large.
Result<void> check_fits_page(const Draft& draft);

// Rejects a write to a record that only region commands may write. Errors: forbidden.
Result<void> check_not_region_row(const Action& action);

}  // namespace mainstay::record
