#include "runtime/tool/flow/flow_status.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/net/http/target.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// Describes the files that are still waiting on one of an adapter's paths. A "path" is the
// adapter's source or one of its destinations. Returns "" if no file is waiting.
std::string left_files_text(const json::Value& path) {
  const json::Value* oldest = json::find(path, "/files/names/0");
  if (oldest == nullptr) return "";
  const json::Value& files = *path.find("files");
  return (text_of(path, "path") == "source" ? "unread files: " : "uncollected files: ") +
         cell_of(files.find("count")) + ", oldest " + cell_of(oldest) + " from " +
         text_of(files, "since");
}

void print_overdue_files(const Run& run, const json::Value& adapter) {
  for (const json::Value& path : json::items_at(adapter, "paths"))
    if (const json::Value* files = path.find("files");
        files && json::number_at(*files, "overdue") > 0)
      print_notice(run, "adapter " + text_of(adapter, "adapter") + ": " + left_files_text(path));
}

// Returns object[outer][inner], or null if it is missing.
json::Value member_of(const json::Value& object, const char* outer, const char* inner) {
  const json::Value* part = object.find(outer);
  const json::Value* found = part != nullptr ? part->find(inner) : nullptr;
  return found == nullptr ? json::Value{} : *found;
}

std::string seconds_text(std::uint64_t millis) {
  return fmt::format("{:.1f} s", static_cast<double>(millis) / 1000);
}

// Each path of an adapter has its own heartbeat. Returns the age of the stalest one as text.
std::string worst_heartbeat(const json::Value& adapter) {
  std::uint64_t age = 0;
  bool overdue = false;
  for (const json::Value& path : items_at(adapter, "paths")) {
    age = std::max(age, number_at(path, "age_ms"));
    overdue = overdue || flag_at(path, "overdue");
  }
  if (items_at(adapter, "paths").empty()) return "";
  return seconds_text(age) + (overdue ? " overdue" : "");
}

// Returns true if a circuit breaker has suspended the calls on any path.
bool any_open_breaker(const json::Value& adapter) {
  const json::Array& paths = items_at(adapter, "paths");
  return std::any_of(paths.begin(), paths.end(),
                     [](const json::Value& path) { return text_of(path, "breaker") == "open"; });
}

// Returns the adapter's status as a table row. A column can only show a top-level JSON field, so
// nested and computed values are added as such fields.
json::Value status_row(const json::Value& adapter) {
  json::Value row = adapter;
  // The first state that applies is shown. "mistakes" are errors in the adapter's definition files.
  // "doubt" is the verification after a restore or take-over. "placed" is the normal state.
  const bool is_mistaken = !items_at(adapter, "mistakes").empty();
  row.set("state", text(adapter.find("quarantine") != nullptr    ? "quarantined"
                        : is_mistaken                            ? "files wrong"
                        : adapter.find("paused")->as_boolean()   ? "paused"
                        : text_of(adapter, "state") == "standby" ? "standby"
                        : adapter.find("doubt") != nullptr       ? "in doubt"
                                                                 : "placed"));
  for (const char* side : {"in", "out"})
    for (const char* what : {"pending", "parked"})
      row.set(std::string{side} + "_" + what, member_of(adapter, side, what));
  row.set("oldest", member_of(adapter, "out", "oldest_pending"));
  row.set("heartbeat", text(worst_heartbeat(adapter)));
  row.set("breaker", text(any_open_breaker(adapter) ? "open" : ""));
  return row;
}

std::string path_line(const json::Value& path) {
  std::string line = "path " + text_of(path, "path") + ": heartbeat ";
  line += seconds_text(number_at(path, "age_ms")) + " ago";
  if (path.find("delay_ms") != nullptr)
    line += ", took " + seconds_text(number_at(path, "delay_ms"));
  else
    line = "path " + text_of(path, "path") + ": no heartbeat yet";
  if (flag_at(path, "overdue")) line += ", overdue";
  // The heartbeat has reached only the delivery worker ("lane"), and not the external system.
  if (text_of(path, "reached") == "lane")
    line +=
        " (checked only inside Mainstay, because this adapter cannot probe the external system)";
  if (text_of(path, "breaker") == "open") line += ", breaker open";
  if (!text_of(path, "trouble").empty()) line += ": " + text_of(path, "trouble");
  return line + "\n";
}

