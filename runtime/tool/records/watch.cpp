// The command `mainstay watch` follows the change feed by long polling. If a node fails, the tool
// requests the same page from the next node, starting at the same revision. No change is therefore
// missed or shown twice.
#include <ostream>

#include <fmt/format.h>

#include "runtime/net/http/target.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/records/authors.hpp"

namespace mainstay::tool {

namespace {

constexpr Millis poll_wait{20'000};

struct WatchOptions {
  std::vector<std::string> collections;
  std::string after = "now", history;
  std::uint64_t count = 0;
  bool end = false, authors = false;
};

void print_change(const Run& run, const json::Value& change, bool with_author) {
  if (run.json) {
    run.world.out << json::to_text(change) << "\n";
    return;
  }
  const json::Value* value = change.find("value");
  run.world.out << cell_of(change.find("revision")) << "\t" << text_of(change, "time") << "\t"
                << text_of(change, "type") << "\t" << text_of(change, "collection") << "/"
                << text_of(change, "key") << "\t"
                << (with_author ? author_cell(change) + "\t" + note_cell(change) + "\t" : "")
                << (value == nullptr ? "" : json::to_text(*value)) << "\n";
}

// Fetches the next page of changes, and advances `options` past it. A revision number is valid only
// within one cluster's history. The request therefore includes the history's ID, so that a
// recreated cluster rejects it.
Result<json::Value> next_page(Run& run, WatchOptions& options) {
  std::string target = "/v1/changes?after=" + http::percent_encode(options.after);
  if (!options.history.empty()) target += "&history=" + http::percent_encode(options.history);
  for (const std::string& collection : options.collections)
    target += (&collection == &options.collections.front() ? "&collection=" : ",") +
              http::percent_encode(collection);
  // A request with `after=now` does not wait, so that its response converts "now" to a revision at
  // once. If it waited and its response was lost, the retry would start at a later "now" and miss
  // the changes in between.
  const bool at_once = options.end || options.after == "now";
  target += "&wait=" + std::to_string((at_once ? Millis{0} : poll_wait).count());
  auto reply = run.ask({http::Method::get, target, {{"Accept", "application/json"}}},
                       client::Repeat::always, poll_wait + Millis{1000});
  if (!reply && reply.error().code == Errc::compacted)
    return fail(Errc::compacted, reply.error().message +
                                     ". Use `mainstay list COLLECTION --all`, and then watch with "
                                     "--after set to the revision to resume after");
  if (!reply) return Failure{reply.error()};
  options.history = header_of(*reply, "Mainstay-History");
  TRY_ASSIGN(json::Value page, object_of(*reply));
  options.after = cell_of(page.find("next"));
  return page;
}

// Fetches the oldest changes that the cluster still has. It retries, because the oldest change may
// expire before it is requested.
Result<json::Value> oldest_page(Run& run, WatchOptions& options) {
  constexpr int attempts_max = 100;
  auto page = next_page(run, options);
  for (int i = 0; i < attempts_max && !page && page.error().code == Errc::compacted; ++i) {
    // held_from() returns the revision up to which the changes have expired.
    TRY_ASSIGN(const std::uint64_t floor, held_from(run));
    if (options.after == std::to_string(floor)) break;
    options.after = std::to_string(floor);
    page = next_page(run, options);
    if (page)
      print_notice(
          run,
          fmt::format("the changes up to revision {} have expired, so they are not shown", floor));
  }
  return page;
}

// Warns if --count stopped the output in the middle of a commit.
void warn_of_cut_commit(const Run& run, const json::Value& last) {
  const std::uint64_t shown = number_at(last, "position") + 1, all = number_at(last, "of");
  if (shown < all)
    print_notice(
        run, fmt::format("--count stopped after {} of the {} changes of the last commit. To get "
                         "the rest, continue with --after {}, which repeats the whole commit",
                         shown, all, number_at(last, "revision") - 1));
}

Result<int> watch(Run& run, WatchOptions options) {
  std::uint64_t end = 0;
  if (options.end) {
    // With --end, the command stops at the revision that is the newest at this point. An empty page
    // cannot serve as the signal to stop, because more changes may follow it.
    TRY_ASSIGN(end, newest_revision(run));
  }
  for (std::uint64_t shown = 0;;) {
    TRY_ASSIGN(const json::Value page,
               options.after == "0" ? oldest_page(run, options) : next_page(run, options));
    for (const json::Value& change : items_at(page, "changes")) {
      print_change(run, change, options.authors);
      if (++shown != options.count) continue;
      warn_of_cut_commit(run, change);
      return 0;
    }
    run.world.out << std::flush;
    if (options.end && number_at(page, "next") >= end) return 0;
  }
}

}  // namespace

void add_watch_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<WatchOptions>();
  CLI::App* command = app.add_subcommand("watch",
                                         "Stream changes as they are committed. Each change is "
                                         "shown once, in commit order, until you press Ctrl-C.");
  command->add_option("collections", options->collections,
                      "Collections to watch. Default: all collections that the token can read.");
  command
      ->add_option("--after", options->after,
                   "Show only changes made after the given revision. Use 0 for all changes that "
                   "the cluster still keeps, or `now` for new changes only.")
      ->capture_default_str();
  command->add_option(
      "--history", options->history,
      "Expected cluster ID, as shown by `status --json`. The command fails if the cluster has a "
      "different ID. Use this option with --after to detect that the cluster has been recreated.");
  command->add_option("--count", options->count, "Number of changes to show before exiting.");
  command->add_flag("--end", options->end,
                    "Exit after showing all changes that are already committed.");
  add_authors_flag(command, options->authors);
  on(run, command, [&run, options]() -> Result<int> {
    // The deadline applies to each poll, and must be longer than `poll_wait`.
    run.deadline_text = "60s";
    return watch(run, *options);
  });
}

}  // namespace mainstay::tool
