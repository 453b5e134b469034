// Generates the random commands that the simulator's clients send. It reads the current records
// from the reference model, so that a command's conditions hold about half of the time.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/record/types.hpp"
#include "tests/harness/model.hpp"

namespace mainstay::harness {

class Requests {
 public:
  // `scratch` enables commands that declare and remove the scratch collection. `churn_percent` is
  // the percentage of commands that write to that collection or change how long it keeps history.
  Requests(Random& random, const Model& model, bool scratch, std::uint32_t churn_percent)
      : random_{random}, model_{model}, scratch_{scratch}, churn_percent_{churn_percent} {}

  // Returns the commands that declare the collections and open the accounts. Run them in order,
  // before any others.
  static std::vector<record::Command> setup();

  // Returns a random command of the kinds that are checked only against the model. `number` must be
  // unique.
  record::Command draw(std::uint64_t number);
  // Returns commands that write many records and then declare an index over them. Run them in
  // order.
  static std::vector<record::Command> bulk();

 private:
  using Action = record::Action;
  using Command = record::Command;

  bool chance(std::uint32_t percent) { return random_.between(0, 99) < percent; }
  std::string number_between(std::uint64_t low, std::uint64_t high) {
    return std::to_string(random_.between(low, high));
  }
  template <class T>
  const T& one_of(const std::vector<T>& choices) {
    return choices[random_.between(0, choices.size() - 1)];
  }

  void order(Command& command);
  void transfer(Command& command);
  void post(Command& command);
  void mixed(Command& command);
  void scratch(Command& command);
  void churn(Command& command);
  Action order_action(const std::string& key);
  std::string order_value();
  record::Condition condition_on(const std::string& collection, const std::string& key);
  Action post_action();
  std::string entry_text(const std::string& quantity, const std::string& item,
                         const std::string& from, const std::string& to,
                         const std::string& reverses);
  std::string spelled(std::int64_t units);
  record::BalanceCheck balance_check();
  std::string posted_id();

  Random& random_;
  const Model& model_;
  const bool scratch_;
  const std::uint32_t churn_percent_;
  std::uint64_t number_ = 0;
  std::uint64_t entries_ = 0;
};

}  // namespace mainstay::harness
