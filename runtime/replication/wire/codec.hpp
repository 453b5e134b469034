// Encodes and decodes everything that a node stores on disk. The schemas are schemas/log.capnp and
// schemas/record.capnp.
//
// Encoding is deterministic. Decoders accept arbitrary bytes, and fail with `corrupt` if they are
// invalid. They fail with `wrong_version` for a kind of value from a newer release. The caller must
// then stop, and never skip the value.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/record/types.hpp"
#include "runtime/record/versions/version.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::wire {

// The payloads of log entries. A Batch holds the write commands that one node has accepted. A
// LogBatch is the payload of one entry. It has the leader's time, and embeds the encoded Batches
// exactly as they came from the nodes. `proof` is the leader's evidence that its time can be
// trusted.
std::string encode(const record::Batch& batch);
Result<record::Batch> decode_batch(Bytes bytes);  // The values in the result point into `bytes`.
std::string encode_log_batch(std::uint64_t wall_millis, const std::vector<Bytes>& encoded_batches);
std::string encode_log_batch(std::uint64_t wall_millis, const std::vector<Bytes>& encoded_batches,
                             const record::TimeProof& proof);
// The values in the result point into `bytes`.
Result<record::LogBatch> decode_log_batch(Bytes bytes);
std::string encode(const record::VersionChange& change);
Result<record::VersionChange> decode_version_change(std::string_view bytes);

// The values in the log store.
std::string encode(const consensus::Entry& entry);
Result<consensus::Entry> decode_entry(Bytes bytes);  // The payload points into `bytes`.
std::string encode(const consensus::HardState& state);
Result<consensus::HardState> decode_hard_state(std::string_view bytes);
std::string encode(const consensus::Membership& membership);
Result<consensus::Membership> decode_membership(std::string_view bytes);
std::string encode(const consensus::SnapshotMeta& snapshot);
Result<consensus::SnapshotMeta> decode_snapshot_meta(std::string_view bytes);

// The values in the record store. Each checksum covers the `key` of the value's row (see seal.hpp),
// so decoding with another key fails with `corrupt`. A decoder makes one copy of the database
// page's bytes, which all values of the decoded row share.
std::string encode(const record::Record& record, std::string_view key = {});
Result<record::Record> decode_record(std::string_view bytes, std::string_view key = {});
std::string encode(const record::Operation& operation, std::string_view key = {});
Result<record::Operation> decode_operation(std::string_view bytes, std::string_view key = {});
std::string encode(const record::Commit& commit, std::string_view key = {});
Result<record::Commit> decode_commit(std::string_view bytes, std::string_view key = {});
std::string encode(const record::Collection& collection, std::string_view key = {});
Result<record::Collection> decode_collection(std::string_view bytes, std::string_view key = {});
std::string encode(const record::Balance& balance, std::string_view key = {});
Result<record::Balance> decode_balance(std::string_view bytes, std::string_view key = {});
std::string encode(const record::Counters& counters);
Result<record::Counters> decode_counters(std::string_view bytes);

}  // namespace mainstay::wire
