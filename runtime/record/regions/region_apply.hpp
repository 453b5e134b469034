// Regions in the apply step: their commands, and the rules for the transactions of a paired
// cluster. Private to the apply step.
#pragma once

#include "runtime/record/draft.hpp"
#include "runtime/record/regions/region_rules.hpp"
#include "runtime/record/stored_outcome.hpp"

namespace mainstay::record {

// Returns the revision of its last commit. After an error, nothing has changed.
Result<Revision> run_region_command(Draft& draft, const Command& command);

// merge.cpp. Applies the commits of a page that check_page() has accepted, up to the first one that
// cannot be applied. `homes` follows. Errors: the first commit is such a one.
Result<Merged> merge_commits(Draft& draft, const Page& page, Homes& homes);

// The following hold at once if the cluster is not paired.

// Errors: wrong_region.
Result<void> check_home(ApplyContext& context, const Action& action);
Result<void> check_may_reverse(const ApplyContext& context, const std::string& ledger);
// `next` is null for a removal. Errors: wrong_region, conflict.
Result<void> check_may_declare(const ApplyContext& context, const Place& place,
                               const Declaration* next);
// Errors: too_large.
Result<void> check_fits_page(const Draft& draft);

// Errors: forbidden, for the records that only region commands write.
Result<void> check_not_region_row(const Action& action);

}  // namespace mainstay::record
