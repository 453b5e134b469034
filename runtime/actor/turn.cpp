// Runs one turn of a durable actor. Execution::run() sends the message and the actor's state to the
// program, answers the program's read requests, and then applies the program's final message.
// Nothing is committed here. Reads and writes go to the Draft, which the caller commits.
//
// A mail::Row is a stored message, timer, call result (receipt) or dead letter. Its `queue` is the
// key by which such rows are sorted. The name of a stored timer starts with 't', which is how this
// file tells timers from other messages. A timer's `sent_millis` is its due time.
#include "runtime/actor/turn.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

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
constexpr std::size_t error_bytes_max = 1'000, source_line_bytes_max = 200;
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

// `line` is the FILE:LINE of the handler's code, or empty if the program has not named it.
TurnResult failed_at(const std::string& line, std::string_view reason) {
  TurnResult result = ended(TurnResult::End::failed, Errc::conflict, reason);
  if (!line.empty())
    result.error.message += " (at " + well_formed(beginning_of(line, source_line_bytes_max)) + ")";
  return result;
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
    if (end == "later") return ended(End::deferred, Errc::not_ready, reason);
    if (end != "done") return failed_at(text_of(*last, "line"), reason);
    if (const auto finished = finish(*last); !finished) return stopped_by(finished.error());
    return std::move(result_);
  }

 private:
  using Value = json::Value;

  // Ends the turn because the node cannot do what the handler has asked for. The turn waits if
  // something is missing that an operator can supply. Anything else is a mistake in the code.
  TurnResult stopped_by(const Error& error) const {
    if (error.code != Errc::not_ready) return failed_at(line_, error.message);
    return ended(TurnResult::End::postponed, error.code, error.message);
  }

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
    line_ = text_of(asked, "line");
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
    line_.clear();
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
      line_ = text_of(effect, "line");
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
    const std::uint64_t place = place_of_timer(row.sent_millis);
    row.queue = fmt::format("{}-{:013}", mail::timer_queue(key_, place), row.sent_millis);
    result_.timer_millis = std::min(result_.timer_millis.value_or(due_millis_max), place);
    if (row.sent_millis < context_.now_millis) {
      ++result_.overdue_timers;
      if (message_.name.starts_with('t') && row.sent_millis <= message_.sent_millis)
        ++result_.repeated_timers;
    }
    draft_.put(collection, mail::timer_name(key_, name), to_text(row));
    return {};
  }

  // Returns a new timer's time among the actor's inputs. Timers with the same place are sorted by
  // their due times.
  //
  // A timer that was due before the input that sets it cannot have fired on time, as with the
  // deadline of an imported order. A waiting input may have met that deadline, so the timer follows
  // them all. If such a timer sets another one, that one does not precede its place either.
  std::uint64_t place_of_timer(std::uint64_t due) const {
    if (due < message_.sent_millis) return std::max(due, context_.now_millis);
    return message_.is(mail::Lane::timer) ? std::max(due, mail::millis_of(message_.queue)) : due;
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
    // The ID starts with a prefix that identifies the actor.
    const std::string prefix = cluster::effect_prefix(context_.kind, key_);
    cause.replace(0, prefix.size(), prefix);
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
  std::string line_;  // The handler's line that has asked for the current read or effect.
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
    return ended(TurnResult::End::refused, known.error().code, known.error().message);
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
