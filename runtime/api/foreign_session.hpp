// Handles reads with a session token that was issued by the other region. A session token holds the
// newest revision that a client has seen, and a read with it must be at least that recent.
//
// The two regions number their revisions in separate ranges, because the second region starts from
// a restored backup, and a restore moves to a higher range. The revision in a token therefore
// identifies its region. Internal to runtime/api.
#pragma once

#include <functional>

#include "runtime/api/context.hpp"

namespace mainstay::api {

// Returns true if the session token in `need` may come from the other region or from before a
// restore. It never blocks.
bool is_foreign_session(const Call& call, const ReadNeed& need);

// Like Backend::read_barrier(). For a token from the other region, it waits until that region's
// commits up to the token have been merged here. It additionally fails with wrong_region if the
// deadline passes.
void await_foreign_session(const CallPtr& call, ReadNeed need,
                           std::function<void(Result<void>)> done);

// Waits until this node meets the consistency level that a client requested, and then calls `done`.
template <class Done>
void await_need(const CallPtr& call, ReadNeed need, Done done) {
  if (is_foreign_session(*call, need)) return await_foreign_session(call, need, std::move(done));
  call->backend().read_barrier(need, call->deadline, std::move(done));
}

}  // namespace mainstay::api
