#include "runtime/tool/flow/flow_remap.hpp"

#include <map>
#include <optional>
#include <span>

#include <fmt/format.h>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/remap/remap_run.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

constexpr Millis remap_poll{250};
// The tool stops waiting if the progress stays the same for this long. That covers a failover.
constexpr Millis remap_silence_max{120'000};
constexpr std::size_t remap_printed_max = 10;  // The findings of each outcome, without --all.

struct RemapOptions {
  std::string adapter, type, collection, operation;
  std::string directory = ".";
  bool all = false;
};

// One count of the result, with the words that follow the number.
struct RemapOutcome {
  const char* name;
  const char* done;
  const char* planned = done;  // For a dry run.
};
constexpr RemapOutcome inbound_outcomes[] = {
    {"changed", "corrected", "would be corrected"},
    {"exported", "of these went on to the exports, which send changes of the fields they write",
     "of these would go on to the exports, which send changes of the fields they write"},
    {"finished", "of these not exported, because the document is finished"},
    {"ledger", "in a ledger, to be corrected by a reversal and a new entry"},
    {"edited", "not corrected, because someone has edited the record"},
    {"held", "not corrected for another reason"},
    {"rejected", "not corrected, because the mapping fails on the message"},
    {"missing", "not created, although the mapping produces the key"},
    {"leftover", "not checked, because no accepted message in the source produces the key"},
};
constexpr RemapOutcome outbound_outcomes[] = {
    {"changed", "queued to be sent again", "would be sent again"},
    {"finished", "not sent again, because the document is finished"},
    {"held", "not sent again, to be corrected in the external system"},
    {"closed_short", "closed short, but still open in the external system. Cancel the rest there"},
};

Result<std::string> start_remap(Run& run, const RemapOptions& options) {
  json::Value body = json::Value::object();
  if (!options.type.empty()) body.set("type", text(options.type));
  if (!options.collection.empty()) body.set("collection", text(options.collection));
  if (run.plan) body.set("dry_run", json::Value::boolean(true));
  Write write{http::Method::post,
              "/v1/adapters/" + http::percent_encode(options.adapter) + "/remap",
              json::to_text(body), "application/json", options.operation};
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(write)));
  TRY_ASSIGN(const json::Value asked, object_of(reply));
  return text_of(asked, "command");
}

// Shows one progress bar for each phase of the remap.
class RemapProgress {
 public:
  explicit RemapProgress(const Run& run) : run_{run} {}
  ~RemapProgress() { finish(); }

  void show(const json::Value& progress) {
    const std::string phase = text_of(progress, "phase");
    if (run_.json || phase.empty()) return;
    if (phase != phase_) {
      finish();
      const char* what = phase == "survey"    ? "messages read"
                         : phase == "records" ? "messages mapped again"
                                              : "records compared";
      bar_.emplace(run_.world.err, run_.world.err_terminal, what,
                   json::number_at(progress, "total"));
    }
    phase_ = phase;
    count_ = json::number_at(progress, phase == "survey" ? "surveyed" : "read");
    bar_->show(count_, count_, run_.world.clock.monotonic());
  }

 private:
  void finish() {
    if (bar_) bar_->finish(count_);
  }

  const Run& run_;
  std::optional<Progress> bar_;
  std::string phase_;
  std::uint64_t count_ = 0;
};

// Waits until the command is done, and returns its record.
Result<json::Value> follow_remap(Run& run, const std::string& adapter, const std::string& id) {
  const std::string target = record_target(integration::hub::commands, adapter + "/" + id);
  RemapProgress progress{run};
  json::Value command;
  MonotonicTime changed = run.world.clock.monotonic();
  for (Millis waited{};; waited += remap_poll) {
    auto now = run.get(target);
    // Other errors can come from a failover, which the remap survives.
    if (!now && (now.error().code == Errc::forbidden || now.error().code == Errc::unauthorized))
      return now;
    if (now && *now != command) {
      command = *std::move(now);
      changed = run.world.clock.monotonic();
      waited = {};
    }
    if (text_of(command, "state") == "done") return command;
    if (text_of(command, "state") == "failed")
      return fail(Errc::conflict, text_of(command, "detail"));
    if (const json::Value* state = command.find("progress")) progress.show(*state);
    if (waited >= remap_silence_max || run.world.clock.monotonic() - changed >= remap_silence_max)
      return fail(Errc::deadline_exceeded,
                  fmt::format("the remap makes no progress. It continues when the adapter runs. "
                              "Check `mainstay flow status {}`. To see the result, repeat the "
                              "command with --operation {}",
                              adapter, id));
    run.world.pause(remap_poll);
  }
}

Result<json::Array> read_findings(Run& run, const std::string& adapter, const std::string& id,
                                  std::uint64_t parts) {
  json::Array findings;
  for (std::uint64_t part = 0; part < parts; ++part) {
    const std::string key = integration::remap_findings_key(adapter, id, part);
    TRY_ASSIGN(const json::Value row, run.get(record_target(integration::hub::states, key)));
    std::ranges::copy(json::items_at(row, "findings"), std::back_inserter(findings));
  }
  return findings;
}

// Writes one file for each ledger that needs corrections. Returns the paths by ledger.
Result<json::Value> write_corrections(const RemapOptions& options, const json::Array& findings) {
  std::map<std::string, std::string> contents;
  for (const json::Value& finding : findings)
    for (const json::Value& entry : json::items_at(finding, "entries"))
      contents[text_of(finding, "collection")] += json::to_text(entry) + "\n";
  json::Value files = json::Value::object();
  for (const auto& [ledger, content] : contents) {
    const sys::Path path = sys::Path{options.directory} /
                           fmt::format("{}-{}-corrections.ndjson", options.adapter, ledger);
    TRY(sys::write_file_durably(path, content));
    files.set(ledger, text(path.lexically_normal().string()));
  }
  return files;
}

