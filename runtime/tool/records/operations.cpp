// The commands `mainstay op status` and `mainstay op fence`, which look up or cancel a write by its
// idempotency key. `mainstay operation` is an alias of `op status`.
#include "runtime/net/http/target.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

namespace {

std::string target_of(const std::string& id) {
  return "/v1/operations/" + http::percent_encode(id);
}

int print_operation(const Run& run, const json::Value& operation) {
  std::string text = text_of(operation, "state");
  const std::string error = text_of(operation, "error"), detail = text_of(operation, "detail");
  if (!error.empty()) text += ": " + error;
  if (!detail.empty()) text += ": " + detail;
  const json::Array& results = items_at(operation, "results");
  if (!results.empty()) text += ": version " + cell_of(results.front().find("version"));
  if (results.size() > 1) text += " and " + std::to_string(results.size() - 1) + " more";
  if (number_at(operation, "revision") != 0)
    text += (results.empty() ? ": revision " : ", revision ") + cell_of(operation.find("revision"));
  if (const std::string region = text_of(operation, "only_in_region"); !region.empty())
    print_notice(run, "this outcome holds only in region " + region +
                          ". If the write was sent to the other region, fence it there too");
  return print(run, operation, text);
}

Result<int> status(Run& run, const std::string& id) {
  TRY_ASSIGN(const json::Value operation, run.get(target_of(id)));
  return print_operation(run, operation);
}

Result<int> fence(Run& run, const std::string& id) {
  if (run.plan) {
    auto known = run.get(target_of(id));
    if (known)
      return print_plan(
          run, "change nothing, because the operation is already " + text_of(*known, "state"));
    if (known.error().code != Errc::not_found) return Failure{known.error()};
    return print_plan(run, "fence operation " + id + ", so that it can never be applied");
  }
  const http::Call call{http::Method::post, target_of(id) + "/fence"};
  TRY_ASSIGN(const http::Reply reply, run.ask(call));
  TRY_ASSIGN(const json::Value operation, object_of(reply));
  return print_operation(run, operation);
}

}  // namespace

void add_operation_commands(CLI::App& app, Run& run) {
  const auto id = std::make_shared<std::string>();
  const auto named = [&](CLI::App& parent, const char* name, const char* text) {
    CLI::App* command = parent.add_subcommand(name, text);
    command->add_option("id", *id, "Idempotency key of the write.")->required();
    return command;
  };
  CLI::App* op =
      add_group(app, "op", "Look up or cancel (fence) a write whose outcome is unknown.");
  on(run, named(*op, "status", "Show the outcome of a write."),
     [&run, id] { return status(run, *id); });
  CLI::App* fence_command =
      named(*op, "fence",
            "Cancel a write whose outcome is unknown, so that it cannot be applied later. If the "
            "write was already applied, the command shows its outcome and changes nothing.");
  add_plan(run, fence_command);
  on(run, fence_command, [&run, id] { return fence(run, *id); });
  on(run, named(app, "operation", "Show the outcome of a write (same as `op status`)."),
     [&run, id] { return status(run, *id); });
}

}  // namespace mainstay::tool
