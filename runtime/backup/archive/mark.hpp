// Identifies a history by its content. Two copies of a cluster reach the same entries, terms and
// revisions with different writes, so none of those numbers proves whose log a repository holds.
// Each receipt therefore has a fingerprint of the last commit, which the cluster can compare with
// its own commit of that revision, without a private key. Pure.
#pragma once

#include <optional>

#include "runtime/backup/format/catalogue.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::backup {

// `earlier` is a mark of the same history, or a default one. Only the commits after it are read.
Mark mark_of(const record::StateReader& view, const Mark& earlier);

// Whether the mark belongs to the history of `view`. Empty if that commit has expired.
// REQUIRES: the view has everything that was committed when the mark was read.
std::optional<bool> is_own_mark(const record::StateReader& view, const Mark& mark);

}  // namespace mainstay::backup
