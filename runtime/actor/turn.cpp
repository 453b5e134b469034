// Runs one turn of a durable actor. Execution::run() sends the message and the actor's state to the
// program, answers the program's read requests, and then applies the program's final message.
// Nothing is committed here. Reads and writes go to the Draft, which the caller commits.
//
// A mail::Row is a stored message, timer, call result (receipt) or dead letter. Its `queue` is the
// key by which such rows are sorted. The name of a stored timer starts with 't', which is how this
// file tells timers from other messages. A timer's `sent_millis` is its due time. A warning for an
// operator (a "notice") is stored as a dead letter with the actor key "*".
#include "runtime/actor/turn.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/actor/follow_notices.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/actor_effects.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::actor {

namespace {

constexpr std::size_t state_bytes_max = 256 * limits::kib;
constexpr std::size_t effects_max = 200;
constexpr std::size_t timer_bytes_max = 128;
constexpr std::uint64_t timer_repeats_max = 50;
// A timer counts as backdated if it is overdue by this much when it is set. A smaller difference
// may be clock skew.
constexpr std::uint64_t backdated_ms_min = 5'000;
// A backdated timer is set to a past time and fires at once, as happens when history is imported.
// Input that arrives more than this long after such a timer is treated as unrelated to the import.
constexpr std::uint64_t history_gap_ms_max = 600'000;
constexpr std::size_t error_bytes_max = 1'000;
constexpr std::uint64_t due_millis_max = 7'258'118'400'000;  // The year 2200.

// Returns a record's JSON text as a string, which is how the protocol carries documents. A missing
// record becomes "null".
json::Value document_of(const Bytes& value) {
  return json::Value::string(value.empty() ? "null" : std::string{value.view()});
}

json::Value response_of(json::Value value) {
  json::Value response = json::Value::object();
  response.set("value", std::move(value));
  return response;
}

json::Value response_of(const Draft::Page& page) {
  json::Object records;
  for (const auto& [key, value] : page.records) records.emplace_back(key, document_of(value));
  json::Value response = response_of(json::Value::object(std::move(records)));
  response.set("more", json::Value::boolean(page.has_more));
  return response;
}

TurnResult ended(TurnResult::End end, Errc code, std::string_view message) {
  return {end, {code, well_formed(beginning_of(message, error_bytes_max))}};
}

// Converts an error into a turn's result. not_ready postpones the turn, and any other error rejects
// the message.
TurnResult stopped_by(const Error& error) {
  using End = TurnResult::End;
  return ended(error.code == Errc::not_ready ? End::postponed : End::refused, error.code,
               error.message);
}

// Runs a single turn, and applies the program's reads and requested actions ("effects") to the
// draft.
class Execution {
 public:
  Execution(const TurnContext& context, const mail::Row& message, Draft& draft)
      : context_{context},
        message_{message},
        draft_{draft},
        key_{mail::address_of(message.name).key} {}

  // `last` is the program's final message if the turn has already run in a group. If it is null,
  // the turn runs here.
  TurnResult run(Result<json::Value> last) {
    using End = TurnResult::End;
    const auto state = draft_.get(context_.kind, key_);
    if (!state) return stopped_by(state.error());
    if (!MUTANT(actor_order_forgets_stamp)) context_.sequence.witness(draft_.stamp());
    if (last->is(json::Type::null))
      last =
          context_.program.run(turn_request(context_.kind, message_, *state, context_.now_millis),
                               [this](const json::Value& asked) { return respond(asked); });
    if (error_) return stopped_by(*error_);
    if (!last)
      return ended(last.error().code == Errc::unavailable ? End::interrupted : End::failed,
                   Errc::conflict, last.error().message);
    const std::string end = text_of(*last, "end"), reason = text_of(*last, "reason");
    if (end == "refused") return ended(End::refused, Errc::conflict, reason);
    if (end == "invalid") return ended(End::refused, Errc::invalid_argument, reason);
    if (end == "later") return ended(End::postponed, Errc::not_ready, reason);
    if (end != "done") return ended(End::failed, Errc::conflict, reason);
    if (const auto finished = finish(*last); !finished) return stopped_by(finished.error());
    if (const auto noted = note_backdated_timer(*last); !noted) return stopped_by(noted.error());
    return std::move(result_);
  }

 private:
  using Value = json::Value;

  // Answers a read request of the program. The first error ends the turn, even if the handler
  // catches it.
  Value respond(const Value& asked) {
    if (!error_) {
      auto response = read(asked);
      if (response) return *std::move(response);
      error_ = response.error();
    }
    return Value::object({{"error", Value::string(well_formed(error_->message))}});
  }

