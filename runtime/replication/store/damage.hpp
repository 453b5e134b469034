// Turns a fatal storage error into an ordinary error, for offline work on a store that no node is
// using. That work then fails, but the process continues. This header is private to
// runtime/replication/store.
#pragma once

#include "runtime/replication/store/fatal.hpp"

namespace mainstay::store {

// The exception that carries the fatal error from throw_damage() to or_damage().
struct DamageMet {
  Error error;
};

inline FatalHandler throw_damage() {
  return [](const Error& error) { throw DamageMet{error}; };
}

// Returns the result of `work`, or the fatal error of a store that uses throw_damage() as its
// handler.
template <class Work>
auto or_damage(const Work& work) -> decltype(work()) {
  try {
    return work();
  } catch (const DamageMet& met) {
    return Failure{met.error};
  }
}

}  // namespace mainstay::store