std::string sample_text(const json::Value* value) {
  return value == nullptr || value->is(json::Type::null) ? "(none)" : cell_of(value);
}

std::string finding_line(const json::Value& finding) {
  const std::string collection = text_of(finding, "collection");
  std::vector<std::string> details;
  if (const std::string reason = text_of(finding, "reason"); !reason.empty())
    details.push_back(reason);
  for (const json::Value& field : json::items_at(finding, "fields"))
    details.push_back(fmt::format("{} {} -> {}", text_of(field, "field"),
                                  sample_text(field.find("before")),
                                  sample_text(field.find("after"))));
  return on_one_line(fmt::format("{} {}{}{}", collection.empty() ? "message" : collection,
                                 text_of(finding, "key"), details.empty() ? "" : ": ",
                                 fmt::join(details, "; ")));
}

// Returns the lines about one direction, or none if the remap did not cover it.
std::string direction_lines(const Run& run, const RemapOptions& options, const json::Value& result,
                            const std::string& direction, std::span<const RemapOutcome> outcomes) {
  const json::Value* counts = result.find(direction);
  if (counts == nullptr) return "";
  std::string lines = fmt::format("\n{}: compared {}", direction == "in" ? "inbound" : "outbound",
                                  count_text(json::number_at(*counts, "records"), "record"));
  for (const RemapOutcome& outcome : outcomes) {
    const std::uint64_t count = json::number_at(*counts, outcome.name);
    if (count == 0 && &outcome != &outcomes.front()) continue;
    lines += fmt::format("\n  {} {}", count, run.plan ? outcome.planned : outcome.done);
    std::uint64_t listed = 0;
    for (const json::Value& finding : json::items_at(result, "findings"))
      if (text_of(finding, "direction") == direction &&
          text_of(finding, "outcome") == outcome.name &&
          (options.all || listed < remap_printed_max)) {
        lines += "\n    " + finding_line(finding);
        ++listed;
      }
    if (listed != 0 && listed < count)
      lines += fmt::format("\n    and {} more{}", count - listed,
                           options.all ? "" : " (--all lists them)");
  }
  return lines;
}

std::string remap_lines(const Run& run, const RemapOptions& options, const json::Value& result) {
  std::vector<std::string> labels;
  for (const json::Value& label : json::items_at(result, "mappings"))
    labels.push_back(label.text());
  std::string lines =
      on_one_line(fmt::format("{} adapter {} with {}", run.plan ? "would remap" : "remapped",
                              options.adapter, fmt::join(labels, ", ")));
  lines += direction_lines(run, options, result, "in", inbound_outcomes);
  lines += direction_lines(run, options, result, "out", outbound_outcomes);
  if (const json::Value* refused = result.find("refused"))
    for (const auto& [type, reason] : refused->members())
      lines += "\n" + on_one_line("did not remap the type " + type + ", because " + reason.text());
  if (const json::Value* files = result.find("files"))
    for (const auto& [ledger, path] : files->members())
      lines += fmt::format(
          "\nthe ledger {0} is not corrected yet. Check {1}, and run `mainstay import {0} {1}`",
          ledger, path.text());
  return lines;
}

Result<int> run_remap(Run& run, const RemapOptions& options) {
  TRY_ASSIGN(const std::string id, start_remap(run, options));
  TRY_ASSIGN(const json::Value command, follow_remap(run, options.adapter, id));
  if ((json::find(command, "/arguments/dry_run") != nullptr) != run.plan)
    return fail(Errc::conflict, "a dry run and a remap cannot have the same --operation");
  const json::Value* progress = command.find("progress");
  if (progress == nullptr) return fail(Errc::internal, "the finished remap has no result");
  TRY_ASSIGN(json::Array findings,
             read_findings(run, options.adapter, id, json::number_at(*progress, "parts")));
  json::Value result = json::Value::object({{"adapter", text(options.adapter)},
                                            {"command", text(id)},
                                            {"dry_run", json::Value::boolean(run.plan)}});
  for (const char* name : {"mappings", "in", "out", "refused"})
    if (const json::Value* field = progress->find(name)) result.set(name, *field);
  if (!run.plan) {
    TRY_ASSIGN(json::Value files, write_corrections(options, findings));
    result.set("files", std::move(files));
  }
  result.set("findings", json::Value::array(std::move(findings)));
  return print(run, result, remap_lines(run, options, result));
}

}  // namespace

void add_remap_command(CLI::App& flow, Run& run) {
  const auto options = std::make_shared<RemapOptions>();
  CLI::App* command = flow.add_subcommand(
      "remap",
      "Apply an adapter's corrected mappings to existing data. The adapter maps its past messages "
      "and its exported records again, and corrects or sends those that differ. It keeps people's "
      "edits, and sends nothing for finished documents.");
  command->add_option("adapter", options->adapter, "Name of the adapter.")->required();
  const auto is_given = [](const std::string& name) {
    return std::string{name.empty() ? "the value must not be empty" : ""};
  };
  CLI::Option* type =
      command->add_option("--type", options->type, "Remap only the inbound messages of this type.")
          ->check(is_given);
  command
      ->add_option("--collection", options->collection,
                   "Remap only the exports of this collection.")
      ->check(is_given)
      ->excludes(type);
  command->add_flag("--all", options->all,
                    "List up to 10,000 records for each outcome, instead of ten.");
  command->add_option(
      "--directory", options->directory,
      "Write the files with a ledger's corrections here. Default: the current directory.");
  add_operation(run, command, options->operation);
  on(run, command, [run = &run, options] { return run_remap(*run, *options); });
}

}  // namespace mainstay::tool
