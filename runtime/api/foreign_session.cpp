#include "runtime/api/foreign_session.hpp"

#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/restored.hpp"

namespace mainstay::api {

namespace {

// Returns true if the revision `token` comes from the other region (the peer). `own` is this
// region's newest revision, and `pairing.position` is the peer's revision up to which its commits
// have been merged here. last_restore() returns the start of a revision's range.
bool is_of_peer(const record::Pairing& pairing, record::Revision own, record::Revision token) {
  if (!pairing.is_paired()) return false;
  // Before the first merge, the range of the peer's revision numbers is unknown. The peer has
  // joined by a restore, which moves it to a higher range than this region's.
  if (pairing.position == 0) return token > own;
  return record::last_restore(token) == record::last_restore(pairing.position);
}

// Calls `done` once the peer's commits up to the token's revision `need.at_least` have been merged
// here. Until then, it checks again after each local commit. A token that is not from the peer gets
// an ordinary read barrier.
void check_merged(const CallPtr& call, ReadNeed need,
                  const std::function<void(Result<void>)>& done) {
  auto view = call->backend().view();
  if (!view) return done(Failure{view.error()});
  const record::Pairing pairing = record::read_pairing(**view);
  const record::Revision own = (*view)->counters().revision;
  view->reset();
  if (!is_of_peer(pairing, own, need.at_least))
    return call->backend().read_barrier(need, call->deadline, done);
  if (pairing.position >= need.at_least) return done({});
  if (call->context->clock.monotonic() >= call->deadline)
    return done(fail(Errc::wrong_region,
                     "the Mainstay-Session header comes from region '" + pairing.peer_name +
                         "', and the writes that it stands for have not arrived in region '" +
                         pairing.self_name + "' yet. Read from that region, or retry later"));
  call->backend().wait_revision(own, call->deadline,
                                [call, need, done](const Result<record::Revision>& newest) {
                                  if (!newest) return done(Failure{newest.error()});
                                  await_foreign_session(call, need, done);
                                });
}

}  // namespace

bool is_foreign_session(const Call& call, const ReadNeed& need) {
  return need.level == ReadLevel::session &&
         record::last_restore(need.at_least) != record::last_restore(call.backend().revision());
}

void await_foreign_session(const CallPtr& call, ReadNeed need,
                           std::function<void(Result<void>)> done) {
  call->responder.post([call, need, done = std::move(done)] { check_merged(call, need, done); });
}

}  // namespace mainstay::api
