// The format of the log's write-ahead journal. Each frame holds one LogStore::write() call, which
// is a list of consensus::Persist values (the changes that Raft wants stored). This header is
// private to runtime/replication/store.
//
//   frame   := persist …
//   persist := parts:u8 ∙ [snapshot:text] ∙ [truncate_from:u64] ∙ entries:u32 ∙ entry:text …
//              ∙ [hard_state:text]
//   text    := bytes:u32 ∙ the output of wire::encode()
//
// `parts` is a bit mask of the optional fields that are present (1 snapshot, 2 truncation, 4 hard
// state). Numbers are little-endian.
#pragma once

#include <string>
#include <vector>

#include "runtime/replication/consensus/core.hpp"
#include "runtime/replication/store/journal.hpp"

namespace mainstay::store {

std::string encode_frame(const std::vector<const consensus::Persist*>& persists);
// Decodes a frame. Persist::mark, which identifies a write to the running Raft core, is not stored.
// Fails with `corrupt` or `wrong_version`.
Result<std::vector<consensus::Persist>> decode_frame(std::string_view frame);

// Encodes the journal position at which recovery must start. The result is stored as the note of
// the log's checkpoint (checkpoint.hpp).
std::string encode_position(const Journal::Position& position);
Result<Journal::Position> decode_position(std::string_view note);

}  // namespace mainstay::store
