// Stores the messages, timers, receipts and dead letters of durable actors, together called "mail".
// A durable actor is identified by its kind and its key, and handles its messages one at a time.
// Each actor kind keeps its mail in the collection hub-mail-KIND, with one record (a Row) for each
// item. The collection has an index on /queue.
//
//   message      A client's call, a message from another actor, or a change to a record in a
//                collection that the kind follows (subscribes to). It waits to be handled.
//   timer        A message that an actor has scheduled for itself.
//   receipt      The stored result of a client's call. A retry of the call gets this result.
//   dead letter  A message or timer that failed. It stays until it is retried or discarded.
//
// A "reply" is the value that a handler returns. An "answer" is a message that carries a reply or
// an error back to an actor that asked for it.
//
// docs/formats/actors.md describes the format. The functions do no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::cluster::mail {

inline constexpr const char* declaration =
    R"({"description":"Messages, timers and receipts of actors",)"
    R"("indexes":[{"name":"queue","pointer":"/queue"}]})";
// Actor keys are hashed into this many slots. The actors of a kind are divided among shards, and
// each shard handles a set of slots. Every allowed number of shards therefore divides this number.
// Stored rows depend on it.
inline constexpr std::uint32_t slots = 60;
inline constexpr std::size_t key_bytes_max = 200;
inline constexpr std::size_t body_bytes_max = 64 * 1024;

// The type of a row. Its value is the first character of Row::queue.
enum class Lane : char { message = 'm', timer = 't', receipt = 'r', dead = 'd' };

struct Row {
  std::string name;  // The key of the row's record.
  // The indexed sort key, which gives the row's type and its position among rows of that type.
  std::string queue = {};
  std::string method = {};
  std::string body = {};  // JSON text. A receipt keeps the reply here.
  // KIND/KEY of the sending actor, or COLLECTION/KEY of the changed record. Empty for a client's
  // call and for a timer.
  std::string sender = {};
  std::uint64_t sent_millis = 0;  // For a timer, this is when it is due.
  // Whether the message delivers a record that already existed when the actor kind began to follow
  // (subscribe to the changes of) the record's collection.
  bool is_initial = false;
  std::string hash = {};  // The call_hash() of a client's request. Empty for other mail.
  std::optional<Error> error = {};
  // True if the handler failed in all attempts. False if it returned `error` as a rejection.
  bool has_failed = false;
  std::uint64_t attempts = 0;
  record::Version version = 0;  // Only find() sets it.
  std::string caller = {};      // The author, encoded by record::encode_author(). Empty if unknown.
  std::string reply_to = {};    // The method of the sender that receives the answer.
  // The value that `queue` had before the row last changed between message and dead letter. For a
  // dead letter, this is the position to which a retry returns it. For a retried message, it
  // preserves the ID that it had as a dead letter.
  std::string former_queue = {};
  std::uint64_t failed_millis = 0;
  // In the receipt of a call whose handler failed, the hash of the actor's program at that time. If
  // the client retries the call and the program has changed since, the handler runs again.
  std::string crashed_code = {};
  // For a dead letter: the actor has since handled a later message or timer.
  bool is_overtaken = false;
  bool is_superseded = false;  // The actor has handled a later message from this letter's sender.

  bool is(Lane lane) const { return queue.starts_with(static_cast<char>(lane)); }
};

std::string collection_of(std::string_view kind);
std::uint32_t slot_of(std::string_view key);
// These four checks fail with `invalid_argument` or `too_large`.
Result<void> check_kind(std::string_view kind);
Result<void> check_key(std::string_view key);
Result<void> check_method(std::string_view method);
Result<void> check_json(std::string_view text, std::string_view what, std::size_t bytes_max);

// These functions build the record key (Row::name) for a client's call, another message and a
// timer.
std::string call_name(std::string_view key, std::string_view operation);
std::string message_name(std::string_view key, std::string_view id);
std::string timer_name(std::string_view key, std::string_view timer);
// The actor's key and the ID (or timer name) from which a row's name was built. Both are empty if
// the name is malformed.
struct Address {
  std::string_view key;
  std::string_view id;
};
Address address_of(std::string_view name);

