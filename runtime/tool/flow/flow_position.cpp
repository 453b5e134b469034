#include "runtime/tool/flow/flow_position.hpp"

#include <fmt/format.h>

#include "runtime/net/http/target.hpp"
#include "runtime/tool/flow/asked_command.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct PositionOptions {
  std::string adapter, position, operation;
  bool sets = false;
  bool resets = false;
};

std::string position_words(const std::string& position) {
  return position.empty() ? "none (the adapter reads from the beginning)" : position;
}

std::string position_lines(const json::Value& saved) {
  std::string lines = "position: " + position_words(text_of(saved, "position"));
  if (saved.find("at") != nullptr) lines += "\nsaved at: " + text_of(saved, "at");
  if (saved.find("set_by") != nullptr) lines += "\nset by: " + text_of(saved, "set_by");
  if (saved.find("pending") != nullptr)
    lines += "\npending until the adapter runs: " + position_words(text_of(saved, "pending"));
  return lines;
}

Result<int> run_position(Run& run, const PositionOptions& options) {
  if (options.sets && options.position.empty())
    return fail(Errc::invalid_argument,
                "the value of --set is empty. To read from the beginning, use --reset");
  const std::string target = "/v1/adapters/" + http::percent_encode(options.adapter) + "/position";
  TRY_ASSIGN(const json::Value saved, run.get(target));
  if (!options.sets && !options.resets) return print(run, saved, position_lines(saved));
  const std::string previous = position_words(text_of(saved, "position"));
  if (run.plan)
    return print_plan(
        run, fmt::format("change the read position of adapter {} from {} to {}", options.adapter,
                         previous, position_words(options.position)));
  Write write{http::Method::post, target};
  write.body =
      json::to_text(options.resets ? json::Value::object({{"reset", json::Value::boolean(true)}})
                                   : json::Value::object({{"position", text(options.position)}}));
  write.content_type = "application/json";
  write.operation = options.operation;
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(write)));
  TRY_ASSIGN(json::Value asked, object_of(reply));
  return print_when_started(run, std::move(asked), "the previous position was " + previous);
}

}  // namespace

void add_position_command(CLI::App& flow, Run& run) {
  const auto options = std::make_shared<PositionOptions>();
  CLI::App* command =
      flow.add_subcommand("position", "Show, set or reset the read position of an adapter.");
  command->add_option("adapter", options->adapter, "Name of the adapter.")->required();
  CLI::Option* set = command->add_option(
      "--set", options->position,
      "Continue reading after this position. Its format depends on the kind of adapter. If you "
      "move the position forward, the adapter skips the messages in between.");
  command
      ->add_flag("--reset", options->resets,
                 "Read from the beginning again. Messages that were already received are dropped "
                 "as duplicates.")
      ->excludes(set);
  add_operation(run, command, options->operation);
  on(run, command, [run = &run, options, set] {
    options->sets = set->count() > 0;
    return run_position(*run, *options);
  });
}

}  // namespace mainstay::tool
