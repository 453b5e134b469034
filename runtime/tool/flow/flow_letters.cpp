#include "runtime/tool/flow/flow_letters.hpp"

#include <fmt/format.h>

#include "runtime/net/http/target.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct PreviewOptions {
  std::string adapter, letter, body, file;
};

std::string preview_text(const json::Value& preview) {
  const std::string outcome = text_of(preview, "outcome");
  if (outcome == "fails") return "the replay would fail again: " + text_of(preview, "reason");
  if (outcome == "unknown") return "the replay would compute the record's derived fields again";
  std::string lines =
      outcome == "sends" ? "the replay would send the operation again" : "the replay would succeed";
  for (const json::Value& write : items_at(preview, "writes"))
    lines += fmt::format("\n  {} {}/{} {}", text_of(write, "action"), text_of(write, "collection"),
                         text_of(write, "key"), on_one_line(text_of(write, "after")));
  for (const json::Value& send : items_at(preview, "sends"))
    lines += fmt::format("\n  send {} to {} {}", text_of(send, "type"), text_of(send, "adapter"),
                         on_one_line(text_of(send, "body")));
  return lines;
}

Result<int> preview_replay(Run& run, const PreviewOptions& options) {
  json::Value request = json::Value::object();
  if (!options.body.empty() || !options.file.empty()) {
    TRY_ASSIGN(const std::string body, json_text_of(run, options.body, options.file));
    request.set("body", text(body));
  }
  TRY_ASSIGN(const json::Value preview,
             post_json(run,
                       "/v1/adapters/" + http::percent_encode(options.adapter) + "/letters/" +
                           http::percent_encode(options.letter) + "/preview",
                       json::to_text(request)));
  for (const json::Value& warning : items_at(preview, "warnings"))
    print_notice(run, text_of(warning, "text"));
  return print(run, preview, preview_text(preview));
}

}  // namespace

Result<int> list_letter_groups(Run& run, const std::string& adapter) {
  json::Array groups;
  TRY(each_item(run, "/v1/letter-groups?adapter=" + http::percent_encode(adapter), "groups", "",
                [&groups](const json::Value& group) {
                  groups.push_back(group);
                  return true;
                }));
  return print_rows(run, groups,
                    {{"GROUP", "group"},
                     {"COUNT", "count"},
                     {"CLASS", "class"},
                     {"TYPE", "type"},
                     {"FIRST", "first"},
                     {"EXAMPLE", "letter"},
                     {"REASON", "reason"}});
}

Result<int> change_letter_group(Run& run, const std::string& adapter, const std::string& group,
                                const std::string& verb) {
  const std::string target =
      fmt::format("/v1/adapters/{}/letter-groups/{}/{}", http::percent_encode(adapter),
                  http::percent_encode(group), verb);
  TRY_ASSIGN(const json::Value plan, post_json(run, target + "?dry_run=true", ""));
  if (run.plan) return print_planned_action(run, plan);
  // One request may change only part of the group, so the request is repeated until no dead letter
  // remains. Each request passes the revision that the dry run reported, and affects only dead
  // letters that have not changed since that revision. A replayed letter that fails again is thus
  // not selected a second time, and the loop ends.
  const std::string body = fmt::format(R"({{"revision":{}}})", number_at(plan, "revision"));
  std::uint64_t changed = 0;
  for (bool has_more = true; has_more;) {
    TRY_ASSIGN(const json::Value result, post_json(run, target, body));
    changed += number_at(result, "changed");
    has_more = number_at(result, "remaining") != 0;
  }
  return print(run, json::Value::object({{"changed", number(changed)}}),
               (verb == "replay" ? "requested the replay of " : "discarded ") +
                   count_text(changed, "dead letter"));
}

void add_preview_command(CLI::App& flow, Run& run) {
  const auto options = std::make_shared<PreviewOptions>();
  CLI::App* command = flow.add_subcommand(
      "preview", "Show what the replay of a dead letter would write and send. Nothing is changed.");
  command->add_option("adapter", options->adapter, "Name of the adapter.")->required();
  command
      ->add_option("letter", options->letter,
                   "Name of the dead letter, as shown by `flow dead-letters`.")
      ->required();
  command->add_option("body", options->body,
                      "Body to try instead of the stored one, or `-` to read standard input.");
  command->add_option("--file", options->file, "Read the body to try from this file.");
  on(run, command, [&run, options] { return preview_replay(run, *options); });
}

}  // namespace mainstay::tool