  Result<Value> read(const Value& asked) {
    // A request carries the handler's effects so far. They are applied first, so that the handler
    // reads its own writes.
    TRY(apply_effects(asked));
    TRY_ASSIGN(const std::string collection, collection_in(asked));
    const std::string what = text_of(asked, "read");
    for (const char* name : {"key", "prefix", "after"})
      if (const Value* given = asked.find(name);
          given != nullptr && !given->is(json::Type::string) && !given->is(json::Type::null))
        return fail(Errc::invalid_argument,
                    fmt::format("the argument '{}' must be a string", name));
    if (what == "list") return list(collection, asked);
    if (what == "find") return find(collection, asked);
    if (what == "balance") return balance(collection, asked);
    if (what == "balances") return balances(collection, asked);
    if (what != "get") return unknown(what);
    const std::string key = text_of(asked, "key");
    TRY(record::check_record_key(key));
    TRY_ASSIGN(const Bytes value, draft_.get(collection, key));
    return response_of(document_of(value));
  }

  Result<Value> list(const std::string& collection, const Value& asked) {
    const std::string prefix = text_of(asked, "prefix"), after = text_of(asked, "after");
    if (!prefix.empty()) TRY(record::check_record_key(prefix));
    if (!after.empty()) TRY(record::check_record_key(after));
    const std::uint64_t limit = number_at(asked, "limit");
    if (limit == 0 || limit > 200)
      return fail(Errc::invalid_argument, "the limit of a list must be from 1 to 200");
    TRY_ASSIGN(const auto found, draft_.list(collection, prefix, after, limit));
    return response_of(found);
  }

  Result<Value> find(const std::string& collection, const Value& asked) {
    TRY_ASSIGN(const Value wanted, json::parse(text_of(asked, "value")));
    TRY_ASSIGN(const auto found, draft_.find(collection, text_of(asked, "index"), wanted));
    return response_of(found);
  }

  Result<Value> balance(const std::string& ledger, const Value& asked) {
    TRY_ASSIGN(const auto at, dimensions_in(asked));
    TRY_ASSIGN(const Decimal quantity, draft_.balance(ledger, at));
    return response_of(Value::string(quantity.to_string()));
  }

  Result<Value> balances(const std::string& ledger, const Value& asked) {
    TRY_ASSIGN(const auto at, dimensions_in(asked));
    TRY_ASSIGN(const auto found, draft_.balances(ledger, at));
    json::Array rows;
    for (const auto& [dimensions, quantity] : found) {
      Value position = Value::object();
      for (const auto& [name, value] : dimensions) position.set(name, Value::string(value));
      rows.push_back(Value::object(
          {{"at", std::move(position)}, {"quantity", Value::string(quantity.to_string())}}));
    }
    return response_of(Value::array(std::move(rows)));
  }

  static Result<record::Dimensions> dimensions_in(const Value& asked) {
    record::Dimensions at;
    if (const Value* given = json::find(asked, "at", json::Type::object))
      for (const auto& [name, value] : given->members()) {
        if (!value.is(json::Type::string))
          return fail(Errc::invalid_argument, "the dimension '" + name + "' must be a string");
        at.emplace_back(name, value.text());
      }
    return at;
  }

  // Applies the program's final message, which holds the remaining effects, the reply and any
  // changed state.
  Result<void> finish(const Value& last) {
    TRY(apply_effects(last));
    if (last.find("reply") != nullptr) {
      result_.reply = text_of(last, "reply");
      TRY(mail::check_json(result_.reply, "reply", mail::body_bytes_max));
    }
    if (last.find("state") == nullptr) return {};
    std::string state = text_of(last, "state");
    if (state == "null") return draft_.remove(context_.kind, key_);
    TRY(mail::check_json(state, "state", state_bytes_max));
    draft_.put(context_.kind, key_, std::move(state));
    return draft_.check_size();
  }

  Result<void> apply_effects(const Value& message) {
    for (const Value& effect : items_at(message, "effects")) {
      TRY(draft_.check_size());
      if (++effects_ > effects_max)
        return fail(Errc::too_large, "a turn can have at most 200 effects");
      TRY(apply(text_of(effect, "do"), effect));
    }
    return draft_.check_size();
  }

