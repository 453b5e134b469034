// The nodes select and delete the records, and these commands request that work page by page:
//
//   purge        archives records in local files, and then deletes them
//   erase        finds a text in all records, and erases the hub's copies that contain it
//   flow shrink  sets how long an adapter keeps the documents that it has sent
//
// A page of a purge has one "part" for each collection from which it removes records. `run.plan` is
// true in a dry run. If the cluster is paired with another region, a write there could bring a
// purged record back. The purge therefore checks the replication link before and after its work.
#include "runtime/tool/records/purge.hpp"

#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/tool/cluster/safe_stop.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/purge_archive.hpp"
#include "runtime/tool/restore/restore_time.hpp"

namespace mainstay::tool {

namespace {

constexpr int page_attempts_max = 5;
constexpr std::uint64_t refusals_shown_max = 20;

struct PurgeOptions {
  std::string collection, archive;
  std::optional<std::string> before, key;
  std::vector<std::string> where;
  bool any_status = false;
};

// Parses an age such as 400d, 12h or 30s. There is no unit "m", because it could mean minutes or
// months.
std::optional<std::chrono::seconds> age_in(const std::string& given) {
  const std::string digits = given.substr(0, given.size() - 1);
  if (!is_whole_number(digits) || digits.size() > 5) return std::nullopt;
  for (const auto& [unit, seconds] : {std::pair{'d', 86'400}, {'h', 3'600}, {'s', 1}})
    if (given.back() == unit) return std::chrono::seconds{std::stoll(digits) * seconds};
  return std::nullopt;
}

// Converts the value of --before, which is an age, a date or a time, to a point in time.
Result<WallTime> purge_cutoff(const std::string& given, WallTime now) {
  if (const auto age = age_in(given))
    return WallTime{
        now - std::min(*age, std::chrono::floor<std::chrono::seconds>(now.time_since_epoch()))};
  const bool has_time = given.find(':') != std::string::npos;
  auto time = parse_time(has_time ? given : given + " 00:00");
  if (!time && !has_time)
    return fail(Errc::invalid_argument,
                "--before needs a date such as 2026-01-31, a time, or an age such as 400d");
  if (time && *time > now)
    return fail(Errc::invalid_argument,
                "--before is in the future. To purge records of any age, use --before 0s");
  return time;
}

Result<json::Value> purge_request(const Run& run, const PurgeOptions& options) {
  if (!options.before && !options.key)
    return fail(Errc::invalid_argument, "choose the records with --before or --key");
  if (options.archive.empty() && !run.plan)
    return fail(Errc::invalid_argument, "name a directory for the purged records with --archive");
  json::Value request = json::Value::object();
  if (options.before) {
    TRY_ASSIGN(const WallTime before, purge_cutoff(*options.before, run.world.clock.wall()));
    request.set("before", text(mainstay::time_text(before)));
  }
  if (options.key) request.set("key", text(*options.key));
  json::Array filters;
  for (const std::string& filter : options.where)
    filters.push_back(text(filter.starts_with('/') ? filter : "/" + filter));
  if (!filters.empty()) request.set("where", json::Value::array(std::move(filters)));
  if (options.any_status) request.set("any_status", json::Value::boolean(true));
  if (run.plan) request.set("dry_run", json::Value::boolean(true));
  return request;
}

// Sends a POST request that removes nothing. If it gets no response, its outcome is therefore
// known.
Result<json::Value> post_preview(Run& run, const std::string& target, const json::Value& request) {
  auto page = post_json(run, target, json::to_text(request));
  if (page || page.error().code != Errc::outcome_unknown) return page;
  return fail(Errc::unavailable,
              "no node has listed the next records in time, and none of them was changed. Use a "
              "longer --deadline: " +
                  page.error().message);
}

// Purges one page in two requests. The first returns the records, which are then appended to the
// archive. The second deletes them, and carries the hash of the archived lines as proof.
Result<json::Value> purge_one_page(Run& run, const PurgeOptions& options, json::Value request) {
  const std::string target = collection_target(options.collection) + "/purge";
  TRY_ASSIGN(json::Value page, post_preview(run, target, request));
  if (run.plan || items_at(page, "parts").empty()) return page;
  std::string stored;
  for (const json::Value& part : items_at(page, "parts")) {
    TRY_ASSIGN(
        const std::string lines,
        append_to_archive(options.archive, text_of(part, "collection"), text_of(part, "lines")));
    stored += lines;
  }
  request.set("archived", text(tls::sha256_hex(stored)));
  return post_json(run, target, json::to_text(request));
}

// Calls `attempt` again, a limited number of times, if it fails because the page's records changed
// concurrently.
Result<json::Value> until_unchanged(const std::function<Result<json::Value>()>& attempt) {
  for (int attempts = 1;; ++attempts) {
    auto page = attempt();
    if (page || page.error().code != Errc::precondition_failed || attempts == page_attempts_max)
      return page;
  }
}

// Advances `request` to the page after `page`. Returns false after the last page.
bool turn_page(const json::Value& page, json::Value& request) {
  const json::Value* next = json::find(page, "next", json::Type::string);
  if (next != nullptr && !next->text().empty()) request.set("after", *next);
  return next != nullptr;
}

// The totals over all pages of a purge. `unfinished` counts the records that were kept because they
// are unfinished or have recent related records. `refused` counts the records that the node refused
// to purge, each with a reason. `timers` counts the pending timers that the purge deletes.
struct PurgeTotals {
  std::map<std::string, std::uint64_t> collections;
  std::uint64_t records = 0, scanned = 0, unfinished = 0, refused = 0, timers = 0;

