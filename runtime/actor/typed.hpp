// Durable actors whose states, messages and replies are plain structs. This is the only header that
// such a program needs. See docs/cpp-actors.md. Link with mainstay::actor.
//
//   struct Tally {
//     int total = 0;
//   };
//   bool inspect(auto& f, Tally& x) { return f.object(x).fields(f.field("total", x.total)); }
//
//   constexpr Method<int, Tally> add{"tally", "add"};
//
//   int main() {
//     KindOf<Tally> tally{"tally"};
//     tally.on(add, [](TurnOf<Tally>& turn, int amount) {
//       turn.state.total += amount;
//       return turn.state;
//     });
//     return serve({tally});
//   }
//
// Everything is stored and sent as JSON (inspect.hpp), so the other side may be untyped or written
// in Python. The rules of actor.hpp apply to threads and lifetimes.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "runtime/actor/actor.hpp"
#include "runtime/actor/decimal_math.hpp"
#include "runtime/actor/inspect.hpp"

namespace mainstay::actor {

// With these, `using namespace mainstay::actor` is all that a program needs.
using mainstay::Decimal, mainstay::Millis, mainstay::WallTime;
using std::chrono_literals::operator""h, std::chrono_literals::operator""min,
    std::chrono_literals::operator""s, std::chrono_literals::operator""ms;

// The value of a body or reply. Void has the JSON form null, and accepts any value.
template <class T>
using Payload = std::conditional_t<std::is_void_v<T>, std::monostate, T>;

// One of several timers that call the same method. See Method::operator/.
template <class BodyType>
struct Timer {
  using Body = Payload<BodyType>;

  std::string_view kind;
  std::string name;
};

// The address and the signature of a method. Its handler and all senders use the same constant, so
// the compiler checks that they agree. The texts must outlive it.
template <class BodyType = void, class ReplyType = void>
struct Method {
  using Body = Payload<BodyType>;

  constexpr Method(std::string_view kind_name, std::string_view method_name)
      : kind{kind_name}, name{method_name} {}
  // Names a timer, as in `remind / order_number`. The method itself also names one.
  Timer<BodyType> operator/(std::string_view suffix) const {
    return {kind, std::string{name}.append("/").append(suffix)};
  }

  std::string_view kind, name;
};

// The body with which an actor gets the result of a message that it has sent with `reply_to`.
template <class Reply = void>
struct Answer {
  struct Rejection {
    std::string code, message;
    // The rejected message. These are empty if a node of release 0.8.0 has answered.
    std::string method = {};
    Json body = {};
  };

  std::optional<Rejection> error;
  Payload<Reply> reply = {};  // It has a meaning only without `error`.

  friend bool inspect(auto& f, Answer& x) {
    Json error, request;
    if (x.error) {
      error = {{"code", x.error->code}, {"message", x.error->message}};
      request = {{"method", x.error->method}, {"body", x.error->body}};
    }
    f.object(x).fields(f.field("error", error), f.field("request", request));
    if (error.is_null()) return f.object(x).fields(f.field("reply", x.reply));
    if constexpr (std::remove_reference_t<decltype(f)>::is_loading)
      x.error = {error.text("code"), error.text("message"), request.text("method", ""),
                 request.at("body")};
    return true;
  }
};

// A turn whose state is a State. It also has all functions of Turn. A copy refers to the same turn.
template <class State>
class TurnOf : public Turn {
 public:
  // A new actor starts with State{}. The turn stores the state with all its fields, because an
  // assigned value may equal its default. If the handler takes a `const TurnOf<State>&`, or after
  // delete_state(), only a changed state is stored. To tell a new actor from others, use a
  // std::optional, which is empty while no record exists.
  State& state;

  // Deletes the actor's record, and resets `state`.
  void delete_state() {
    state = State{};
    remember_state();
    Turn::state = nullptr;
  }

  // A handler returns its reply.
  void reply(const Json&) = delete;

  using Turn::cancel_timer, Turn::find, Turn::get, Turn::list, Turn::put, Turn::send,
      Turn::set_timer;

  template <class Body, class Reply>
  void send(Method<Body, Reply> method, const std::string& receiver, const Payload<Body>& message,
            SourceLine line = SourceLine::here()) const {
    send(std::string{method.kind}, receiver, std::string{method.name}, to_json(message), {}, line);
  }
  template <class Reply>
  void send(Method<void, Reply> method, const std::string& receiver,
            SourceLine line = SourceLine::here()) const {
    send(method, receiver, std::monostate{}, line);
  }
  // This actor's method `reply_to` later gets the reply or the rejection.
  template <class Body, class Reply>
  void send(Method<Body, Reply> method, const std::string& receiver, const Payload<Body>& message,
            Method<Answer<Reply>> reply_to, SourceLine line = SourceLine::here()) const {
    check_own(reply_to.kind, reply_to.name);
    send(std::string{method.kind}, receiver, std::string{method.name}, to_json(message),
         std::string{reply_to.name}, line);
  }

  // `timer` is a Method of this kind or a Timer. `when` is a time or a delay.
  template <class Name, class When>
  void set_timer(const Name& timer, When when, const typename Name::Body& message,
                 SourceLine line = SourceLine::here()) const {
    check_own(timer.kind, timer.name);
    set_timer(std::string{timer.name}, std::chrono::ceil<Millis>(when), to_json(message), line);
  }
  template <class Name, class When>
  requires std::same_as<typename Name::Body, std::monostate>
  void set_timer(const Name& timer, When when, SourceLine line = SourceLine::here()) const {
    set_timer(timer, when, std::monostate{}, line);
  }
  template <class Name, class = typename Name::Body>
  void cancel_timer(const Name& timer, SourceLine line = SourceLine::here()) const {
    check_own(timer.kind, timer.name);
    cancel_timer(std::string{timer.name}, line);
  }