// Returns lines about waiting work other than pending operations and dead letters, such as backlogs
// and notices.
std::vector<std::string> waiting_lines(const json::Value& adapter) {
  std::vector<std::string> lines;
  if (text_of(adapter, "cause") == "renamed")
    lines.push_back("started paused: " + text_of(adapter, "detail"));
  for (const auto& [side, noun] : {std::pair{"in", "file"}, std::pair{"out", "changed record"}}) {
    const json::Value backlog = member_of(adapter, side, "backlog");
    if (backlog.is(json::Type::null)) continue;
    const std::uint64_t count = number_at(backlog, "count");
    const std::string amount =
        (flag_at(backlog, "complete") ? "" : "at least ") + count_text(count, noun);
    lines.push_back(fmt::format("{} backlog: {}", side, count == 0 ? "unknown" : amount));
  }
  if (const json::Value* first = json::find(adapter, "/notices/first/0"))
    lines.push_back(
        on_one_line(fmt::format("notices: {}{}, such as {}: {}",
                                flag_at(*adapter.find("notices"), "complete") ? "" : "at least ",
                                member_of(adapter, "notices", "count").text(),
                                text_of(*first, "document"), text_of(*first, "detail"))));
  return lines;
}

// Prints notices about an adapter's problems. The STATE column does not show these problems,
// because scripts rely on its fixed set of values.
void print_adapter_problem(const Run& run, const json::Value& adapter) {
  const std::string state = text_of(adapter, "state");
  if (state == "no_node" || state == "not_defined" || state == "failing")
    print_notice(run, "adapter " + text_of(adapter, "adapter") + ": " + text_of(adapter, "detail"));
  print_overdue_files(run, adapter);
  for (const std::string& line : waiting_lines(adapter))
    print_notice(run, "adapter " + text_of(adapter, "adapter") + ": " + line);
}

Result<int> show_one_adapter(Run& run, const std::string& wanted_name) {
  TRY_ASSIGN(const json::Value adapter,
             run.get("/v1/adapters/" + http::percent_encode(wanted_name)));
  std::string words;
  for (const char* name : {"adapter", "kind", "node", "epoch", "paused", "since"})
    words += std::string{name} + ": " + cell_of(adapter.find(name)) + "\n";
  if (const std::string reason = text_of(adapter, "quarantine"); !reason.empty())
    words += "quarantined: " + reason + "\n";
  if (const json::Value* verification = adapter.find("doubt")) {
    const std::string wanted = text_of(*verification, "waits_for");
    words += "in doubt: verifying since the restore or take-over" +
             (wanted.empty() ? "" : ", waits for " + wanted) + "\n";
  }
  for (const char* side : {"in", "out"})
    for (const char* what : {"total", "acknowledged", "refused", "parked", "pending",
                             "oldest_pending", "last_success"}) {
      const json::Value value = member_of(adapter, side, what);
      if (!value.is(json::Type::null))
        words += std::string{side} + " " + what + ": " + cell_of(&value) + "\n";
    }
  for (const json::Value& mistake : items_at(adapter, "mistakes"))
    words += "files of node " + cell_of(mistake.find("node")) +
             " are wrong: " + text_of(mistake, "mistake") + "\n";
  for (const json::Value& path : items_at(adapter, "paths")) words += path_line(path);
  if (!run.json) print_overdue_files(run, adapter);
  for (const std::string& line : waiting_lines(adapter)) words += line + "\n";
  words.pop_back();
  return print(run, adapter, words);
}

Result<int> show_all_adapters(Run& run) {
  json::Array adapters;
  TRY(each_item(run, "/v1/adapters", "adapters", "", [&adapters](const json::Value& adapter) {
    adapters.push_back(adapter);
    return true;
  }));
  if (!run.json)
    for (json::Value& adapter : adapters) {
      print_adapter_problem(run, adapter);
      adapter = status_row(adapter);
    }
  return print_rows(run, adapters,
                    {{"ADAPTER", "adapter"},
                     {"KIND", "kind"},
                     {"NODE", "node"},
                     {"EPOCH", "epoch"},
                     {"STATE", "state"},
                     {"IN PARKED", "in_parked"},
                     {"OUT PENDING", "out_pending"},
                     {"OUT PARKED", "out_parked"},
                     {"OLDEST", "oldest"},
                     {"HEARTBEAT", "heartbeat"},
                     {"BREAKER", "breaker"}});
}

}  // namespace

void add_flow_status_command(CLI::App& flow, Run& run) {
  const auto adapter = std::make_shared<std::string>();
  CLI::App* command =
      flow.add_subcommand("status", "Show the state of all adapters, or the details of one.");
  command->add_option("adapter", *adapter, "Name of the adapter to show in detail.");
  on(run, command, [&run, adapter] {
    return adapter->empty() ? show_all_adapters(run) : show_one_adapter(run, *adapter);
  });
}

}  // namespace mainstay::tool
