// What two releases answer to the same reads, in a form that tells nothing of the records: a
// checksum for each part of each answer. A later release may say more, but nothing else. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::upgrade {

struct ShadowRead {
  std::string name;  // the same in every release
  std::string target;
  bool is_value = false;  // it is answered with a record's value alone
};

// Reads around what a commit changed. Whatever is written later, none of them is answered one way,
// another way, and the first way again. None: the commit has left the timeline.
std::vector<ShadowRead> shadow_reads(const record::StateReader& view, record::Revision revision);

// By the name of the read and the part: "history /versions/time".
using Answers = std::map<std::string, std::string>;
void add_answer(Answers& answers, const ShadowRead& read, std::string_view etag,
                std::string_view body);

json::Value to_value(const Answers& answers);
Answers answers_of(const json::Value& value);

// The first part of `earlier` that `later` lacks or has differently; "": none.
std::string first_difference(const Answers& earlier, const Answers& later);

}  // namespace mainstay::upgrade
