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

// Owns what the results of Json's accessors refer to. The thread's newest KeptValues gets these
// objects, and each turn has its own.
class KeptValues {
 public:
  KeptValues() : outer_{std::exchange(newest(), this)} {}
  ~KeptValues() { newest() = outer_; }
  KeptValues(const KeptValues&) = delete;
  KeptValues& operator=(const KeptValues&) = delete;

  static KeptValues& current();

  std::map<std::string, json::Value> copies;  // The copies of temporaries, by their JSON texts.
  std::map<const Json*, JsonField> roots;     // The values on which find() was called.

 private:
  static KeptValues*& newest();

  KeptValues* const outer_;
};

}  // namespace mainstay::actor
