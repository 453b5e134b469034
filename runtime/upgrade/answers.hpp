// What two releases answer to the same reads: a checksum for each part of each answer. A later
// release may say more, but nothing else. Releases compute them apart, so that the reads, their
// parts and the checksums never change. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::upgrade {

struct ShadowRead {
  std::string name;
  std::string target;
  // Of the checksums: without it, whoever may not read a record could find a short value by trying.
  std::string salt;
  bool is_value = false;  // it is answered with a record's value alone
};

// The revision of one of the commits in the timeline; 0: there is none.
record::Revision draw_commit(const record::StateReader& view, std::uint64_t chance);

// Reads around what a commit changed. Whatever is written later, none of them is answered one way,
// another way, and the first way again. None: the commit has left the timeline.
std::vector<ShadowRead> shadow_reads(const record::StateReader& view, record::Revision revision);

// By the place in the answer: "/versions/time".
using Parts = std::map<std::string, std::string>;
Parts parts_of(const ShadowRead& read, std::string_view etag, std::string_view body);

// By the name of the read.
using Answers = std::map<std::string, Parts>;
json::Value to_value(const Answers& answers);
Answers answers_of(const json::Value& value);

// The first read and part that `other` lacks or has differently, of the reads that were answered
// the same `before` and `after` it; "": none.
std::string first_difference(const Answers& before, const Answers& other, const Answers& after);

}  // namespace mainstay::upgrade
