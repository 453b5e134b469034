// Each row has two keys. Row::name is its record key, which identifies it. Row::queue is an indexed
// field, which gives its current type and its order. KEY is the actor's key, and SLOT is
// slot_of(KEY). N is the length of the next part, because that part may itself contain slashes.
//
//   Row::name                 Row::queue
//   c/N/IDEMPOTENCY-KEY/KEY   m/SLOT/TIME-ORDER   a client's call
//   m/N/ID/KEY                m/SLOT/TIME-ORDER   any other message
//   t/N/KEY/TIMER             t/SLOT/DUE-TIME     a timer
//   (name of the call)        r/TIME              a receipt
//   (name of the failed row)  d/TIME-CHECKSUM     a dead letter
//
// A row keeps its name when it becomes a receipt or a dead letter. A name that starts with 't' thus
// always belongs to a timer, even after the timer has failed.
#include "runtime/cluster/mail.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_validate.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/actor_effects.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::cluster::mail {

namespace {

constexpr std::size_t method_bytes_max = 64;

std::uint64_t leading_number(std::string_view text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Returns the command that replaces the row `old` with `row`, or deletes it if `row` is unset. The
// command is rejected if the stored row has changed since `old` was read.
record::Command replacement(std::string_view kind, const Row& old, const std::optional<Row>& row) {
  record::Condition unchanged;
  unchanged.version_is = old.version;
  if (!row) return record::single(record::remove_action(collection_of(kind), old.name), unchanged);
  return record::single(
      {record::ActionKind::put, collection_of(kind), old.name, Bytes{to_text(*row)}}, unchanged);
}

json::Value caller_value(const record::Author& author) {
  json::Value value =
      json::Value::object({{"kind", json::Value::string(std::string{to_string(author.kind)})},
                           {"name", json::Value::string(well_formed(author.name))}});
  for (const auto& [field, text] :
       {std::pair{"token", author.token}, {"note", author.note}, {"via", author.via}})
    record::set_if_any(value, field, well_formed(text));
  return value;
}

// Returns the body of the answer to a rejected message. It repeats the message, because the sender
// may wait for several answers. A body that would nest too deeply for the sender is left out.
std::string error_answer(const Row& request, const Error& error) {
  const auto quoted = [](const std::string& text) { return to_text(json::Value::string(text)); };
  const auto with_body = [&](std::string_view body) {
    return fmt::format(
        R"({{"error":{{"code":"{}","message":{}}},"request":{{"method":{},"body":{}}}}})",
        to_string(error.code), quoted(error.message), quoted(request.method), body);
  };
  const std::string whole = with_body(request.body);
  return json::parse(whole) ? whole : with_body("null");
}

// Reads the JSON field `caller` and encodes it as Row::caller. It is the inverse of caller_value().
std::string caller_in(const json::Value& row) {
  using record::AuthorKind;
  const json::Value* given = row.find("caller");
  if (given == nullptr) return {};
  for (const AuthorKind kind : {AuthorKind::token, AuthorKind::person, AuthorKind::anonymous,
                                AuthorKind::adapter, AuthorKind::service, AuthorKind::actor})
    if (text_of(*given, "kind") == to_string(kind))
      return std::string{
          record::encode_author({kind, text_of(*given, "name"), text_of(*given, "token"),
                                 text_of(*given, "note"), text_of(*given, "via")})
              .view()};
  return {};
}

// The body is stored as a string, because it may be nested too deeply to be embedded as a JSON
// value. row_of() reads the caller and the error.
void mail_fields(json::Fields& f, Row& row) {
  f.optional("queue", row.queue);
  f.optional("method", row.method);
  f.when(!row.body.empty() && row.body != "null", "body", row.body);
  f.optional("sender", row.sender);
  f.optional("hash", row.hash);
  f.optional("reply_to", row.reply_to);
  f.optional("former_queue", row.former_queue);
  f.optional("crashed_code", row.crashed_code);
  if (const auto author = record::decode_author(row.caller))
    f.write_only("caller", caller_value(*author));
  f.optional("failed_at", row.failed_millis);
  f.optional("sent", row.sent_millis);
  f.optional("initial", row.is_initial);
  f.optional("failed", row.has_failed);
  f.optional("overtaken", row.is_overtaken);
  f.optional("superseded", row.is_superseded);
  f.optional("attempts", row.attempts);
  if (!row.error) return;
  f.write_only("code", to_string(row.error->code));
  f.optional("error", row.error->message);
}

}  // namespace

std::string collection_of(std::string_view kind) {
  return std::string{"hub-mail-"}.append(kind);
}

std::uint32_t slot_of(std::string_view key) {
  return static_cast<std::uint32_t>(xxh3_128(key)[1] % slots);
}

Result<void> check_kind(std::string_view kind) {
  if (!kind.starts_with('_') && !kind.starts_with("hub-") && record::check_collection_name(kind) &&
      collection_of(kind).size() <= limits::collection_name_bytes_max)
    return {};
  return fail(Errc::invalid_argument,
              "the name of an actor kind must have 1 to 55 characters from a-z, 0-9, '_' and '-'. "
              "It must start with a letter or digit, and not with 'hub-'");
}

Result<void> check_key(std::string_view key) {
  if (key.size() <= key_bytes_max) return record::check_record_key(key);
  return fail(Errc::invalid_argument,
              fmt::format("the actor's key is {} bytes long, but the limit is {} bytes", key.size(),
                          key_bytes_max));
}

Result<void> check_method(std::string_view method) {
  const auto is_allowed = [](char c) { return is_alphanumeric(c) || c == '_' || c == '-'; };
  if (!method.empty() && method.size() <= method_bytes_max &&
      std::all_of(method.begin(), method.end(), is_allowed))
    return {};
  return fail(Errc::invalid_argument,
              "the name of a method must have 1 to 64 characters from A-Z, a-z, 0-9, '_' and '-'");
}

Result<void> check_json(std::string_view text, std::string_view what, std::size_t bytes_max) {
  if (text.size() > bytes_max)
    return fail(Errc::too_large, fmt::format("the {} is {} bytes long, but the limit is {} bytes",
                                             what, text.size(), bytes_max));
  if (const auto valid = json::validate(text); !valid)
    return fail(Errc::invalid_argument, fmt::format("the {} is {}", what, valid.error().message));
  return {};
}

// The idempotency key comes first. Most idempotency keys begin with the time, so consecutive
// receipts share database pages.
std::string call_name(std::string_view key, std::string_view operation) {
  return fmt::format("c/{}/{}/{}", operation.size(), operation, key);
}

std::string message_name(std::string_view key, std::string_view id) {
  return fmt::format("m/{}/{}/{}", id.size(), id, key);
}

std::string timer_name(std::string_view key, std::string_view timer) {
  return fmt::format("t/{}/{}/{}", key.size(), key, timer);
}

Address address_of(std::string_view name) {
  const std::size_t slash = name.find('/', 2);
  if (slash == std::string_view::npos) return {};
  const std::size_t size = leading_number(name.substr(2));
  const std::string_view rest = name.substr(slash + 1);
  if (size >= rest.size()) return {};
  const std::string_view first = rest.substr(0, size), second = rest.substr(size + 1);
  // A timer's name has the actor's key first. The other names have it last.
  return name.starts_with('t') ? Address{first, second} : Address{second, first};
}

std::string message_queue(std::string_view key, const Order& order) {
  // For example, slot 7 with the order {1700000000000, 42, 3} gives
  // "m/07/1700000000000-000000000000002a000000000003". The fixed widths make the text sort like the
  // numbers.
  return fmt::format("m/{:02}/{:013}-{:016x}{:012x}", slot_of(key), order.millis, order.major,
                     order.minor);
}

std::string timer_queue(std::string_view key, std::uint64_t due_millis) {
  return fmt::format("t/{:02}/{:013}", slot_of(key), due_millis);
}

std::string queue_prefix(Lane lane, std::optional<std::uint32_t> slot) {
  const auto letter = static_cast<char>(lane);
  return slot ? fmt::format("{}/{:02}/", letter, *slot) : std::string{letter, '/'};
}

std::uint64_t millis_of(std::string_view queue) {
  return leading_number(queue.substr(queue.rfind('/') + 1));
}

std::string call_hash(std::string_view method, std::string_view body, bool is_async) {
  return fmt::format("{:x}", xxh3_128(body, xxh3_128(method, is_async ? 1 : 0)[0])[0]);
}

Error reused_key_error() {
  return {Errc::operation_reused,
          "the idempotency key was already used for another request to this actor"};
}

std::string caller_for(std::string_view kind) {
  return std::string{record::encode_author({record::AuthorKind::actor, kind}).view()};
}

// Adds the JSON field `caller` to `object`. A row whose name starts with 't' is a timer. Its caller
// is always the actor itself, because nobody else can set the actor's timers.
void add_caller(json::Value& object, std::string_view kind, const Row& row) {
  if (row.name.starts_with('t'))
    object.set("caller", caller_value({record::AuthorKind::actor, kind}));
  else if (const auto author = record::decode_author(row.caller))
    object.set("caller", caller_value(*author));
}

Row receipt_of(const Row& message, std::string reply, std::uint64_t now_millis) {
  return {.name = message.name,
          .queue = fmt::format("r/{:013}", now_millis),
          .method = message.method,
          .body = std::move(reply),
          .hash = message.hash,
          .error = message.error,
          .has_failed = message.has_failed,
          .caller = message.caller};
}

Row dead_letter_of(Row message, std::uint64_t now_millis) {
  // `queue` is the row's position, and `former_queue` is its previous position. The swap saves the
  // message's position, to which a retry returns it. If the message was a dead letter before, the
  // swap also restores that letter's position, so that the letter keeps its ID.
  std::swap(message.queue, message.former_queue);
  if (!message.is(Lane::dead))
    message.queue = fmt::format("d/{:013}-{:010}", now_millis, crc32c(message.name));
  return message;
}

// Builds the message that carries the reply or the error back to the actor that sent `request`. The
// size limit for message bodies is not applied here, so that every valid reply can be delivered.
Answer answer_to(std::string_view kind, const Row& request, std::string_view reply,
                 const Order& order, std::uint64_t now_millis) {
  // The sender has the form KIND/KEY.
  const std::size_t slash = request.sender.find('/');
  const std::string key = request.sender.substr(slash + 1);
  std::string id = hex_of(xxh3_128(fmt::format("{}/{}", kind, request.name))) + "-answer";
  // The first digits of the ID are replaced with effect_prefix(), a hash of the answering actor's
  // kind and key. All messages that an actor sends have this prefix, so that they can be found by
  // it.
  const std::string prefix = effect_prefix(kind, address_of(request.name).key);
  id.replace(0, prefix.size(), prefix);
  Row row{.name = message_name(key, id),
          .queue = message_queue(key, order),
          .method = request.reply_to,
          .body = fmt::format(R"({{"reply":{}}})", reply),
          .sender = fmt::format("{}/{}", kind, address_of(request.name).key),
          .sent_millis = now_millis,
          .caller = caller_for(kind)};
  if (request.error) row.body = error_answer(request, *request.error);
  return {collection_of(request.sender.substr(0, slash)), std::move(row)};
}

void rename(Answer& answer) {
  const Address address = address_of(answer.row.name);
  answer.row.name =
      message_name(address.key, fmt::format("{}-{:x}", address.id, xxh3_128(answer.row.queue)[0]));
}

std::string to_text(const Row& row) {
  return json::to_text(json::write(row, mail_fields));
}

Row row_of(std::string name, std::string_view text) {
  const json::Value value = json::parse(text).value_or(json::Value{});
  Row row = json::read<Row>(value, mail_fields);
  row.name = std::move(name);
  row.caller = caller_in(value);
  if (row.body.empty()) row.body = "null";
  if (const std::string code = text_of(value, "code"); !code.empty())
    row.error = Error{errc_of(code).value_or(Errc::conflict), text_of(value, "error")};
  return row;
}

std::optional<Row> find(const record::StateReader& view, std::string_view kind, std::string name) {
  const auto stored = view.find_record(collection_of(kind), name);
  if (!stored || stored->tombstone) return std::nullopt;
  Row row = row_of(std::move(name), stored->value.view());
  row.version = stored->version;
  return row;
}

void scan(const record::StateReader& view, std::string_view kind, const std::string& prefix,
          const std::function<bool(std::string_view, std::string_view)>& visit) {
  const auto collection = view.find_collection(collection_of(kind));
  if (!collection) return;
  const auto index = std::ranges::find(collection->indexes, "queue", &record::IndexState::name);
  if (index == collection->indexes.end() || !index->ready) return;
  const std::string from = record::index_key(json::Value::string(prefix)).value_or("");
  const record::StateReader::IndexVisitor on_row = [&](std::string_view value,
                                                       std::string_view name) {
    // An index value starts with a one-byte type tag, which is removed.
    return visit(value.substr(1), name);
  };
  view.scan_index_within(collection->id, index->id, from, from, "", on_row);
}

std::vector<std::string> stored_kinds(const record::StateReader& view) {
  const std::string start = collection_of("");
  std::vector<std::string> kinds;
  view.scan_collections([&](std::string_view name, const record::Collection&) {
    if (name.starts_with(start)) kinds.emplace_back(name.substr(start.size()));
    return true;
  });
  return kinds;
}

std::size_t count_dead(const record::StateReader& view, std::string_view kind) {
  std::size_t count = 0;
  scan(view, kind, queue_prefix(Lane::dead), [&count](std::string_view, std::string_view) {
    ++count;
    return true;
  });
  return count;
}

std::string letter_id(const Row& letter) {
  // The ID is the `queue` without its "d/".
  return letter.queue.substr(2);
}

std::optional<Row> find_letter(const record::StateReader& view, std::string_view kind,
                               const std::string& id) {
  std::optional<Row> found;
  const std::string wanted = queue_prefix(Lane::dead) + id;
  scan(view, kind, wanted, [&](std::string_view queue, std::string_view name) {
    if (queue == wanted) found = find(view, kind, std::string{name});
    return false;
  });
  return found;
}

Result<Row> find_waiting(const record::StateReader& view, std::string_view kind,
                         const std::string& id) {
  std::vector<std::string> names;
  scan(view, kind, queue_prefix(Lane::message), [&](std::string_view, std::string_view name) {
    const Address address = address_of(name);
    if (id.ends_with(address.id) &&
        (id == address.id || id == fmt::format("{}/{}", address.key, address.id)))
      names.emplace_back(name);
    return names.size() < 2;
  });
  if (names.size() > 1)
    return fail(Errc::conflict,
                "several actors have a waiting message with this ID. Name the message as KEY/ID");
  if (auto row = names.empty() ? std::nullopt : find(view, kind, names.front()))
    return *std::move(row);
  return fail(Errc::not_found, "no waiting message has this ID");
}

json::Value letter_value(const std::string& kind, const Row& letter) {
  using json::Value;
  const auto time = [](std::uint64_t millis) {
    constexpr std::uint64_t millis_max = WallTime::duration::max() / Millis{1};
    return Value::string(time_text(WallTime{Millis{std::min(millis, millis_max)}}));
  };
  Value value =
      Value::object({{"id", Value::string(letter_id(letter))},
                     {"service", Value::string(kind)},
                     {"state", Value::string("parked")},
                     {"collection", Value::string(kind)},
                     {"key", Value::string(std::string{address_of(letter.name).key})},
                     {"method", Value::string(letter.method)},
                     {"sender", Value::string(letter.sender)},
                     {"version", Value::number(0)},
                     {"removed", Value::boolean(false)},
                     {"revision", Value::number(0)},
                     {"position", Value::number(0)},
                     {"changed_at", time(letter.sent_millis)},
                     {"failed_at", time(letter.failed_millis != 0 ? letter.failed_millis
                                                                  : millis_of(letter.queue))},
                     {"attempts", Value::number(letter.attempts)},
                     {"error", Value::string(letter.error.value_or(Error{}).message)},
                     {"body", Value::string(letter.body)}});
  if (letter.name.starts_with('t')) {
    value.set("timer", Value::string(std::string{address_of(letter.name).id}));
    value.set("error",
              Value::string("if you discard this timer, it does not repeat. The error was: " +
                            text_of(value, "error")));
  }
  add_caller(value, kind, letter);
  return value;
}

record::Command retry(const record::StateReader& view, std::string_view kind, Row letter) {
  return retry_together(view, kind, {std::move(letter)});
}

// A retry moves each letter back to the position that it had as a waiting message
// (former_sort_key()), and clears its error.
record::Command retry_together(const record::StateReader& view, std::string_view kind,
                               std::vector<Row> letters) {
  // A dead letter's flags `is_overtaken` and `is_superseded` record that the actor has since
  // handled a later message. They also apply to the actor's earlier letters (mail_order.hpp). The
  // retried letters stop being dead letters, so their flags would be lost. The actions in `marks`
  // copy the flags to the nearest earlier letters that remain.
  record::Command command, marks = pass_on_mark(view, kind, letters);
  for (Row& letter : letters) {
    // A dead letter without a method only reports a problem, such as a gap in the change feed. It
    // cannot be run, so it stays until it is discarded.
    if (!letter.method.empty()) {
      letter.former_queue = std::exchange(letter.queue, former_sort_key(letter));
      letter.error.reset();
      letter.has_failed = false;
    }
    record::append(command, replacement(kind, letter, letter));
  }
  record::append(command, std::move(marks));
  return command;
}

// Builds the command that discards a dead letter or a waiting message. A client's call (a row with
// a `hash`) is replaced by a receipt with the error, because the client may still retry the call.
// Any other row is deleted. If an actor waits for an answer to that row (`reply_to`), the command
// sends it the error.
record::Command discard(const record::StateReader& view, std::string_view kind, const Row& letter) {
  const HlcStamp stamp = view.counters().stamp;
  Row ended = letter;
  if (!ended.error) ended.error = Error{Errc::conflict, "an operator has discarded the message"};
  if (!ended.hash.empty()) return replacement(kind, letter, receipt_of(ended, "", stamp.millis));
  record::Command command = replacement(kind, letter, std::nullopt);
  if (ended.reply_to.empty()) return command;
  Answer answer = answer_to(kind, ended, "", {stamp.millis, stamp.counter, 0}, stamp.millis);
  if (!view.find_collection(answer.collection)) return command;
  if (record::find_value(view, answer.collection, answer.row.name)) rename(answer);
  command.actions.push_back(
      {record::ActionKind::put, answer.collection, answer.row.name, Bytes{to_text(answer.row)}});
  return command;
}

}  // namespace mainstay::cluster::mail
