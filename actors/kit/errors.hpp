// Error handling that all actors share. It logs exceptions from handlers and messages of unknown
// type, and it creates and classifies exit reasons.
#pragma once

#include <functional>
#include <string>

#include <caf/scheduled_actor.hpp>

namespace mainstay::kit {

// Installs the actor's error handlers. Call it first in make_behavior().
//
// - An exception is logged and terminates the actor, with its text as the exit reason. CAF cannot
//   keep an actor alive after an exception.
// - A message of unknown type is logged and rejected with sec::unexpected_message.
//
// `who` names the actor in the log. If the actor has its own thread, `who` also becomes the thread
// name that top and perf show. The optional `last_words` is called first after an exception, to
// save diagnostic data.
void route_errors(caf::scheduled_actor& self, std::string who,
                  std::function<void()> last_words = {});

// Returns the text of an exit reason, a down reason or a request error.
std::string text_of(const caf::error& reason);

// Returns an exit reason for quit() that carries `text`.
caf::error failure(std::string text);

// Returns an exit reason that asks the supervisor for a restart without counting it against the
// actor's restart limit. The actor itself must make sure that it does not restart in a tight loop.
caf::error restart_request(std::string text);
bool is_restart_request(const caf::error& reason);

// Returns true for an intended exit, whose reason is empty, normal or user_shutdown.
bool is_normal(const caf::error& reason);

}  // namespace mainstay::kit
