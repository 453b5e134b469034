// Shadow reads check that two releases give the same responses during an upgrade. Nodes on both
// releases run the same reads, and compare a checksum of each part of each response. A later
// release may add fields, but must not change or remove any.
//
// Each release computes these checksums independently, so the reads, their parts and the checksum
// algorithm must never change. These functions do no I/O.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::upgrade {

// One GET request. `name` identifies it, such as "history", and `target` is its URL.
struct ShadowRead {
  std::string name;
  std::string target;
  // The salt of the checksums. Without it, a user who may not read a record could find a short
  // value by brute force.
  std::string salt;
  bool is_value = false;  // True if the response body is just a record's value.
};

// Uses the random number `chance` to pick one of the retained commits. Returns its revision, or 0
// if none is found.
record::Revision draw_commit(const record::StateReader& view, std::uint64_t chance);

// Returns the GET requests with which nodes are compared, all for the first record that the commit
// changed. The requests are chosen so that a response cannot change and then change back, because
// first_difference() would not notice such concurrent writes. Returns no requests if the commit is
// no longer retained.
std::vector<ShadowRead> shadow_reads(const record::StateReader& view, record::Revision revision);

// The checksums of one response, keyed by the path of the JSON field, such as "/versions/time".
using Parts = std::map<std::string, std::string>;
Parts parts_of(const ShadowRead& read, std::string_view etag, std::string_view body);

// The checksums of all responses, keyed by the name of the read.
using Answers = std::map<std::string, Parts>;

// Compares another node's responses (`other`) with this node's. This node has read twice, `before`
// and `after` the other node. A read whose response changed in between is skipped, because a write
// has affected it. Returns the first read and part that `other` lacks or that differs, or "" if
// there is none.
std::string first_difference(const Answers& before, const Answers& other, const Answers& after);

}  // namespace mainstay::upgrade
