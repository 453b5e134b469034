#include "runtime/tool/flow/asked_command.hpp"

#include <fmt/format.h>

namespace mainstay::tool {

namespace {

constexpr Millis begin_wait_max{5000};
constexpr Millis poll{100};

}  // namespace

Result<int> print_when_started(Run& run, json::Value asked, const std::string& hint) {
  const std::string adapter = text_of(asked, "adapter");
  const std::string target =
      record_target("hub-commands", adapter + "/" + text_of(asked, "command"));
  json::Value command;
  // The command's record has the state "asked" until the adapter picks it up.
  std::string state = "asked";
  for (Millis waited{}; state == "asked" && waited < begin_wait_max; waited += poll) {
    run.world.pause(poll);
    TRY_ASSIGN(command, run.get(target));
    state = text_of(command, "state");
  }
  if (state == "failed") return fail(Errc::conflict, text_of(command, "detail"));
  if (state == "asked")
    print_notice(
        run, "adapter " + adapter +
                 " has not started the request yet. The adapter may be busy, paused or stopped, "
                 "or it may not support this request. To check, run `mainstay flow status " +
                 adapter + "`");
  // A repair says why it has left discrepancies open.
  if (const json::Value* progress = command.find("progress");
      progress && progress->is(json::Type::object))
    for (const auto& [name, counts] : progress->members())
      for (const json::Value& reason : items_at(counts, "reasons"))
        print_notice(run, fmt::format("{}: {} not repaired, because {}", name,
                                      number_at(reason, "count"), text_of(reason, "text")));
  asked.set("state", text(state));
  return print(run, asked, state + "; " + hint);
}

}  // namespace mainstay::tool
