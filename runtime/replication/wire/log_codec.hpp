// Cap'n Proto conversions for the Raft values that appear both in the log store and in frames. Only
// the .cpp files of this directory may include this header (see sealed_message.hpp).
#pragma once

#include "runtime/replication/consensus/types.hpp"
#include "runtime/replication/wire/sealed_message.hpp"
#include "schemas/log.capnp.h"

namespace mainstay::wire {

// These functions return the encoded size in Cap'n Proto words of 8 bytes. They count the value's
// own struct and everything that it points to.
std::size_t words_below(const consensus::Member& member);
std::size_t words_below(const consensus::Membership& membership);
std::size_t words_below(const consensus::Entry& entry);
std::size_t words_below(const consensus::SnapshotMeta& snapshot);

void write_member(schema::Member::Builder out, const consensus::Member& member);
void write_membership(schema::Membership::Builder out, const consensus::Membership& membership);
void write_entry(schema::Entry::Builder out, const consensus::Entry& entry);
void write_snapshot(schema::SnapshotMeta::Builder out, const consensus::SnapshotMeta& snapshot);

// These functions fail with `corrupt`, or with `wrong_version` for an enum value from a later
// release. An entry's payload points into `message`.
Result<consensus::Member> read_member(schema::Member::Reader in);
Result<consensus::Membership> read_membership(schema::Membership::Reader in);
Result<consensus::Entry> read_entry(schema::Entry::Reader in, const Bytes& message);
Result<consensus::SnapshotMeta> read_snapshot(schema::SnapshotMeta::Reader in);

}  // namespace mainstay::wire
