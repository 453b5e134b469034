// The interface of this kind of actor, which the program, its test and other actors share.
#pragma once

#include "runtime/actor/typed.hpp"

// The state. Give each field that you add later a fallback, so that stored states still match.
struct Tally {
  std::int64_t total = 0;
};
bool inspect(auto& f, Tally& x) {
  return f.object(x).fields(f.field("total", x.total).fallback(0));
}

struct Addition {
  int amount = 0;
};
bool inspect(auto& f, Addition& x) {
  return f.object(x).fields(f.field("amount", x.amount));
}

// Each method has a body and a reply. Both are void by default.
inline constexpr mainstay::actor::Method<Addition, Tally> add{"my-kind", "add"};
inline constexpr mainstay::actor::Method<> forget{"my-kind", "forget"};

// Each actor keeps a total, and forgets it after an hour without a call.
mainstay::actor::Kind make_kind();