  void add(const Run& run, const json::Value& page) {
    for (const json::Value& part : items_at(page, "parts")) {
      collections[text_of(part, "collection")] += number_at(part, "records");
      records += number_at(part, "records");
    }
    scanned += number_at(page, "scanned");
    unfinished += number_at(page, "unfinished");
    timers += number_at(page, "timers");
    for (const json::Value& one : items_at(page, "refused"))
      if (++refused <= refusals_shown_max)
        print_notice(run, on_one_line(fmt::format("{} stays, because {}", text_of(one, "key"),
                                                  text_of(one, "reason"))));
  }

  void show(const Run& run) const {
    if (timers != 0)
      print_notice(run, "the purge also deletes " + count_text(timers, "pending timer") +
                            ". The archive has no timers");
    json::Value counts = json::Value::object();
    std::string line =
        (run.plan ? "would purge " : "archived and purged ") + count_text(records, "record");
    for (const auto& [name, count] : collections) {
      line += fmt::format("{} {} of {}", counts.members().empty() ? ":" : ",", count, name);
      counts.set(name, number(count));
    }
    if (unfinished != 0)
      line += "\nkept " + count_text(unfinished, "record") +
              " (unfinished, or with recent related records)";
    print(run,
          json::Value::object({{"dry_run", json::Value::boolean(run.plan)},
                               {"records", std::move(counts)},
                               {"unfinished", number(unfinished)},
                               {"refused", number(refused)}}),
          line);
  }
};

// Checks that the other region is reachable, if there is one. The link's state is no proof, because
// it stays "up" for some seconds after the link is cut. This therefore waits until the other region
// acknowledges a revision that is newer than this call, and returns false if it does not.
//
// Returns true without waiting in a dry run, without a pair, or if the link is already known not to
// be up. In the last case, the node itself decides whether to allow the purge.
Result<bool> is_peer_responding(Run& run) {
  if (run.plan) return true;
  const auto first = run.get("/v1/region");
  if (!first && first.error().code == Errc::not_found) return true;
  TRY(first);
  const json::Value *link = first->find("link"), *lease = first->find("lease");
  if (link == nullptr || lease == nullptr || text_of(*link, "state") != "up") return true;
  bool is_heard = false;
  TRY(poll_until(run, Millis{number_at(*lease, "duration_ms")}, [&](Millis) -> Result<bool> {
    TRY_ASSIGN(const json::Value now, run.get("/v1/region"));
    const json::Value* later = now.find("link");
    is_heard =
        later == nullptr || number_at(*later, "acknowledged") > number_at(*first, "revision");
    return is_heard;
  }));
  return is_heard;
}

// Warns that purged records stay readable if the collection has a long history period. A purge
// keeps that history, because the archive does not contain old versions.
Result<void> print_kept_history(Run& run, const std::string& name) {
  // The default retention window, for which every collection keeps its history.
  constexpr std::uint64_t window_hours = 48;
  TRY_ASSIGN(const json::Value collection, run.get(collection_target(name)));
  const json::Value* retention = json::find(collection, "/declaration/retention");
  const std::uint64_t hours = retention != nullptr ? number_at(*retention, "history_hours") : 0;
  if (hours > window_hours)
    print_notice(
        run,
        fmt::format(
            "purged records of {} stay readable in its history, and use disk space, for another {} "
            "days. To remove personal data sooner, run `mainstay erase TEXT --history`",
            name, (hours + 23) / 24));
  return {};
}

Result<int> run_purge(Run& run, const PurgeOptions& options) {
  TRY_ASSIGN(json::Value request, purge_request(run, options));
  TRY_ASSIGN(const json::Value collection, run.get(collection_target(options.collection)));
  TRY_ASSIGN(const bool is_linked, is_peer_responding(run));
  if (!is_linked)
    return fail(Errc::conflict,
                "cannot purge, because the link to the other region does not respond, and a write "
                "there could bring a record back. Run `mainstay region status`");
  Progress progress{run.world.err, run.world.err_terminal, "records",
                    number_at(collection, "records")};
  PurgeTotals totals;
  for (bool has_more = true; has_more;) {
    const auto page = until_unchanged([&] { return purge_one_page(run, options, request); });
    if (!page) {
      if (!run.plan && totals.records != 0)
        print_notice(run,
                     "the archive has all records that were purged so far. To continue, repeat "
                     "the command");
      return Failure{page.error()};
    }
    totals.add(run, *page);
    if (!run.json) progress.show(totals.scanned, totals.records, run.world.clock.monotonic());
    has_more = turn_page(*page, request);
  }
  progress.finish(totals.records);
  totals.show(run);
  for (const auto& part : totals.collections) TRY(print_kept_history(run, part.first));
  if (totals.records != 0 && !is_peer_responding(run).value_or(false))
    return fail(Errc::unavailable,
                "the other region has not confirmed the purge, so a write there can bring a record "
                "back. Repeat the command when the link is up");
  if (options.key && totals.unfinished != 0)
    return fail(Errc::conflict, "the record is not finished. To purge it anyway, add --any-status");
  if (totals.refused == 0) return 0;
  return fail(Errc::conflict,
              count_text(totals.refused, "record") +
                  " cannot be purged yet. Resolve the causes, and repeat the command");
}

// Returns advice for a record that contains the text but was not erased. `ends_history` is true
// with --history.
std::string erase_advice(const json::Value& match, bool ends_history) {
  const std::string collection = text_of(match, "collection");
  if (flag_at(match, "in_history"))
    return ends_history
               ? "Old versions now expire after the retention window. Repeat the command then"
               : "To drop all old versions of the listed records, add --history";
  if (collection == "hub-people" || collection == "_tokens")
    return "To erase a person who has signed in, give the whole account name";
  if (collection == "hub-commands")
    return "An adapter command names its operator until it is replaced or expires";
  if (collection == "_audit")
    return "The audit log loses only a person's whole account name, and the whole name of a "
           "revoked token. Other text expires after 400 days";
  if (collection.starts_with("hub-mail-"))
    return "Discard an actor's waiting mail, or run `mainstay actor delete KIND KEY`. The keys of "
           "calls expire after the retention window";
  return "Change or purge your own records, resolve pending operations, dead letters and "
         "conflicts, and repeat the command. Read each record first, because the text may be part "
         "of another name";
}

Result<int> run_erase(Run& run, const std::string& wanted, bool ends_history) {
  json::Value request = json::Value::object({{"text", text(wanted)}});
  if (run.plan) request.set("dry_run", json::Value::boolean(true));
  if (ends_history) request.set("history", json::Value::boolean(true));
  std::set<std::string> advice;
  const char* erased = run.plan ? "would be erased" : "erased";
  std::uint64_t found = 0, left = 0;
  for (bool has_more = true; has_more;) {
    TRY_ASSIGN(const json::Value page, until_unchanged([&] {
                 return run.plan ? post_preview(run, "/v1/erase", request)
                                 : post_json(run, "/v1/erase", json::to_text(request));
               }));
    for (const json::Value& match : items_at(page, "matches")) {
      ++found;
      left += flag_at(match, "erased") ? 0 : 1;
      if (!flag_at(match, "erased")) advice.insert(erase_advice(match, ends_history));
      print(run, match,
            fmt::format("{} {}: {}{}{}", text_of(match, "collection"),
                        on_one_line(text_of(match, "key")),
                        flag_at(match, "erased") ? erased : "remains",
                        flag_at(match, "in_author") ? " (in the author or note)" : "",
                        flag_at(match, "in_history") ? " (in the history)" : ""));
    }
    has_more = turn_page(page, request);
  }
  if (left != 0 && !run.plan)
    return fail(Errc::conflict, fmt::format("the text remains in {}. {}",
                                            count_text(left, "record"), fmt::join(advice, ". ")));
  if (run.json || (run.plan && found != 0)) return 0;
  return print(run, {}, "no current record contains the text");
}

// Shows or sets the age at which an adapter's acknowledged outbound operations "shrink", which
// means that their documents are deleted. 0 seconds means never.
Result<int> run_shrink(Run& run, const std::string& adapter, const std::string& after) {
  const auto age = age_in(after).value_or(std::chrono::seconds{});
  if (age.count() == 0 && !after.empty() && after != "never")
    return fail(Errc::invalid_argument, "--after needs an age such as 90d or 12h, or `never`");
  const std::string target = "/v1/adapters/" + http::percent_encode(adapter) + "/shrink";
  TRY_ASSIGN(json::Value setting, run.get(target));
  if (!after.empty()) setting = json::Value::object({{"after_seconds", number(age.count())}});
  const std::uint64_t seconds = number_at(setting, "after_seconds");
  const std::string period =
      seconds % 86'400 == 0 ? count_text(seconds / 86'400, "day") : count_text(seconds, "second");
  const std::string rule = fmt::format("the acknowledged operations of adapter {} {}", adapter,
                                       seconds == 0 ? "stay complete" : "shrink after " + period);
  if (run.plan) return print_plan(run, "let " + rule);
  if (!after.empty())
    TRY(send_write(run, {http::Method::post, target, json::to_text(setting), "application/json"}));
  return print(run, setting, rule);
}

void add_purge_command(CLI::App& app, Run& run) {
  const auto options = std::make_shared<PurgeOptions>();
  CLI::App* command = app.add_subcommand(
      "purge", "Archive and delete finished documents without telling external systems.");
  command->add_option("collection", options->collection, "Name of the collection.")->required();
  command->add_option_function<std::string>(
      "--before", [options](const std::string& given) { options->before = given; },
      "Purge records that last changed before this local date or time, or an age such as `400d`.");
  command->add_option_function<std::string>(
      "--key", [options](const std::string& given) { options->key = given; },
      "Purge only this record.");
  command
      ->add_option("--where", options->where,
                   "Purge only records with this value, such as `status=done`. Can be repeated.")
      ->allow_extra_args(false);
  command->add_flag("--any-status", options->any_status, "Also purge unfinished documents.");
  command->add_option("--archive", options->archive,
                      "Append the records to one NDJSON file per collection in this directory.");
  add_plan(run, command);
  on(run, command, [&run, options] { return run_purge(run, *options); });
}

}  // namespace

