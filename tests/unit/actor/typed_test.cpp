#include "runtime/actor/typed.hpp"

#include <gmock/gmock.h>

#include "runtime/actor/sandbox.hpp"

namespace mainstay::actor::typed_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

struct Budget {
  Decimal limit;
  std::map<std::string, Decimal> held;
  std::chrono::year_month_day opened{};  // It is invalid until a handler sets it.
};
bool inspect(auto& f, Budget& x) {
  return f.object(x).fields(f.field("limit", x.limit), f.field("held", x.held).fallback({}),
                            f.field("opened", x.opened));
}

constexpr Method<Decimal> open_budget{"budget", "open"};
constexpr Method<Decimal, Decimal> hold{"budget", "hold"};
constexpr Method<std::string> expire{"budget", "expire"};
constexpr Method<> run{"budget", "run"};
constexpr Method<Decimal> place{"order", "place"};
constexpr Method<Answer<Decimal>> checked{"order", "checked"};

class TypedActorTest : public testing::Test {
 protected:
  TypedActorTest() {
    budget.on(open_budget, [](TurnOf<Budget>& turn, Decimal limit) {
      turn.state = {limit, {}, std::chrono::floor<std::chrono::days>(turn.now)};
    });
    budget.on(hold, [](TurnOf<Budget>& turn, Decimal amount) {
      if (amount > turn.state.limit) turn.refuse("too much");
      turn.state.held[turn.sender] = amount;
      turn.set_timer(expire / turn.sender, turn.now + 1h, turn.sender);
      return turn.state.limit - amount;
    });
    budget.on(expire, [](auto& turn, const std::string& order) { turn.state.held.erase(order); });
    orders.on(place, [](auto& turn, Decimal amount) { turn.send(hold, "B", amount, checked); });
    orders.on(checked, [](auto& turn, const Answer<Decimal>& answer) {
      turn.state = answer.error ? answer.error->message + " " + answer.error->body.dump()
                                : answer.reply.to_string();
    });
    sandbox.start(budget);
    sandbox.start(orders);
    sandbox.call(open_budget, "B", 100_dec);
  }

  // Returns the error, or "" if there is none.
  template <class Handler>
  std::string run_with(Handler handler, const std::string& key = "B",
                       SourceLine line = SourceLine::here()) {
    budget.on(run, handler, line);
    sandbox.start(budget);
    try {
      sandbox.call(run, key);
      return "";
    } catch (const Sandbox::Refused& refused) {
      return refused.what();
    }
  }
  std::string stored(const std::string& key = "B") { return sandbox.get("budget", key).dump(); }
  static std::string at(int line) { return "(at typed_test.cpp:" + std::to_string(line) + ")"; }

  Sandbox sandbox;
  KindOf<Budget> budget{"budget"};
  KindOf<std::optional<std::string>> orders{"order"};
};

TEST_F(TypedActorTest, MessagesAnswersAndTimersCarryTheirTypes) {
  sandbox.send(place, "1", 19.90_dec);
  sandbox.send(place, "2", 500_dec);
  EXPECT_EQ(sandbox.get<std::string>("order", "1"), "80.10");
  EXPECT_EQ(sandbox.get<std::string>("order", "2"), "too much 500");
  EXPECT_EQ(stored(), R"({"limit":100,"held":{"order/1":19.90},"opened":"2030-01-01"})");
  sandbox.run(1h);
  EXPECT_TRUE(sandbox.get<Budget>("budget", "B").value().held.empty());
  EXPECT_EQ(sandbox.call(hold, "B", 1_dec), 99_dec);
}

TEST_F(TypedActorTest, AWrongBodyIsRejectedButAWrongStateFailsUntilItIsReadable) {
  sandbox.put("budget", "B", {{"limit", 100}});
  sandbox.send(place, "1", 5_dec);
  sandbox.run(1s);
  EXPECT_FALSE(sandbox.get<std::string>("order", "1"));
  EXPECT_THAT(sandbox.dead_letters("budget").at(0).text("error"),
              AllOf(HasSubstr("'hold'"), HasSubstr("the field 'opened' of the state is missing"),
                    HasSubstr("(at typed_test.cpp:")));
  try {
    sandbox.call("budget", "B", "hold", "much");
    ADD_FAILURE() << "the call has succeeded";
  } catch (const Sandbox::Refused& refused) {
    EXPECT_EQ(to_string(Error{refused.code, refused.what()}),
              "invalid_argument: the body must be a number");
  }
  sandbox.put("budget", "B", {{"limit", 100}, {"opened", "2029-12-31"}});
  sandbox.retry_dead_letters("budget");
  sandbox.run();
  EXPECT_EQ(sandbox.get<std::string>("order", "1"), "95");
}

