// The parts of Json (json.hpp) that only the actor library itself uses.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "runtime/actor/json.hpp"

namespace mainstay::actor {

// Reads a number, or a string that holds one, as adapters write it.
std::optional<Decimal> decimal_in(const json::Value& value);
// Reads the same forms, but only if the number has no fraction.
std::optional<Decimal::Units> whole_number_in(const json::Value& value);

// Owns the copies of temporaries to which Json's accessors have returned references. Equal values
// share one copy. The thread's newest KeptValues gets them, and each turn has its own.
class KeptValues {
 public:
  KeptValues() : outer_{std::exchange(newest(), this)} {}
  ~KeptValues() { newest() = outer_; }
  KeptValues(const KeptValues&) = delete;
  KeptValues& operator=(const KeptValues&) = delete;

  static KeptValues& current();

  // The keys are the values' JSON texts.
  std::map<std::string, json::Value> values;
  std::map<std::string, Json::Items> arrays;

 private:
  static KeptValues*& newest();

  KeptValues* const outer_;
};

}  // namespace mainstay::actor
