// The data types of the record state machine: records, commands, batches and outcomes. They are
// plain values, which runtime/replication/wire serializes. docs/data-model.md explains the concepts
// to users.
//
// A record is "live" if it exists and is not deleted. "Replicated time" is the time that the leader
// puts into each log entry, so it is the same on all replicas.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/bytes.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::record {

using Revision = std::uint64_t;  // The cluster-wide sequence number of a commit, starting at 1.
// The version number of one record, which grows with each write, including deletions. 0 means that
// the record was never written.
using Version = std::uint64_t;

// Mainstay's own collections, which clients cannot write to. Their names start with '_', which is
// not allowed in the name of a declared collection.
namespace system_collection {
// The declarations of all collections, by name.
inline constexpr const char* collections = "_collections";
inline constexpr const char* tokens = "_tokens";  // The hashed API tokens, by token ID.
inline constexpr const char* audit = "_audit";    // The audit log of administrative calls.
// The state of the cluster time, since cluster version 3 (see time_state.hpp).
inline constexpr const char* time = "_time";
}  // namespace system_collection

// One version of a record. A record is a document or a ledger entry, and a ledger entry has only
// one version. A deleted document remains as a tombstone with an empty value for the retention
// window. Its version number therefore continues if it is created again.
struct Record {
  Bytes value;  // The value, as JSON text.
  Version version = 0;
  Revision revision = 0;  // The revision of the last change.
  // The revision at which the record was created, or created again after a deletion.
  Revision created_revision = 0;
  HlcStamp stamp;  // The replicated time of the last change.
  // The region that wrote this version, or 0 if it was not written as a replicated record of a
  // pair.
  std::uint32_t origin_region = 0;
  bool tombstone = false;
  Bytes author = {};  // The encoded author of this version (author.hpp), or empty if unknown.

  bool operator==(const Record&) const = default;
};

// --- Commands ---

// A precondition on one record. A command runs only if all parts that are set are satisfied. The
// first four parts correspond to HTTP conditional headers.
struct Condition {
  std::optional<Version> version_is;  // The record is live and has exactly this version (If-Match).
  std::vector<Version> version_is_not;  // The record has none of these versions (If-None-Match).
  bool must_exist = false;              // The record is live (If-Match: *).
  bool must_be_absent = false;          // The record is not live (If-None-Match: *).
  struct Field {
    std::string pointer;  // A JSON pointer (RFC 6901) into the live record's value.
    // The expected value, as JSON text. It is compared as JSON, so 1.0 equals 1. A missing field
    // never matches.
    Bytes equals;
    bool operator==(const Field&) const = default;
  };
  std::vector<Field> fields;

  bool operator==(const Condition&) const = default;
};

// Dimension names and values, in the declared order of the ledger's dimensions.
using Dimensions = std::vector<std::pair<std::string, std::string>>;

struct RecordCheck {
  std::string collection;
  std::string key;
  Condition condition;
  bool operator==(const RecordCheck&) const = default;
};
// The precondition that one balance of a ledger is at least `at_least`.
struct BalanceCheck {
  std::string collection;  // The name of the ledger.
  Dimensions dimensions;   // A value for every dimension of the ledger.
  Decimal at_least;
  bool operator==(const BalanceCheck&) const = default;
};

// A RowRange selects the first `limit` records, balances or index rows of a collection that match a
// query (see ranges.hpp).
enum class RangeKind : std::uint8_t { records = 0, balances = 1, index = 2 };
struct RowRange {
  RangeKind kind = RangeKind::records;
  std::string collection;
  std::uint32_t limit = 0;
  std::string match = {};      // The prefix of the records' keys, or the encoded index value.
  std::string after = {};      // Only records with a greater key are selected.
  std::string index = {};      // The name of the index.
  Dimensions dimensions = {};  // Only balances with these dimension values are selected.
  bool operator==(const RowRange&) const = default;
};
// The precondition that a range is unchanged, which means that its rows still have this digest.
struct RangeCheck {
  RowRange range;
  Hash128 digest{};
  bool operator==(const RangeCheck&) const = default;
};

enum class ActionKind : std::uint8_t {
  put = 0,     // Writes the complete value of a document.
  patch = 1,   // Applies a JSON merge patch (RFC 7396) to a live document, or fails with not_found.
  remove = 2,  // Deletes a live document, or fails with not_found.
  post = 3,    // Adds an entry to a ledger. The key is the entry's ID, and the value is its JSON.
  // Declares a collection. The key is its name, and the value is its declaration (declaration.hpp).
  declare = 4,
  undeclare = 5,  // Removes an empty collection.
};