  Result<void> apply(const std::string& verb, const Value& effect) {
    if (verb == "put" || verb == "patch" || verb == "remove") return write(verb, effect);
    if (verb == "post") return post(effect);
    if (verb == "send") return send(effect, {});
    if (verb == "request") return send_for_answer(effect);
    if (verb == "set_timer" || verb == "cancel_timer") return timer(verb == "set_timer", effect);
    if (verb != "count") return unknown(verb);
    const std::string name = text_of(effect, "name");
    if (!mail::check_method(name))
      return fail(Errc::invalid_argument, "a counter's name consists of letters, digits and '_'");
    result_.counts[name] += number_at(effect, "by");
    return {};
  }

  Result<void> write(const std::string& verb, const Value& effect) {
    TRY_ASSIGN(const std::string collection, collection_in(effect));
    const std::string key = text_of(effect, "key");
    TRY(record::check_record_key(key));
    if (collection == context_.kind && key == key_)
      return fail(Errc::invalid_argument, "use turn.state to change the actor's own record");
    TRY_ASSIGN(const auto* declared, draft_.records().declaration(collection));
    if (declared->ledger)
      return fail(Errc::invalid_argument, "'" + collection + "' is a ledger. Use post");
    if (verb == "remove") return draft_.remove(collection, key);
    std::string text = text_of(effect, "value");
    TRY(mail::check_json(text, "value", limits::record_value_bytes_max));
    if (verb == "patch") {
      TRY_ASSIGN(const Bytes stored, draft_.get(collection, key));
      if (stored.empty())
        return fail(Errc::not_found, "'" + collection + "' has no record '" + key + "' to patch");
      TRY_ASSIGN(Value value, json::parse(stored.view()));
      TRY_ASSIGN(const Value patch, json::parse(text));
      json::merge(value, patch);
      text = json::to_text(value);
    }
    draft_.put(collection, key, std::move(text));
    return {};
  }

  Result<void> post(const Value& effect) {
    TRY_ASSIGN(const std::string ledger, collection_in(effect));
    TRY_ASSIGN(const std::string id, unused_name(ledger, [](std::string one) { return one; }));
    return draft_.post(ledger, id, text_of(effect, "value"));
  }

  Result<void> send_for_answer(const Value& effect) {
    std::string reply_to = text_of(effect, "reply_to");
    TRY(check_known(context_.kind, context_.program, reply_to));
    if (draft_.records().version() < mail::answers_version)
      return fail(Errc::not_ready,
                  "reply_to requires cluster version 5. Run `mainstay upgrade finalize`");
    return send(effect, std::move(reply_to));
  }

  Result<void> send(const Value& effect, std::string reply_to) {
    const std::string kind = text_of(effect, "kind"), key = text_of(effect, "key");
    TRY(mail::check_kind(kind));
    TRY(mail::check_key(key));
    TRY_ASSIGN(mail::Row row, outgoing(text_of(effect, "method"), effect));
    const std::string collection = mail::collection_of(kind);
    if (!draft_.records().declaration(collection))
      return fail(Errc::not_ready, "cannot send to '" + kind + "'. Deploy that kind of actor");
    TRY_ASSIGN(row.name, unused_name(collection, [&key](const std::string& id) {
                 return mail::message_name(key, id);
               }));
    row.queue = mail::message_queue(key, context_.sequence.next());
    row.sender = context_.kind + "/" + key_;
    row.caller = mail::caller_for(context_.kind);
    row.reply_to = std::move(reply_to);
    row.sent_millis = context_.now_millis;
    draft_.put(collection, row.name, to_text(row));
    return {};
  }

  // Sets or cancels a timer. The part of its name before the first '/' is the method to call.
  Result<void> timer(bool is_set, const Value& effect) {
    const std::string name = text_of(effect, "name");
    if (name.size() > timer_bytes_max || !record::check_record_key(name))
      return fail(Errc::invalid_argument, "a timer's name must be a text of 1 to 128 bytes");
    const std::string collection = mail::collection_of(context_.kind);
    TRY(keep_failure(collection, name));
    if (!is_set) return draft_.remove(collection, mail::timer_name(key_, name));
    TRY_ASSIGN(mail::Row row, outgoing(name.substr(0, name.find('/')), effect));
    TRY(check_known(context_.kind, context_.program, row.method));
    row.sent_millis = number_at(effect, "due");
    if (row.sent_millis == 0 || row.sent_millis >= due_millis_max)
      return fail(Errc::invalid_argument, "a timer must be due between the years 1970 and 2200");
    row.queue = mail::timer_queue(key_, row.sent_millis);
    // A timer is backdated if it was already overdue when the current message arrived. That is
    // normally the message's send time. A retried dead letter (it has a `former_queue`) counts as
    // arriving now instead, unless it is a timer.
    row.is_backdated = message_.former_queue.empty() || message_.name.starts_with('t')
                           ? row.sent_millis + backdated_ms_min < message_.sent_millis
                           : row.sent_millis < context_.now_millis;
    result_.timer_millis = std::min(result_.timer_millis.value_or(due_millis_max), row.sent_millis);
    // Count how often in a row a timer's handler sets an overdue timer without advancing the due
    // time.
    if (message_.name.starts_with('t') && row.sent_millis <= message_.sent_millis &&
        row.sent_millis < context_.now_millis)
      row.repeats = message_.repeats + 1;
    draft_.put(collection, mail::timer_name(key_, name), to_text(row));
    if (row.repeats != 0 && row.repeats % timer_repeats_max == 0) TRY(report_repeats(collection));
    return {};
  }

