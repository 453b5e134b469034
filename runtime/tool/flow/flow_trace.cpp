#include "runtime/tool/flow/flow_trace.hpp"

#include <algorithm>

#include "runtime/net/http/target.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct TraceOptions {
  std::string key;
  bool summary = false;
};

// Adds the fields for the table's NAME and DETAIL columns to an event. Different kinds of event
// keep their identifier and their description in different JSON fields.
json::Value short_event(json::Value event) {
  std::string name = text_of(event, "collection") + "/" + text_of(event, "key");
  // An event is named after its own ID, its dead letter or its outbound operation ("effect"), in
  // that order of preference. Without any of them, it is named after its record.
  for (const char* member : {"effect", "letter", "id"})
    if (!text_of(event, member).empty()) name = text_of(event, member);
  event.set("name", text(name));
  if (event.find("detail") == nullptr && event.find("receipt") != nullptr)
    event.set("detail", *event.find("receipt"));
  return event;
}

std::string verdict_line(const json::Value& summary) {
  std::string status = text_of(summary, "status");
  std::replace(status.begin(), status.end(), '_', ' ');
  const json::Value* verdict = summary.find("verdict");
  return status + ": " + (verdict != nullptr ? on_one_line(text_of(*verdict, "text")) : "");
}

// Returns true if the document is blocked, is with an actor, or is delayed for a reason that the
// verdict gives in `detail`. An outbound operation that is merely queued does not count.
bool is_held_up(const json::Value& summary) {
  const json::Value* params = json::find(summary, "/verdict/params");
  return text_of(summary, "status") == "blocked" ||
         (params != nullptr &&
          (!text_of(*params, "detail").empty() || params->find("actor_kind") != nullptr));
}

int print_trace_summary(const Run& run, const json::Value& summary) {
  if (!run.json)
    print_rows(run, items_at(summary, "steps"),
               {{"TIME", "time"}, {"STATE", "state"}, {"STEP", "text"}, {"LETTER", "letter"}});
  return print(run, summary, "\n" + verdict_line(summary));
}

Result<int> trace_document(Run& run, const TraceOptions& options) {
  const std::string target = "/v1/trace/" + http::percent_encode(options.key);
  if (options.summary) {
    TRY_ASSIGN(const json::Value summary, run.get(target + "/summary"));
    return print_trace_summary(run, summary);
  }
  const auto trace = run.get(target);
  if (!trace && trace.error().code != Errc::not_found) return Failure{trace.error()};
  // The summary's verdict is a sentence that says where the document is and what blocks it. It is
  // printed if the document is blocked or delayed, or if no trace was found and the search was
  // incomplete. The summary is requested even without a trace, because it also finds a dead letter
  // that has no trace ID. Errors are ignored, because the trace is useful without the summary.
  if (const auto summary = run.get(target + "/summary");
      summary && (is_held_up(*summary) || (!trace && !json::flag_at(*summary, "complete", true))))
    print_notice(run, verdict_line(*summary));
  if (!trace) return Failure{trace.error()};
  json::Array events = items_at(*trace, "events");
  if (!run.json) std::transform(events.begin(), events.end(), events.begin(), short_event);
  if (events.empty())
    return fail(Errc::not_found, "no events were found for '" + options.key + "'");
  if (!json::flag_at(*trace, "complete", true))
    print_notice(run,
                 "the trace is incomplete, because it has too many events to show or some records "
                 "could not be searched");
  return print_rows(run, events,
                    {{"TIME", "time"},
                     {"WHAT", "what"},
                     {"ADAPTER", "adapter"},
                     {"TYPE", "type"},
                     {"NAME", "name"},
                     {"DETAIL", "detail"}});
}

}  // namespace

void add_trace_command(CLI::App& flow, Run& run) {
  const auto options = std::make_shared<TraceOptions>();
  CLI::App* command = flow.add_subcommand(
      "trace", "Trace a document, such as an order, through all connected systems.");
  command
      ->add_option(
          "key", options->key,
          "What to trace: an order number, job number, shipment number, trace ID or record key.")
      ->required();
  command->add_flag("--summary", options->summary,
                    "Combine related events into steps, and say where the document is and what "
                    "blocks it.");
  on(run, command, [&run, options] { return trace_document(run, *options); });
}

}  // namespace mainstay::tool
