#include "runtime/tool/flow/flow_notices.hpp"

#include <algorithm>

#include "runtime/integration/hub/commit.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct NoticeOptions {
  std::string adapter;
  json::Value filter = json::Value::object();
  bool dismiss = false;
};

Result<int> show_notices(Run& run, const NoticeOptions& options) {
  const std::string target = "/v1/adapters/" + http::percent_encode(options.adapter) + "/notices";
  json::Array notices;
  TRY(each_item(run, target, "notices", "", [&](const json::Value& notice) {
    const auto fits = [&notice](const json::Member& wanted) {
      return text_of(notice, wanted.first) == wanted.second.text();
    };
    if (std::ranges::all_of(options.filter.members(), fits)) notices.push_back(notice);
    return true;
  }));
  if (!options.dismiss)
    return print_rows(run, notices,
                      {{"KIND", "kind"}, {"DOCUMENT", "document"}, {"DETAIL", "detail"}});
  const std::string counted = count_text(notices.size(), "notice");
  if (run.plan) return print_plan(run, "dismiss " + counted);
  // Each request dismisses at most `commit_actions_max` notices.
  for (std::size_t done = 0; done < notices.size(); done += integration::commit_actions_max)
    TRY(post_json(run, target + "/dismiss", json::to_text(options.filter)));
  return print(run, json::Value::object({{"dismissed", number(notices.size())}}),
               "dismissed " + counted);
}

}  // namespace

void add_flow_notices_command(CLI::App& flow, Run& run) {
  const auto options = std::make_shared<NoticeOptions>();
  CLI::App* command = flow.add_subcommand(
      "notices", "List the documents, files and tables that a person should check.");
  command->add_option("adapter", options->adapter, "Name of the adapter.")->required();
  for (const std::string name : {"kind", "document"})
    command->add_option_function<std::string>(
        "--" + name,
        [options, name](const std::string& value) { options->filter.set(name, text(value)); },
        "Select only the notices of this " + name + ".");
  command->add_flag("--dismiss", options->dismiss,
                    "Dismiss the selected notices after you have checked them.");
  add_plan(run, command);
  on(run, command, [&run, options] { return show_notices(run, *options); });
}

}  // namespace mainstay::tool
