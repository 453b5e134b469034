// The response to a dry run (?dry_run=true), which describes the effects of an action without
// performing it. A cluster::CodedText is a message with a stable code, its parameters and an
// English text. A parameter `tables` selects whether `name` is an adapter or a service.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/net/http/message.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::api {

struct PlannedChange {
  std::string command;  // The equivalent `mainstay` command line.
  std::vector<cluster::CodedText> effects;
  std::vector<cluster::CodedText> warnings = {};
  json::Object more = {};  // Additional JSON fields of the response.
  // The stored content on which the action works, if the effects do not state it.
  std::string basis = {};

  // Identifies the effects and the basis. Warnings do not count, because they may hold figures that
  // change all the time.
  std::string etag() const;
  http::Response response() const;
};

std::string content_etag(std::string_view content);
// Checks that the request has no If-Match header, or that it has this one. A person then confirms
// exactly what was shown. Errors: precondition_failed.
Result<void> check_as_shown(const http::Request& request, const std::string& etag);

// Returns true if the request has ?dry_run=true. Errors: invalid_argument.
Result<bool> asks_for_plan(const http::Request& request);

// Returns `text`, quoted for a POSIX shell if necessary.
std::string shell_argument(std::string_view text);
// Returns a command line that consists of "mainstay" and the quoted arguments.
std::string tool_command(std::initializer_list<std::string_view> arguments);

// Adds a warning to `plan` if the adapter or service is paused, and would not act on the change
// until it is resumed.
void warn_if_paused(const record::StateReader& view, const placement::Tables& tables,
                    const std::string& name, PlannedChange& plan);
// Returns the warning that a discarded dead letter is never applied (inbound) or never sent
// (outbound).
cluster::CodedText discard_warning(bool is_inbound);

// Describes pausing the adapter or service, or resuming it if `paused` is false.
PlannedChange plan_pause(const record::StateReader& view, const placement::Tables& tables,
                         const std::string& name, bool paused);
// Describes moving the adapter or service to the node `to`, where 0 means any node.
PlannedChange plan_move(const record::StateReader& view, const placement::Tables& tables,
                        const std::string& name, std::uint64_t to);

}  // namespace mainstay::api