struct Action {
  ActionKind kind = ActionKind::put;
  std::string collection;  // For declare and undeclare, this is system_collection::collections.
  std::string key;
  Bytes value;  // The JSON text for put, patch, post and declare.

  bool operator==(const Action&) const = default;
};

enum class CommandKind : std::uint8_t {
  transaction = 0,
  // Prevents any command with the idempotency key `operation` from running later. If that command
  // has already run, the fence returns its outcome.
  fence = 1,
  region = 2,  // Controls the regions, since cluster version 3 (see region_commands.hpp).
};

// One client request that changes state. Either all of its actions are applied under one revision,
// or none is. A command is identified by `operation` and is applied at most once (guarantee P3 in
// docs/guarantees.md).
struct Command {
  CommandKind kind = CommandKind::transaction;
  // The idempotency key, of at most limits::operation_id_bytes_max bytes. It comes from the
  // client's Idempotency-Key header, or the node that accepts the request generates it.
  std::string operation;
  // A hash of the client's complete request. A command that reuses an idempotency key with a
  // different hash is rejected.
  Hash128 request_hash{};
  // The preconditions. They are evaluated in order against the state before the command, first
  // `checks` and then `balances`.
  std::vector<RecordCheck> checks;
  std::vector<BalanceCheck> balances;
  // The actions are applied in order, and each sees the results of the earlier ones.
  std::vector<Action> actions;
  // The encoded author (author.hpp). The node sets it, and overwrites any value that a service has
  // put here. It is not part of the request hash, so a retry may use a different token.
  Bytes author = {};
  // Preconditions that are evaluated after `checks` and `balances`. This field and `steps` require
  // cluster version 5.
  std::vector<RangeCheck> ranges = {};
  // Splits the command into steps. Each element is the index in `actions` at which a further step
  // begins. Each step is a separate transaction with the next revision, and may change a record
  // that an earlier step changed.
  //
  // If a step after the first is rejected or changes nothing, the command ends before that step.
  // The outcome has the revision of the first step and the results of all committed actions.
  std::vector<std::uint32_t> steps = {};

  bool operator==(const Command&) const = default;
};

// Returns a command with one action. `condition` is checked on the action's record first.
Command single(Action action, Condition condition = {});

// The commands that one node sends to the leader together. `origin` is that node. It is used to
// route the outcomes back to the requests that wait there.
struct Batch {
  NodeId origin;
  BootId origin_boot;
  // Increases with each batch from the same `origin_boot`. A batch may get a different number when
  // it is sent again.
  std::uint64_t sequence = 0;
  std::vector<Command> commands;
  std::uint16_t version = 1;  // The cluster version that the commands were built for (version.hpp).

  bool operator==(const Batch&) const = default;
};

// The leader's evidence that the time of a log entry can be trusted. Times are milliseconds since
// 1970.
struct TimeProof {
  // The leader has seen the cluster time advance without a jump since this time. 0 means that there
  // is no proof.
  std::uint64_t steady_since = 0;
  // The time to which a majority of the clocks last jumped forward, or 0 if there was no such jump.
  std::uint64_t jumped_to = 0;
  bool confirmed = false;  // A majority of the voters' clocks confirm the time.
  // The entry's time lies in a period that the cluster time recently skipped, so the clocks have
  // jumped back.
  bool undoes_jump = false;

  bool operator==(const TimeProof&) const = default;
};

// The payload of one log entry. It holds batches from one or more nodes, which share one replicated
// time that the leader sets.
struct LogBatch {
  // The cluster time at the leader, in milliseconds since 1970. Replicated time moves backwards
  // only if sets_time_back() returns true.
  std::uint64_t wall_millis = 0;
  std::vector<Batch> batches;
  TimeProof proof = {};

  bool operator==(const LogBatch&) const = default;
};

// --- Outcomes ---

// The result of one action.
struct ActionResult {
  Version version = 0;   // The record's version after the action.
  bool created = false;  // The record did not exist before the action.
  // This is false if the action had no effect, as when a ledger already has the identical entry.
  bool changed = true;

  bool operator==(const ActionResult&) const = default;
};

// The part of a command that caused its rejection.
enum class Part : std::uint8_t { whole = 0, check = 1, balance = 2, action = 3 };

// The result of a command. It is stored in the deduplication table, so that a retry gets the same
// response.
struct Outcome {
  std::optional<Errc> refused;  // The reason for the rejection, or empty if the command succeeded.
  std::vector<ActionResult> results;  // On success, one result for each action.
  Revision revision = 0;              // The revision of the commit, or 0 if nothing changed.
  // A human-readable explanation of the rejection. It has at most limits::refusal_bytes_max bytes
  // and is identical on every replica.
  std::string detail;
  // For a rejection, this selects the list in the command that `position` is an index into.
  Part part = Part::whole;
  std::uint32_t position = 0;
  Version found_version = 0;  // For precondition_failed, the actual version of the live record.
  bool replayed = false;  // The outcome came from the deduplication table. This flag is not stored.

