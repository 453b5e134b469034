// Determines the author that is stored with a request's changes, and reports authors in responses.
#pragma once

#include "runtime/api/context.hpp"

namespace mainstay::api {

// Returns the encoded author for Command::author. The identity comes from the token, and only the
// optional note comes from a request header. Errors: invalid_argument.
Result<Bytes> author_of(const Call& call);

// Returns `author` in the form to store. A person's name is omitted if the collection hub-people
// already holds it. The call may block on the disk.
Bytes stored_author(const Call& call, const Bytes& author);
// Stores the caller's name in hub-people, and then calls `then` on the call's thread. If the write
// fails, as it does in a standby region, the name is stored with each of the person's changes
// instead.
void list_person(const CallPtr& call, const std::function<void()>& then);

// Adds the header Mainstay-Author to the response, unless the version's author is unknown.
void add_author_header(http::Response& response, const record::Record& version);

}  // namespace mainstay::api