void add_purge_commands(CLI::App& app, Run& run) {
  add_purge_command(app, run);

  const auto wanted = std::make_shared<std::string>();
  CLI::App* erase = app.add_subcommand(
      "erase", "Find a text in all records, and erase the hub's copies that contain it.");
  erase->add_option("phrase", *wanted, "Text to find, such as a phone number.")->required();
  const auto ends_history = std::make_shared<bool>(false);
  erase->add_flag("--history", *ends_history,
                  "If only old versions of a record have the text, drop all its old versions after "
                  "the retention window.");
  add_plan(run, erase);
  on(run, erase, [&run, wanted, ends_history] { return run_erase(run, *wanted, *ends_history); });

  const auto adapter = std::make_shared<std::string>(), after = std::make_shared<std::string>();
  CLI::App* shrink = app.get_subcommand("flow")->add_subcommand(
      "shrink", "Show or set how long an adapter keeps the documents that it has sent.");
  shrink->add_option("adapter", *adapter, "Name of the adapter.")->required();
  shrink->add_option("--after", *after,
                     "Permanently drop sent documents at this age, such as `90d`, or `never`.");
  add_plan(run, shrink);
  on(run, shrink, [&run, adapter, after] { return run_shrink(run, *adapter, *after); });
}

}  // namespace mainstay::tool
