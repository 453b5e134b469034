// Computes and checks Marks, which identify a cluster's history by its content. A Mark holds a
// revision, a fingerprint of the commit with that revision, and the revision of the last write of
// user data.
//
// Two copies of a cluster can reach the same log indexes, terms and revisions with different
// writes, so these numbers do not prove which cluster wrote an archived log. A Mark is therefore
// stored unencrypted with the files of that log. The cluster can compare it with its own commit of
// that revision, without a private key.
#pragma once

#include <optional>

#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::backup {

// Returns the Mark for the state in `view`. `earlier` is a mark of the same history, or a
// default-constructed one. Only the commits after it are read.
Mark mark_of(const record::StateReader& view, const Mark& earlier);

// Returns whether the mark belongs to the history of `view`, or nullopt if its commit has expired.
// REQUIRES: the view has everything that was committed when the mark was read.
std::optional<bool> is_own_mark(const record::StateReader& view, const Mark& mark);

}  // namespace mainstay::backup
