// Decides what it proves that the external system has, or lacks, the key of an outbound operation.
// A lookup does not show the content, and a restore or a take-over can make the hub use a key
// twice. lane_calls.cpp explains the terms. The functions write nothing.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// Returns whether a revision that a lookup has found may have other content in the external system.
// A lookup does not show the content. Polling may have skipped states that were sent in the lost
// period, so the number of a change of unknown age may stand for another state.
bool may_hide_other_revision(const record::StateReader& view, const EffectRow& row);

// Returns whether the external system has received another document under the key of this operation
// without revisions. The report of undone operations covers a change that the lost cluster had too.
bool reuses_undone_key(const record::StateReader& view, const EffectRow& row);

// Returns whether the operation may have been sent in the lost period. A client or an actor may be
// repeating a lost write, which looks exactly like a new one.
bool may_date_from_loss(const record::StateReader& view, const EffectRow& row);

// Returns whether the HTTP lookup only checks that the object exists, and not which operation
// created it.
bool looks_up_only_object(const AdapterDefinition& definition, const EffectRow& row);

// Returns whether an earlier operation exists for the same object. Even revision 1 can follow an
// operation from before the mapping had revisions.
bool follows_earlier_revision(cluster::Port& port, const EffectRow& row);

// Returns whether the external system has this revision number of the operation's object.
bool has_revision(ExtendedAdapter& adapter, const EffectRow& row, const std::string& type,
                  std::uint64_t number);

// Returns whether an operation of another type used this revision number during the lost period.
bool is_used_by_other_type(cluster::Port& port, ExtendedAdapter& adapter,
                           const AdapterDefinition& definition, const EffectRow& row,
                           std::uint64_t number);

}  // namespace mainstay::integration
