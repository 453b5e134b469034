// The author of a request's changes, and authors in responses. Internal to runtime/api.
#pragma once

#include "runtime/api/context.hpp"

namespace mainstay::api {

// For Command::author. Only the note comes from the request. Errors: invalid_argument.
Result<Bytes> author_of(const Call& call);

// Leaves out the name of a person who is listed in hub-people. It may wait for the disk.
Bytes stored_author(const Call& call, const Bytes& author);
// Lists the caller in hub-people, and calls `then` on the call's thread. If that fails, as it does
// in a standby region, the person's changes carry the name.
void list_person(const CallPtr& call, const std::function<void()>& then);

// Adds nothing if the author is unknown.
void add_author_header(http::Response& response, const record::Record& version);

}  // namespace mainstay::api