  // Warns about a timer that was set to a past time, as happens when history is imported. For
  // example, an imported order sets a payment deadline that lies last year, so the timer fires at
  // once. The next imported record may be the payment that met the deadline. The node cannot know
  // that when the timer fires.
  //
  // The timer's turn therefore leaves a marker, and the actor's next input turns the marker into a
  // notice for an operator. A call that changes nothing, or input from the actor itself, does not
  // count.
  Result<void> note_backdated_timer(const Value& last) {
    const std::string collection = mail::collection_of(context_.kind);
    const std::string name = mail::call_name(key_, "backdated-" + hex_of(xxh3_128(key_)));
    if (message_.is_backdated)
      draft_.put(collection, name,
                 to_text(mail::receipt_of(message_, "null", context_.now_millis)));
    // Only a synchronous call has no `queue`, because it is not stored before its turn.
    const bool is_query = message_.queue.empty() && effects_ == 0 && last.find("state") == nullptr;
    const bool is_own =
        message_.name.starts_with('t') || message_.sender == context_.kind + "/" + key_;
    if (is_query || is_own) return {};
    TRY_ASSIGN(const Bytes stored, draft_.peek_before(collection, name));
    if (stored.empty()) return {};
    const mail::Row fired = mail::row_of({}, stored.view());
    // `fired` is the marker of a timer that was set to a past time and fired at once, as happens
    // when history is imported. Input that was sent long after that is unrelated to the import.
    if (mail::millis_of(fired.queue) + history_gap_ms_max < message_.sent_millis) return {};
    TRY(draft_.remove(collection, name));
    return report_backdated(collection, fired.method);
  }

  Result<void> report_backdated(const std::string& collection, const std::string& timer) {
    const std::string name = mail::message_name("*", "backdated");
    TRY_ASSIGN(const Bytes stored, draft_.get(collection, name));
    mail::Row report = mail::row_of(name, stored.view());
    report.error = Error{
        Errc::conflict,
        fmt::format(
            "the timer '{}' of the actor {} was set to a past time, and fired before the actor's "
            "next message. After an import or a retry, that message may have met the deadline. The "
            "body lists up to 100 such actors. Check them, and then discard this dead letter",
            timer, key_)};
    list_in_notice(report, {key_}, context_.now_millis);
    draft_.put(collection, name, to_text(report));
    return {};
  }

  // Reports a timer that keeps firing without advancing its due time. The timer is not stopped,
  // because a handler may split up long work in this way.
  Result<void> report_repeats(const std::string& collection) {
    mail::Row report{.name = mail::message_name("*", "repeats-" + message_.method),
                     .body = "null",
                     .sent_millis = context_.now_millis};
    TRY_ASSIGN(const bool is_known, draft_.peek(collection, report.name));
    if (is_known) return {};
    report.error = Error{
        Errc::conflict,
        fmt::format("the timer '{}' of the actor {} keeps firing, because its handler does not "
                    "advance the due time. Correct the handler, and then discard this dead letter",
                    mail::address_of(message_.name).id, key_)};
    draft_.put(collection, report.name, to_text(mail::dead_letter_of(report, context_.now_millis)));
    return {};
  }

  // Keeps a copy of a failed timer's dead letter when that timer is set again or cancelled, because
  // its work was never done. The copy has no method, so it cannot be retried. Only one copy is kept
  // for each timer, because too many dead letters would block all actors of the kind.
  Result<void> keep_failure(const std::string& collection, const std::string& timer) {
    TRY_ASSIGN(const Bytes stored, draft_.peek_before(collection, mail::timer_name(key_, timer)));
    if (stored.empty()) return {};
    mail::Row letter = mail::row_of({}, stored.view());
    if (!letter.is(mail::Lane::dead) || !letter.error) return {};
    letter.method.clear();
    letter.error->message = fmt::format(
        "the timer '{}' was set again or cancelled, so you can only discard this failure: {}",
        timer, letter.error->message);
    const std::string name = mail::message_name(key_, "timer-" + hex_of(xxh3_128(timer)));
    TRY_ASSIGN(const Bytes earlier, draft_.peek_before(collection, name));
    if (!earlier.empty()) letter.attempts += mail::row_of({}, earlier.view()).attempts;
    draft_.put(collection, name, to_text(letter));
    return {};
  }