TEST_F(TypedActorTest, AReadingHandlerStoresNothingAndUnknownFieldsStay) {
  const char* old_form = R"({"newer":[1],"limit":"100","opened":"2029-12-31"})";
  sandbox.put("budget", "B", Json::parse(old_form));
  const auto look = [](const TurnOf<Budget>& turn) { turn.get<Budget>("budget", "other"); };
  for (const char* key : {"B", "new"}) EXPECT_EQ(run_with(look, key), "");
  // Budget{} has no valid date, so no handler can have meant to store it.
  EXPECT_EQ(run_with([](auto&) {}, "new"), "");
  EXPECT_EQ(stored() + stored("new"), old_form + std::string{"null"});
  run_with([](TurnOf<Budget>& turn) {
    turn.state.held["x"] = 1_dec;
    static_cast<Turn&>(turn).state.set("untyped", true);
  });
  EXPECT_EQ(stored(),
            R"({"limit":"100","held":{"x":1},"opened":"2029-12-31","newer":[1],"untyped":true})");
  run_with([](auto& turn) { turn.delete_state(); });
  EXPECT_EQ(stored(), "null");
  EXPECT_THAT(run_with([](auto& turn) { turn.state.limit += 1; }), HasSubstr("must be valid"));
}

TEST_F(TypedActorTest, RecordsAreReadAndWrittenAsStructs) {
  sandbox.declare("copies", Json::parse(R"({"indexes":[{"name":"limit","pointer":"/limit"}]})"));
  sandbox.put("copies", "1", sandbox.get<Budget>("budget", "B").value());
  const auto copy = [](TurnOf<Budget>& turn) {
    turn.put("copies", "2", turn.get<Budget>("copies", "1").value());
    EXPECT_FALSE(turn.get<Budget>("copies", "3"));
    EXPECT_TRUE(turn.list<Budget>("copies", "", "", 1).more);
    EXPECT_EQ(turn.find<Budget>("copies", "limit", 100).at("2").limit, 100_dec);
    turn.get<int>("copies", "1");
  };
  EXPECT_THAT(run_with(copy), HasSubstr("failed: the record must be a whole number"));
}

struct Pallet {
  std::optional<int> bin;
  int cases = 0;
};
bool inspect(auto& f, Pallet& x) {
  return f.object(x).fields(f.field("bin", x.bin), f.field("cases", x.cases).fallback(1));
}

// The first version stored the time in minutes.
struct Room {
  int version = 2, time = 0;
  std::optional<int> alarm;
  double peak = -std::numeric_limits<double>::infinity();
  std::map<int, Pallet> doors;
  std::vector<Pallet> pallets;
};
bool inspect(auto& f, Room& x) {
  f.object(x).fields(f.field("version", x.version), f.field("alarm", x.alarm),
                     f.field("peak", x.peak),
                     f.field("time", x.time).invariant([](int time) { return time >= 0; }),
                     f.field("doors", x.doors), f.field("pallets", x.pallets));
  if (std::exchange(x.version, 2) == 1)
    x.time = 60 * x.time + std::exchange(x.alarm, {}).value_or(0);
  return true;
}

class TypedStateTest : public testing::Test {
 protected:
  TypedStateTest() {
    KindOf<Room> room{"room"};
    room.on(warm, [](TurnOf<Room>& turn, int seconds) {
      turn.state.peak = std::max(turn.state.peak, -20.5);
      turn.state.doors.erase(1);
      return turn.state.time += seconds;
    });
    sandbox.start(room);
  }

  static constexpr Method<int, int> warm{"room", "warm"};
  Sandbox sandbox;
};

TEST_F(TypedStateTest, AConversionWhileLoadingIsStored) {
  sandbox.put("room", "A", Json::parse(R"({"version":1,"time":2,"alarm":5,"peak":-9,"newer":1,
      "doors":{"1.0":{},"2":{"newer":2}},"pallets":[{"bin":null,"newer":3}]})"));
  EXPECT_EQ(sandbox.call(warm, "A", 0), 125);
  EXPECT_EQ(sandbox.get("room", "A").integer("version"), 2);
  EXPECT_EQ(sandbox.call(warm, "A", 20), 145);
  EXPECT_EQ(sandbox.get("room", "A").dump(),
            R"({"version":2,"peak":-9,"time":145,"doors":{"2":{"cases":1,"newer":2}},)"
            R"("pallets":[{"cases":1,"bin":null,"newer":3}],"newer":1})");
}

struct Task {
  int order = 0;
  Pallet load;
};
bool inspect(auto& f, Task& x) {
  return f.object(x).fields(f.field("order", x.order), f.field("load", x.load));
}

struct Vehicle {
  int speed = 2;
  std::optional<Task> task;
  std::map<std::string, Task> queued;
};
bool inspect(auto& f, Vehicle& x) {
  return f.object(x).fields(f.field("speed", x.speed).fallback(2), f.field("task", x.task),
                            f.field("queued", x.queued).fallback({}));
}

// Runs one turn on the stored state `before`, and returns the state afterwards.
template <class State = Vehicle, class Handler>
std::string state_after(const char* before, Handler handler) {
  constexpr Method<> drive{"vehicle", "drive"};
  KindOf<State> kind{"vehicle"};
  kind.on(drive, handler);
  Sandbox sandbox;
  sandbox.start(kind);
  if (before != nullptr) sandbox.put("vehicle", "A", Json::parse(before));
  sandbox.call(drive, "A");
  return sandbox.get("vehicle", "A").dump();
}