// The sort key that determines the order in which messages are delivered. Messages are sorted by
// `millis` (a Unix time), then by `major`, and then by `minor`. For a change to a followed record,
// `major` is the revision of the commit, and `minor` is the index of the change in that commit.
struct Order {
  std::uint64_t millis = 0, major = 0, minor = 0;
};
// These functions build Row::queue for a waiting message and for a timer of the actor `key`.
std::string message_queue(std::string_view key, const Order& order);
std::string timer_queue(std::string_view key, std::uint64_t due_millis);
// Returns the prefix of Row::queue that selects all rows of the type `lane`. With `slot`, it
// selects only the rows of the actors whose keys hash to that slot.
std::string queue_prefix(Lane lane, std::optional<std::uint32_t> slot = {});
// Returns the time in a Row::queue, in Unix milliseconds.
std::uint64_t millis_of(std::string_view queue);

// Returns a hash that identifies a client's request. The caller is not included, so that a retry
// may use another token.
std::string call_hash(std::string_view method, std::string_view body, bool is_async);
// Returns the error for an idempotency key that was already used for a request with another hash.
Error reused_key_error();
// Returns the Row::caller for messages that an actor of this kind sends.
std::string caller_for(std::string_view kind);
// Sets the field `caller` of an object, unless the caller is unknown.
void add_caller(json::Value& object, std::string_view kind, const Row& row);

// Returns the row that replaces a client's call once it is handled. This "receipt" stores the
// reply.
Row receipt_of(const Row& message, std::string reply, std::uint64_t now_millis);
// Turns a message into a dead letter. If the message has not failed before, the letter's ID is
// derived from `now_millis`.
// REQUIRES: `message.error` is set.
Row dead_letter_of(Row message, std::uint64_t now_millis);

// A message that answers another actor's request, with the mail collection in which to store it.
struct Answer {
  std::string collection;
  Row row;
};
// Builds the message that answers `request`. It carries the request's error if there is one, and
// otherwise `reply`. Its name depends only on the request, so that the answers from two regions
// merge into one row.
// REQUIRES: `request.reply_to` is set.
Answer answer_to(std::string_view kind, const Row& request, std::string_view reply,
                 const Order& order, std::uint64_t now_millis);
// Gives an answer another Row::name, by appending a hash to its ID. Call it if an earlier answer
// with the same name is still stored, so that the earlier answer is not overwritten.
void rename(Answer& answer);

// These two functions convert a row to and from the JSON text of its record.
std::string to_text(const Row& row);
Row row_of(std::string name, std::string_view text);
std::optional<Row> find(const record::StateReader& view, std::string_view kind, std::string name);
// Visits the rows whose queue begins with `prefix` in order, until `visit` returns false. It reads
// only the index, which has no tombstones.
void scan(const record::StateReader& view, std::string_view kind, const std::string& prefix,
          const std::function<bool(std::string_view queue, std::string_view name)>& visit);
// Returns the actor kinds that have a mail collection.
std::vector<std::string> stored_kinds(const record::StateReader& view);

// --- Dead letters, for operators ---

std::size_t count_dead(const record::StateReader& view, std::string_view kind);
std::string letter_id(const Row& letter);
std::optional<Row> find_letter(const record::StateReader& view, std::string_view kind,
                               const std::string& id);
// Finds a waiting message by its ID, or by KEY/ID. Fails with `not_found`, or with `conflict` if
// several messages match.
Result<Row> find_waiting(const record::StateReader& view, std::string_view kind,
                         const std::string& id);
// Returns the letter as the API shows it, with the same fields as a service's dead letter.
json::Value letter_value(const std::string& kind, const Row& letter);
// These commands return one or several dead letters to the queue. They are rejected if a letter has
// changed since it was read.
record::Command retry(const record::StateReader& view, std::string_view kind, Row letter);
record::Command retry_together(const record::StateReader& view, std::string_view kind,
                               std::vector<Row> letters);
// Discards a dead letter or a waiting message. A sender that expects an answer receives an error.
record::Command discard(const record::StateReader& view, std::string_view kind, const Row& letter);

}  // namespace mainstay::cluster::mail