  // These read and write records as structs. A record that does not match fails the turn.
  template <class Record>
  std::optional<Record> get(const std::string& collection, const std::string& record,
                            SourceLine line = SourceLine::here()) const {
    return from_json<std::optional<Record>>(get(collection, record, line), "the record");
  }
  template <class Record>
  struct PageOf : std::map<std::string, Record> {
    bool more = false;
  };
  template <class Record>
  PageOf<Record> list(const std::string& collection, const std::string& prefix = {},
                      const std::string& after = {}, std::optional<std::size_t> limit = {},
                      SourceLine line = SourceLine::here()) const {
    const Page page = list(collection, prefix, after, limit, line);
    return {records_as<Record>(page), page.more};
  }
  template <class Record>
  std::map<std::string, Record> find(const std::string& collection, const std::string& index,
                                     const Json& value,
                                     SourceLine line = SourceLine::here()) const {
    return records_as<Record>(find(collection, index, value, line));
  }
  template <class Record>
  requires(!std::convertible_to<const Record&, Json>) void put(
      const std::string& collection, const std::string& record, const Record& value,
      SourceLine line = SourceLine::here()) const {
    put(collection, record, to_json(value), line);
  }

 private:
  template <class>
  friend class KindOf;

  // The JSON forms of `state` from before the handler's changes. They differ if an inspect function
  // converts what it has read.
  struct Before {
    Json loaded;
    inspection::Taken taken;
  };

  TurnOf(const Turn& turn, State& own_state, Before& before)
      : Turn{turn}, state{own_state}, before_{before} {
    if (has_stored_state())
      inspection::Reader{Turn::state, "the state", &before_.taken}.read(state);
    remember_state();
  }

  // State{} need not be fit for storing, for example if it has a date that the handler sets.
  void remember_state() {
    std::string ignored;
    before_.loaded = inspection::Writer{ignored}.write(state);
  }
  void store_state(bool only_reads) {
    std::string problem;
    const json::Value after = inspection::Writer{problem}.write(state);
    const bool is_changed = json::to_text(after) != before_.loaded.dump();
    const bool is_absent = Turn::state.is_null() || after.is(json::Type::null);
    if (!is_changed && (only_reads || is_absent)) return;
    const Json next = inspection::stored_form(Turn::state, before_.taken, after);
    if (has_stored_state() && next.dump() == Turn::state.dump() && problem.empty()) return;
    // A state that breaks an invariant would fail every later turn, including one that repairs it.
    try {
      if (problem.empty()) from_json<State>(next, "the new state");
    } catch (const FieldError& error) {
      problem = error.what();
    }
    if (problem.empty())
      store(next);
    else if (is_changed)
      throw std::domain_error{problem};
  }

  template <class Record>
  static std::map<std::string, Record> records_as(const std::map<std::string, Json>& found) {
    std::map<std::string, Record> records;
    for (const auto& [name, value] : found)
      records.emplace(name, from_json<Record>(value, "the record"));
    return records;
  }

  Before& before_;
};

// A kind of actor whose state is a State. Pass it to serve() or to a Sandbox.
template <class State>
class KindOf : public Kind {
 public:
  using Kind::Kind, Kind::on;

  // The handler takes a TurnOf<State>&, which is constant if it only reads the state, and the
  // method's body, if it has one. It returns the method's reply. A body that does not match its
  // type rejects the message, and a state that does not match fails the turn. Throws
  // std::invalid_argument if the method is of another kind.
  template <class Body, class Reply, class Function>
  void on(Method<Body, Reply> method, Function handler, SourceLine line = SourceLine::here()) {
    if (method.kind != name())
      throw std::invalid_argument{line.text() + ": the method '" + std::string{method.name} +
                                  "' does not belong to the kind '" + name() + "'"};
    auto untyped = [handler = std::move(handler)](Turn& plain) mutable {
      auto body = from_json<Payload<Body>>(plain.body, "the body");
      State state{};
      typename TurnOf<State>::Before before;
      TurnOf<State> turn{plain, state, before};
      using Returned = decltype(call<Body>(handler, turn, body));
      static_assert(std::convertible_to<Payload<Returned>, Payload<Reply>>,
                    "the handler must return the reply type of its Method");
      if constexpr (std::is_void_v<Reply>)
        call<Body>(handler, turn, body);
      else
        plain.reply(to_json<Reply>(call<Body>(handler, turn, body)));
      turn.store_state(declares_reading<Function>());
    };
    on(std::string{method.name}, std::move(untyped), line);
  }

 private:
  template <class Reply, class... Body>
  static std::true_type takes_constant(std::function<Reply(const TurnOf<State>&, Body...)>);

  // A generic lambda has no signature, so it declares nothing.
  template <class Function>
  static constexpr bool declares_reading() {
    return requires(Function handler) {
      takes_constant(std::function(handler));
    };
  }

  template <class Body, class Function>
  static auto call(Function& handler, TurnOf<State>& turn, Payload<Body>& body) {
    if constexpr (std::is_void_v<Body>) {
      static_assert(std::invocable<Function&, TurnOf<State>&>,
                    "the Method has no body, so the handler must take only a TurnOf<State>&");
      return handler(turn);
    } else {
      static_assert(std::invocable<Function&, TurnOf<State>&, Body>,
                    "the handler must take a TurnOf<State>& and the body type of its Method");
      return handler(turn, std::move(body));
    }
  }
};

}  // namespace mainstay::actor