  // Returns a validated row for a message or timer. The caller sets its name and its `queue`.
  static Result<mail::Row> outgoing(std::string method, const Value& effect) {
    mail::Row row{.name = {}, .method = std::move(method), .body = text_of(effect, "value")};
    TRY(mail::check_method(row.method));
    TRY(mail::check_json(row.body, "body", mail::body_bytes_max));
    return row;
  }

  // Returns an unused name for a message or ledger entry. The derived ID can be in use if a client
  // reuses its idempotency key after the retention window, or if a timer is set to the same time
  // again. The state machine would ignore a ledger entry with a used ID.
  template <class NameOf>
  Result<std::string> unused_name(const std::string& collection, const NameOf& name_of) {
    std::string cause = derived_id(context_.kind, message_);
    // The ID starts with a prefix that identifies the actor, but only after the upgrade is
    // finalized (has_steps()). Until then, the other region may run the same turn with release
    // 0.7.0, which has no prefix, and both must derive the same ID.
    if (draft_.has_steps()) {
      const std::string prefix = cluster::effect_prefix(context_.kind, key_);
      cause.replace(0, prefix.size(), prefix);
    }
    std::string name = name_of(fmt::format("{}-{}", cause, effects_));
    TRY_ASSIGN(const bool is_taken, draft_.peek(collection, name));
    if (!is_taken) return name;
    const mail::Order order = context_.sequence.next();
    return name_of(fmt::format("{}-{}-{}-{}", cause, order.millis, order.major, order.minor));
  }

  Result<std::string> collection_in(const Value& request) {
    std::string name = text_of(request, "collection");
    TRY(record::check_collection_name(name));
    if (name.starts_with('_') || name.starts_with("hub-"))
      return fail(Errc::invalid_argument,
                  "actors cannot use the reserved collection '" + name + "'");
    TRY(draft_.records().declaration(name));
    return name;
  }

  static Failure unknown(const std::string& verb) {
    return fail(Errc::unsupported, "this release does not support '" + verb + "' in a turn");
  }

  const TurnContext& context_;
  const mail::Row& message_;
  Draft& draft_;
  const std::string key_;
  std::size_t effects_ = 0;
  std::optional<Error> error_;
  TurnResult result_;
};

}  // namespace

json::Value turn_request(const std::string& kind, const mail::Row& message, const Bytes& state,
                         std::uint64_t now_millis) {
  using json::Value;
  const mail::Address address = mail::address_of(message.name);
  Value turn = Value::object();
  turn.members().reserve(10);
  turn.set("key", Value::string(std::string{address.key}));
  turn.set("method", Value::string(message.method));
  turn.set("id", Value::string(std::string{address.id}));
  turn.set("sender", Value::string(message.sender));
  turn.set("now", Value::number(now_millis));
  turn.set("sent", Value::number(message.sent_millis));
  turn.set("initial", Value::boolean(message.is_initial));
  turn.set("body", Value::string(message.body));
  turn.set("state", document_of(state));
  mail::add_caller(turn, kind, message);
  return turn;
}

TurnResult run_turn(TurnContext context, const mail::Row& message, Draft& draft, TurnAhead ahead) {
  if (const auto known = check_known(context.kind, context.program, message.method); !known)
    return stopped_by(known.error());
  if (!ahead.last.is(json::Type::null)) context.now_millis = ahead.now_millis;
  return Execution{context, message, draft}.run(std::move(ahead.last));
}

Result<void> check_known(const std::string& kind, const Program& program,
                         const std::string& method) {
  if (program.methods().contains(method)) return {};
  return fail(Errc::not_found, fmt::format("the actor kind '{}' has no method '{}'. It has: {}",
                                           kind, method, fmt::join(program.methods(), ", ")));
}

std::string derived_id(const std::string& kind, const mail::Row& message) {
  const bool is_timer = message.name.starts_with('t');
  return hex_of(xxh3_128(kind + "/" + message.name, is_timer ? message.sent_millis : 0));
}

}  // namespace mainstay::actor