TEST(TypedState, AnAssignedValueIsStoredEvenIfItEqualsItsDefault) {
  const auto limit = [](auto& turn) { turn.state.speed = 2; };
  for (const char* before : {static_cast<const char*>(nullptr), "{}", R"({"speed":null})"})
    EXPECT_EQ(state_after(before, limit), R"({"speed":2,"queued":{}})");
  EXPECT_EQ(state_after(R"({"speed":2,"task":{"order":1,"load":{}},"queued":{}})",
                        [](TurnOf<Vehicle>& turn) { turn.state.task.value().load.cases = 1; }),
            R"({"speed":2,"task":{"order":1,"load":{"cases":1}},"queued":{}})");
  EXPECT_EQ(state_after<int>(nullptr, [](TurnOf<int>& turn) { turn.state = 0; }), "0");
  const char* reordered = R"({"queued":{},"speed":"2"})";
  EXPECT_EQ(state_after(reordered, limit), reordered);
}

TEST(TypedState, NoRecordAppearsThatTheHandlerCannotHaveAssigned) {
  EXPECT_EQ(state_after(nullptr, [](const TurnOf<Vehicle>&) {}), "null");
  EXPECT_EQ(state_after<std::optional<Vehicle>>(nullptr, [](auto&) {}), "null");
  EXPECT_EQ(state_after("{}", [](auto& turn) { turn.delete_state(); }), "null");
  EXPECT_EQ(state_after(nullptr, [](const TurnOf<Vehicle>& turn) { turn.state.speed = 1; }),
            R"({"speed":1,"queued":{}})");
}

TEST(TypedState, AChangedStructInheritsNoUnknownField) {
  const char* newer = R"({"speed":2,"task":{"order":1,"load":{"cases":1,"tote":7}},"newer":1,
      "queued":{"a":{"order":2,"load":{"cases":1},"tote":8},
                "b":{"order":3,"load":{"cases":1},"tote":9}}})";
  const auto assign = [](TurnOf<Vehicle>& turn) {
    turn.state.task = turn.state.queued["a"] = Task{4, {{}, 1}};
  };
  EXPECT_EQ(state_after(newer, assign),
            R"({"speed":2,"task":{"order":4,"load":{"cases":1}},)"
            R"("queued":{"a":{"order":4,"load":{"cases":1}},)"
            R"("b":{"order":3,"load":{"cases":1},"tote":9}},"newer":1})");
}

TEST_F(TypedStateTest, AnUnchangedArrayKeepsNewerFieldsWhateverTheOrderOfItsMaps) {
  using Racks = std::map<std::string, std::vector<std::map<int, Pallet>>>;
  constexpr Method<> add{"store", "add"};
  KindOf<Racks> store{"store"};
  store.on(add, [](TurnOf<Racks>& turn) { turn.state["south"].emplace_back(); });
  sandbox.start(store);
  sandbox.put("store", "A", Json::parse(R"({"north":[{"10":{"newer":1},"9":{}}]})"));
  sandbox.call(add, "A");
  EXPECT_EQ(sandbox.get("store", "A").dump(),
            R"({"north":[{"9":{"cases":1},"10":{"cases":1,"newer":1}}],"south":[{}]})");
}

TEST_F(TypedStateTest, ANewStateMayStartWithAnInfinity) {
  sandbox.call(warm, "A", 10);
  EXPECT_EQ(sandbox.get<Room>("room", "A").value().peak, -20.5);
}

TEST_F(TypedStateTest, ATurnThatBreaksAnInvariantFailsAndLeavesTheActorUsable) {
  sandbox.put("room", "A", Room{.time = 10, .alarm = {}, .peak = 0, .doors = {}, .pallets = {}});
  sandbox.send(warm, "A", -11);
  sandbox.run(1s);
  EXPECT_THAT(sandbox.dead_letters("room").at(0).text("error"),
              HasSubstr("failed: the field 'time' of the new state is not valid"));
  EXPECT_EQ(sandbox.call(warm, "A", 1), 11);
}

TEST_F(TypedActorTest, AFailureNamesItsLine) {
  EXPECT_THAT(run_with([](auto& turn) { turn.state.held.at("x"); }), HasSubstr(at(__LINE__)));
  EXPECT_THAT(run_with([](auto& turn) { turn.send(run, ""); }), HasSubstr(at(__LINE__)));
  EXPECT_THAT(run_with([](auto& turn) { turn.get("budget", ""); }), HasSubstr(at(__LINE__)));
  EXPECT_THAT(run_with([](auto& turn) { turn.set_timer(place, 1s, 1_dec); }),
              HasSubstr("belongs to the kind 'order'"));
  EXPECT_THROW(orders.on(run, [](auto&) {}), std::invalid_argument);
}

}  // namespace
}  // namespace mainstay::actor::typed_test