  bool operator==(const Outcome&) const = default;
};

// A row of the deduplication table.
struct Operation {
  Hash128 request_hash{};
  Outcome outcome;
  std::uint64_t recorded_millis = 0;  // The replicated time at which the row was written.

  bool operator==(const Operation&) const = default;
};

// --- The timeline: the recent commits, in revision order ---

enum class ChangeKind : std::uint8_t { put = 0, remove = 1 };

// One record that a commit changed. The value is not stored here. It is in the record itself until
// the record changes again, and afterwards in the history row with the commit's revision.
struct Change {
  ChangeKind kind = ChangeKind::put;
  std::string collection;
  std::string key;
  Version version = 0;
  // The revision of the replaced version, which has moved to the history. It is 0 if there was
  // none.
  Revision previous = 0;

  bool operator==(const Change&) const = default;
};

// One row of the timeline. Rows are removed, oldest first, when they are older than the retention
// window. Removing a row also removes the commit's deduplication entry, the versions that it
// superseded and the tombstones that it created.
struct Commit {
  Revision revision = 0;
  HlcStamp stamp;
  std::string operation;
  std::vector<Change> changes;  // There is at least one change, and at most one per record.

  bool operator==(const Commit&) const = default;
};

// --- Collections and balances ---

// The state of one index of a collection. While an index is being built, reads through it fail with
// not_ready.
struct IndexState {
  std::uint16_t id = 0;  // An ID is never reused within the collection.
  std::string name;      // The name is "" if the index was dropped and its rows are being removed.
  bool ready = false;
  // While the index is being built, this is the last record key that was indexed, or "" at the
  // start. For a dropped index, it holds the index's JSON pointer instead.
  std::string built_to;

  bool operator==(const IndexState&) const = default;
};

// The state machine's bookkeeping for a declared collection. The declaration itself is the record
// with the collection's name in system_collection::collections.
struct Collection {
  std::uint32_t id = 0;    // An ID is never reused.
  Revision declared = 0;   // The revision of the current declaration.
  std::uint64_t live = 0;  // The number of records, not counting tombstones.
  std::uint64_t tombstones = 0;
  std::uint64_t bytes = 0;  // The total size of the values of live records.
  std::uint16_t next_index = 1;
  std::vector<IndexState> indexes;

  bool operator==(const Collection&) const = default;
};

// One balance of a ledger, which is the sum of the incoming quantities minus the outgoing ones. A
// balance of zero is not stored.
struct Balance {
  Decimal quantity;       // The quantity has the ledger's scale.
  Revision revision = 0;  // The revision of the last change.

  bool operator==(const Balance&) const = default;
};

// The state machine's global counters. They form one row, which is written whenever log entries are
// applied.
struct Counters {
  std::uint64_t applied_index = 0;
  std::uint64_t applied_term = 0;
  Revision revision = 0;
  // Commits up to and including this revision have been removed from the timeline.
  Revision floor = 0;
  HlcStamp stamp;  // The current replicated time.
  Hash128 hash{};  // The sum of the hashes of all rows (see state_hash.hpp).
  std::uint64_t live_records = 0;
  std::uint64_t tombstones = 0;
  std::uint64_t operations = 0;
  std::uint64_t history = 0;  // The number of old versions that are stored.
  std::uint64_t balances = 0;
  std::uint32_t next_collection = 1;

  bool operator==(const Counters&) const = default;
};

// A row that must be removed when the replicated time reaches `due_millis`. The expiry queue covers
// rows that are not removed together with a commit of the timeline. It is sorted by (due_millis,
// kind, collection, key, revision).
struct Expiry {
  enum class Kind : std::uint8_t {
    // The deduplication entry of a command that changed nothing (a rejection, a no-op or a fence).
    operation = 0,
    // An old version in a collection that keeps history for longer than the retention window.
    history = 1,
    // A tombstone in a collection that keeps history for longer than the retention window.
    tombstone = 2,
  };
  std::uint64_t due_millis = 0;
  Kind kind = Kind::operation;
  std::string collection;  // Unused for Kind::operation.
  std::string key;         // The idempotency key or the record key.
  // The revision of the old version or the deletion. Unused for Kind::operation.
  Revision revision = 0;

  bool operator==(const Expiry&) const = default;
};

}  // namespace mainstay::record
