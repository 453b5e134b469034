// Defines the limits on sizes, counts and times. Each name includes its unit. The relations between
// limits are checked at compile time, at the end of this file.
#pragma once

#include <cstddef>
#include <cstdint>

namespace mainstay::limits {

inline constexpr std::size_t kib = 1024;
inline constexpr std::size_t mib = 1024 * kib;

// --- records ---
inline constexpr std::size_t collection_name_bytes_max = 64;
// An LMDB key has at most 511 bytes. The remaining bytes hold the table prefix, the collection ID
// and the terminator.
inline constexpr std::size_t record_key_bytes_max = 400;
inline constexpr std::size_t record_value_bytes_max = 1 * mib;
inline constexpr std::size_t operation_id_bytes_max = 128;
inline constexpr std::size_t list_records_max = 1000;
// The maximum number of preconditions in one transaction, counting checks of records and of ledger
// balances together.
inline constexpr std::size_t transaction_checks_max = 256;
inline constexpr std::size_t transaction_actions_max = 256;
inline constexpr std::size_t batch_operations_max = 1000;  // Independent writes in one request.
inline constexpr std::size_t condition_fields_max = 16;    // Fields compared in one condition.
inline constexpr std::size_t pointer_bytes_max = 256;      // The length of a JSON pointer.
// The length of the explanation that is stored when a command is rejected.
inline constexpr std::size_t refusal_bytes_max = 256;
inline constexpr std::size_t collections_max = 4096;
inline constexpr std::size_t declaration_bytes_max = 64 * kib;
inline constexpr std::size_t schema_bytes_max = 48 * kib;
inline constexpr std::size_t index_name_bytes_max = 32;
inline constexpr std::size_t indexes_max = 16;  // Per collection.
// An index is built in steps. Applying one log entry indexes at most this many existing records, or
// this many bytes of them.
inline constexpr std::size_t index_build_records = 256;
inline constexpr std::size_t index_build_bytes = 4 * mib;
// The total size of the stored values that one command may read, parse and replace. The limit is
// needed because a small command can cause a lot of such work.
inline constexpr std::size_t command_read_bytes_max = 16 * mib;
// When the commands of one log entry have together read this many bytes of stored values, the
// entry's remaining commands are rejected as `busy`.
inline constexpr std::size_t entry_read_bytes_max = 32 * mib;
inline constexpr std::size_t ledger_dimensions_max = 8;
inline constexpr std::size_t ledger_exceptions_max = 64;
inline constexpr std::size_t balance_key_bytes_max = 400;

// --- replicated log ---
inline constexpr std::size_t batch_commands_max = 1024;
inline constexpr std::size_t batch_bytes_max = 2 * mib;
// The total size of the log entries in one Raft AppendEntries message. A larger entry is sent
// alone.
inline constexpr std::size_t append_bytes_max = 1 * mib;
inline constexpr std::size_t inflight_appends_max = 256;     // The send window of one follower.
inline constexpr std::size_t inflight_bytes_max = 16 * mib;  // The same window in bytes.
inline constexpr std::size_t uncommitted_bytes_max = 64 * mib;
// The bytes written to the journal between two checkpoints of the log. A restart replays at most
// twice this amount.
inline constexpr std::size_t journal_bytes = 16 * mib;
// The total size of the committed log entries that are passed at once to the applier, which applies
// them to the records.
inline constexpr std::size_t apply_bytes_max = 4 * mib;
inline constexpr std::size_t members_max = 16;
inline constexpr std::size_t zone_name_bytes_max = 63;
inline constexpr std::uint8_t node_priority_default = 50;
inline constexpr std::uint32_t zone_isolation_seconds_max = 600;

// --- stores ---
inline constexpr std::size_t lmdb_key_bytes_max = 511;  // The limit in Debian's build of LMDB.
// The total size of the newest log entries that are kept decoded in memory for sending to
// followers.
inline constexpr std::size_t log_tail_bytes_max = 32 * mib;
// The number of terms whose log positions are kept in memory. Older terms are read from disk.
inline constexpr std::size_t log_term_runs_max = 4096;
// The maximum number of entries that one commit removes from the front of the log during
// compaction.
inline constexpr std::size_t compact_entries_max = 8192;
inline constexpr std::size_t record_readers_max = 4096;  // The open read views of one node.
inline constexpr std::size_t idle_readers_max = 64;  // Closed read views that are kept for reuse.
// How long the installation of a snapshot waits for open read views of the records to close.
inline constexpr std::uint32_t view_wait_ms_max = 5000;
// How much a scrub (the background check for corruption) reads in one transaction. The amount is
// limited because an open transaction prevents the reuse of pages that were freed after it began.
inline constexpr std::size_t scrub_piece_bytes = 16 * mib;
// A scrub (the background check for corruption) reads the data in pieces. If more rows than this
// are written while it reads one piece, it gives up until its next run.
inline constexpr std::size_t scrub_changes_max = 262'144;
inline constexpr std::size_t snapshot_id_bytes_max = 128;
inline constexpr std::size_t identity_bytes_max = 64 * kib;  // The size of identity.json.

// --- timers ---
inline constexpr std::uint32_t tick_ms = 10;
inline constexpr std::uint32_t heartbeat_ms = 50;
inline constexpr std::uint32_t election_ms_min = 200;
inline constexpr std::uint32_t election_ms_max = 300;
// A leader whose own disk write takes longer than this transfers the leadership.
inline constexpr std::uint32_t disk_stall_ms_max = 400;
// How often the replicas compare their state hashes.
inline constexpr std::uint32_t state_check_ms = 1000;

// --- wire ---
inline constexpr std::size_t frame_bytes_max = 8 * mib;
inline constexpr std::size_t frame_messages_max = 1024;
inline constexpr std::size_t address_bytes_max = 256;  // An address in the form host:port.
// A release name such as "0.5.0", plus any suffix that a distribution adds.
inline constexpr std::size_t release_bytes_max = 64;
inline constexpr std::size_t frame_text_bytes_max = 4096;  // A human-readable error message.
// The maximum number of record versions that one If-None-Match header may list.
inline constexpr std::size_t condition_versions_max = 64;
// A peer is disconnected if more than this is waiting to be sent to it.
inline constexpr std::size_t link_output_bytes_max = 32 * mib;
inline constexpr std::size_t snapshot_chunk_bytes = 256 * kib;
inline constexpr std::size_t snapshot_chunks_in_flight_max = 4;

// --- integration ---
inline constexpr std::size_t mapping_rules_max = 4096;  // Per mapping.
inline constexpr std::size_t mapping_depth_max = 24;    // The nesting depth of rules.
inline constexpr std::size_t mapping_table_rows_max = 10'000;
// The maximum number of records and outbound operations that a mapping may produce from one
// document.
inline constexpr std::size_t mapping_outputs_max = 200;
inline constexpr std::size_t mapping_steps_max = 1'000'000;
inline constexpr std::size_t mapping_output_bytes_max = 4 * mib;
inline constexpr std::size_t mapping_unmapped_max = 256;  // The unmapped fields that are reported.
inline constexpr std::size_t key_part_bytes_max = 120;    // One part of a composite record key.
inline constexpr std::size_t reconcile_items_max = 2'000'000;  // The items compared in one run.
// The maximum number of discrepancies in one reconciliation run. A higher number indicates a
// configuration error.
inline constexpr std::size_t discrepancies_max = 10'000;
inline constexpr std::size_t discrepancy_fields_max = 20;
// A field value that is reported in a discrepancy is cut to this length.
inline constexpr std::size_t discrepancy_value_bytes_max = 512;

// --- gateway ---
inline constexpr std::size_t gateway_buffer_bytes_max = 64 * mib;
inline constexpr std::size_t gateway_requests_max = 65536;
// The maximum number of change feeds that may wait for a new revision on one node.
inline constexpr std::size_t gateway_feeds_max = 32768;
// The deadline of a request that does not specify one.
inline constexpr std::uint32_t request_ms_default = 10'000;
inline constexpr std::uint32_t request_ms_max = 60'000;

// --- http ---
inline constexpr std::size_t http_header_bytes_max = 16 * kib;
inline constexpr std::size_t http_body_bytes_max = 2 * mib;
inline constexpr std::size_t http_connections_max = 20'000;

// A node that receives an unknown token catches up with the leader and checks the token again.
// These constants limit the number of concurrent checks and their duration, so that unauthenticated
// clients cannot load the cluster.
inline constexpr std::size_t token_rechecks_max = 32;
inline constexpr std::uint32_t token_recheck_ms_max = 2000;
// Rate limit for audit entries about denied administrative calls. It allows a burst of this many
// entries, and then one entry per minute.
inline constexpr std::size_t denial_entries_max = 10;
inline constexpr std::uint32_t denial_entry_ms = 60'000;

// How long the cluster keeps idempotency keys, the history of commits (the timeline), superseded
// versions of records, and the tombstones of deleted records.
inline constexpr std::uint64_t retention_window_ms = 48ULL * 3600 * 1000;
// Applying a log entry may delete this many expired rows, or twice the number of rows that the
// entry adds if that is more. Expired rows therefore do not pile up, however large the entries are.
inline constexpr std::size_t expire_rows_min = 4096;
// For `expire_rows_min`, a record version counts as one more row per this size.
inline constexpr std::size_t expire_row_bytes = 16 * kib;

static_assert(mapping_outputs_max + 8 <= transaction_actions_max,
              "what a document means is committed at once, with the hub's own records");
static_assert(3 * key_part_bytes_max + 2 <= record_key_bytes_max);
static_assert(heartbeat_ms * 4 <= election_ms_min, "a lost heartbeat must not start an election");
static_assert(tick_ms * 2 <= heartbeat_ms);
static_assert(election_ms_min < election_ms_max);
static_assert(record_value_bytes_max + record_key_bytes_max < batch_bytes_max);
static_assert(batch_bytes_max + append_bytes_max < frame_bytes_max);
static_assert(log_tail_bytes_max >= inflight_bytes_max,
              "a window to a healthy follower comes from memory");
// The terms of the next three sums are the maximum sizes in bytes of the parts of an LMDB key.
static_assert(8 + 1 + collection_name_bytes_max + 1 + record_key_bytes_max + 1 + 8 <=
                  lmdb_key_bytes_max,
              "an expiry's key, and so a record's and a superseded version's");
static_assert(8 + 1 + 1 + operation_id_bytes_max + 1 + 8 <= lmdb_key_bytes_max,
              "the key of an operation's expiry");
static_assert(collection_name_bytes_max + 1 + balance_key_bytes_max <= lmdb_key_bytes_max);
static_assert(frame_bytes_max < link_output_bytes_max);
static_assert(record_value_bytes_max <= http_body_bytes_max);
static_assert(command_read_bytes_max < entry_read_bytes_max, "every command gets its turn");
static_assert(snapshot_chunk_bytes * snapshot_chunks_in_flight_max < link_output_bytes_max);

}  // namespace mainstay::limits
