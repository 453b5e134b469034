// Stores the dead letters of services. A dead letter (`Letter`) is a record change that a service
// failed to process and has skipped. It stays until an operator retries or discards it. The
// functions do no I/O.
//
// The collection hub-service-letters has these keys. ORDER is the letter's ID with padded numbers.
//   SERVICE/ORDER            the letter
//   SERVICE#value/ORDER      the change's value, which can be as large and as deep as any record
//   SERVICE#previous/ORDER   the change's previous value
//   SERVICE#retry            written with each retry, so that the service need not scan its letters
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/cluster/changes.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::cluster::dead_letters {

inline constexpr const char* collection = "hub-service-letters";
// The maximum number of dead letters per service. At this limit, a service can no longer skip a
// change that it fails to process.
inline constexpr std::size_t letters_max = 1'000;

struct Letter {
  std::string service;
  // For a service that runs on every node, the node on which it failed. Otherwise 0.
  std::uint64_t node = 0;
  Change change;  // Its values are present only after with_values().
  std::string error;
  std::uint64_t attempts = 0;
  WallTime failed_at;
  bool is_retrying = false;
  record::Version version = 0;  // The version of the letter's own record, or 0 if it is not stored.

  // Returns the ID in the form REVISION-POSITION, followed by -NODE if `node` is set.
  std::string id() const;
};

// Returns the letter as it is stored, and as the API shows it.
json::Value to_value(const Letter& letter);

// Visits the letters in the order of their changes, starting after the ID `after` ("" for all).
void scan(const record::StateReader& view, const std::string& service, const std::string& after,
          const std::function<bool(Letter)>& visit);
// Counts the service's dead letters. If the service is an actor kind, this includes the dead
// letters of its actors (mail.hpp).
std::size_t count(const record::StateReader& view, const std::string& service);
bool is_id(const std::string& text);
// Fails with `not_found` if the service has no such letter.
Result<Letter> find(const record::StateReader& view, const std::string& service,
                    const std::string& id);
// Returns the letter with the change's value and previous value, which are stored separately.
Letter with_values(const record::StateReader& view, Letter letter);
// Returns a revision that changes whenever an operator requests a retry.
record::Revision last_retry(const record::StateReader& view, const std::string& service);

// Returns the commands that store a new letter. They must be committed in order. The letter exists
// only after the last command.
std::vector<record::Command> creation(const record::StateReader& view, const Letter& letter);
// These commands are rejected if the letter has changed since it was read.
record::Command update(const Letter& letter);
record::Command retry(Letter letter);
record::Command removal(const record::StateReader& view, const Letter& letter);

}  // namespace mainstay::cluster::dead_letters
