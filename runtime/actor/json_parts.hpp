// The parts of Json (json.hpp) that only the actor library itself uses.
#pragma once

#include <list>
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

// Owns the copies of temporaries to which Json's accessors have returned references. The thread's
// newest KeptValues gets them, and each turn has its own.
class KeptValues {
 public:
  KeptValues() : outer_{std::exchange(newest(), this)} {}
  ~KeptValues() { newest() = outer_; }
  KeptValues(const KeptValues&) = delete;
  KeptValues& operator=(const KeptValues&) = delete;

  static KeptValues& current();

  // The keys are the JSON texts with which the copies began.
  std::map<std::string, std::list<json::Value>> copies;

 private:
  static KeptValues*& newest();

  KeptValues* const outer_;
};

}  // namespace mainstay::actor
