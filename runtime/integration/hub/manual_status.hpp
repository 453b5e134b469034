// Decides who owns the quality status of a lot (a batch of goods): the hub, an external system, or
// another writer such as a person. In order of severity, the statuses are unknown, released, hold
// and rejected. The last two block the lot.
//
// The hub replaces only a status that it has provably calculated itself. Quality results can make
// any other status more severe, but never less severe. The functions only read the view.
//
// The field `derived` records the owner, because the record's history expires. It is true for the
// hub, absent for an external system, and false for any other writer. A client's patch leaves the
// value true unchanged, so true alone does not prove that the hub owns the status.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/canonical/from_facts.hpp"

namespace mainstay::integration {

// The author name of the commits in which the hub updates derived fields.
inline constexpr const char* derivation_author = "derived fields";

// Returns all keys under which the lot may have a record in `lot_status`. The hub escapes a lot
// number such as 26/7 in its key, but an API client may not, so both records can exist. A blocking
// status under any other key is found through `hub-references`.
std::vector<std::string> keys_of_lot(const record::StateReader& view, const std::string& lot);
bool blocks_lot(const json::Value& lot);
// Whether the hub has recognized the record's status as a manual block.
bool is_marked_manual(const json::Value& lot);
// Returns whether the hub has calculated the status in `lot`. Here and below, `lot` is either the
// stored record or the value that a message is about to write.
bool is_calculated_status(const record::StateReader& view, std::string_view key,
                          const Facts& results, const json::Value& lot);
// Sets the lot's status from the results, while respecting a status that the hub does not own.
// Returns messages about disagreements that an operator must review.
Uncounted settle_lot_status(const record::StateReader& view, std::string_view key,
                            const Facts& results, json::Value& lot);
// If several items share the lot number, returns the keys of their records that must be created or
// settled, each with the content of a new record.
std::map<std::string, json::Value> outdated_item_statuses(const record::StateReader& view,
                                                          const std::string& lot,
                                                          const Facts& results);
// When a message replaces a quality result, preserves a disposition that another writer has set.
// The disposition is the decision about the tested goods, such as "released" or "rework".
void keep_disposition(const record::StateReader& view, std::string_view key, json::Value& result);

}  // namespace mainstay::integration
