// Implements `mainstay backup status`, `run`, `reread`, `acknowledge` and `forget`, which inspect
// and control the cluster's backup services. A "set" is one backup, and an "increment" is a
// differential backup. A "drill" is a service that tests the backups by restoring them.
#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "runtime/base/config/values.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/planned_action.hpp"

namespace mainstay::tool {

namespace {

namespace backups = cluster::backups;

// The polling interval grows between these limits, so that a short backup is noticed quickly and a
// long one is polled rarely.
constexpr Millis set_poll_min{50}, set_poll_max{500};
// `backup run --wait` fails if the backup service is down for longer than this. Moving a service to
// another node takes less time.
constexpr Millis down_max{15'000};

struct RunOptions {
  std::string service, set, operation, wait_max = "24h";
  bool full = false, increment = false, wait = false, new_repository = false;
};

// Fetches all items of /v1/<what>, such as "backups" or "drills".
Result<json::Array> list_of(Run& run, const std::string& what) {
  json::Array all;
  TRY(each_item(run, "/v1/" + what, what, "", [&all](const json::Value& one) {
    all.push_back(one);
    return true;
  }));
  return all;
}

// Converts a backup service's status to a table row, in which each backup is shown by its time.
// `recovery` is the response of GET /v1/recovery, which also knows about the drills.
json::Value as_row(json::Value backup, const json::Value& recovery) {
  for (const json::Value& repository : items_at(recovery, "services")) {
    const json::Value* exposure = repository.find("exposure");
    if (exposure == nullptr || text_of(repository, "service") != text_of(backup, "service"))
      continue;
    if (text_of(*exposure, "restorable_until").empty()) backup.erase("restorable_until");
    if (text_of(*exposure, "cause") == "drill_failed")
      backup.set("problem", text("the last restore drill failed"));
  }
  for (const char* set : {"full", "increment"})
    if (const json::Value* known = backup.find(set)) backup.set(set, text(text_of(*known, "at")));
  if (backup.find("problem") == nullptr && flag_at(backup, "definitions_differ"))
    backup.set("problem", text("the nodes have different definitions of this service"));
  if (backup.find("problem") == nullptr) backup.set("problem", text(text_of(backup, "detail")));
  return backup;
}

Result<int> show_drills(Run& run) {
  TRY_ASSIGN(json::Array all, list_of(run, "drills"));
  if (all.empty()) return 0;
  if (!run.json) {
    run.world.out << "\n";
    for (json::Value& one : all) {
      const json::Value last =
          one.find("last") != nullptr ? *one.find("last") : json::Value::object();
      one.set("tried", text(text_of(last, "at")));
      const char* success =
          flag_at(one, "outdated") ? "outdated, because its backup is damaged or gone" : "passed";
      one.set("result", text(flag_at(last, "passed") ? success : text_of(last, "problem")));
      if (const json::Value* newest = last.find("newest"))
        one.set("seconds", *newest->find("seconds"));
    }
  }
  return print_rows(run, all,
                    {{"DRILL", "service"},
                     {"STATE", "state"},
                     {"RESTORED AT", "tried"},
                     {"SECONDS", "seconds"},
                     {"RESULT", "result"}});
}

// Warns about all invalid service definitions. Their kind is unknown, so any of them may define a
// backup service.
void print_invalid_definitions(Run& run) {
  const auto services = list_of(run, "services");
  if (!services) return;
  for (const json::Value& service : *services)
    if (const json::Array& mistakes = items_at(service, "mistakes"); !mistakes.empty())
      print_notice(run,
                   fmt::format("the definition of service {} is invalid on node {}: {}",
                               text_of(service, "service"), number_at(mistakes.front(), "node"),
                               text_of(mistakes.front(), "mistake")));
}

// Prints the lost restore points and the damaged backups of one item of GET /v1/recovery.
void print_repository_damage(Run& run, const json::Value& repository) {
  const std::string service = text_of(repository, "service");
  for (const json::Value& loss : items_at(repository, "lost_restore_points"))
    print_notice(run,
                 fmt::format("service {0} has lost the restore points from {1} to {2}. If you "
                             "cannot put the files back, run `mainstay backup acknowledge {0}`",
                             service, text_of(loss, "from"), text_of(loss, "until")));
  for (const json::Value& set : items_at(repository, "sets")) {
    const std::string name = text_of(set, "set");
    if (const std::string damage = text_of(set, "damage"); !damage.empty())
      print_notice(run, fmt::format("the backup {} is damaged: {}", name, damage));
    for (const json::Value& file : items_at(set, "damaged_log"))
      print_notice(run,
                   fmt::format("the log after the backup {} is damaged: '{}'", name, file.text()));
  }
}

// Prints the "exposure", which describes how much data a disaster would lose at this moment, and
// returns true if backups are damaged or lost.
bool show_exposure(Run& run, const json::Value& recovery) {
  const json::Value* overall = recovery.find("exposure");
  if (overall == nullptr) return false;
  if (!run.json) {
    print_notice(run, text_of(*overall, "text"));
    for (const json::Value& repository : items_at(recovery, "services"))
      print_repository_damage(run, repository);
  }
  return flag_at(*overall, "damaged");
}

Result<int> show_backups(Run& run) {
  TRY_ASSIGN(json::Array all, list_of(run, "backups"));
  print_invalid_definitions(run);
  if (all.empty())
    print_notice(run,
                 "no backup service is configured, so the cluster is not backed up automatically");
  // An error is ignored, because the table of services is useful without this summary.
  const json::Value recovery = run.get("/v1/recovery").value_or(json::Value::object());
  const bool is_damaged = !all.empty() && show_exposure(run, recovery);
  for (const json::Value& one : all)
    if (const json::Value* gap = one.find("last_gap"); gap != nullptr && !run.json)
      print_notice(run, fmt::format("service {} found a gap in the archived log at {}. You cannot "
                                    "restore to log entries {} to {}",
                                    text_of(one, "service"), text_of(*gap, "at"),
                                    number_at(*gap, "first"), number_at(*gap, "last")));
  if (!run.json)
    for (json::Value& one : all) one = as_row(std::move(one), recovery);
  print_rows(run, all,
             {{"SERVICE", "service"},
              {"STATE", "state"},
              {"RESTORABLE UNTIL", "restorable_until"},
              {"LAST FULL", "full"},
              {"LAST INCREMENT", "increment"},
              {"PROBLEM", "problem"}});
  TRY(show_drills(run));
  return is_damaged ? 1 : 0;
}

// Returns the name of the backup service. Fails unless there is exactly one.
Result<std::string> only_service(Run& run) {
  TRY_ASSIGN(const json::Array all, list_of(run, "backups"));
  if (all.size() == 1) return text_of(all.front(), "service");
  return fail(Errc::invalid_argument,
              all.empty()
                  ? "no backup service is configured. First add a service definition with `kind = "
                    "\"backup\"`"
                  : "several backup services are configured. Give the name of one, as shown by "
                    "`mainstay backup status`");
}

// Returns the service as GET /v1/backups shows it. If no node has the service, returns only the
// state "not defined".
Result<json::Value> service_named(Run& run, const std::string& name) {
  TRY_ASSIGN(const json::Array all, list_of(run, "backups"));
  for (const json::Value& one : all)
    if (text_of(one, "service") == name) return one;
  return json::Value::object({{"state", text("not defined")}});
}

// Waits until the service has finished or failed the backup request whose idempotency key is
// `operation`.
Result<int> wait_for_set(Run& run, const std::string& name, const std::string& operation,
                         Millis longest) {
  Millis down{}, interval{};
  for (Millis waited{}; waited < longest; waited += interval) {
    interval = std::clamp(waited / 20, set_poll_min, set_poll_max);
    TRY_ASSIGN(const json::Value service, service_named(run, name));
    const json::Value* request = service.find("request");
    if (request != nullptr && text_of(*request, "operation") == operation) {
      const std::string state = text_of(*request, "state"), detail = text_of(*request, "detail");
      if (state == "failed") return fail(Errc::unavailable, detail);
      if (state == "done") return print(run, *request, "made " + detail);
    }
    const std::string state = text_of(service, "state");
    down = state == "running" ? Millis{} : down + interval;
    if (state == "paused" || down > down_max)
      return fail(Errc::unavailable,
                  fmt::format("service {} is {}. It will take the backup when it runs again. Run "
                              "`mainstay service list` for details",
                              name, state));
    // The cluster stores only the latest request for each service, so another request can replace
    // this one.
    TRY_ASSIGN(const json::Value last, run.get(record_target(backups::requests, name)));
    if (text_of(last, "operation") != operation)
      return fail(Errc::conflict,
                  "a newer backup request has replaced your request. Run `mainstay backup status` "
                  "to follow the newer backup");
    run.world.pause(interval);
  }
  return fail(Errc::deadline_exceeded,
              "the backup did not finish within the time set by --wait-max, but it may still "
              "complete. Run `mainstay backup status` to check");
}

Result<int> run_backup(Run& run, RunOptions options) {
  TRY_ASSIGN(const Millis wait_max, config::parse_duration(options.wait_max));
  if (options.service.empty()) {
    TRY_ASSIGN(options.service, only_service(run));
  }
  const std::string what = options.increment ? "increment" : "full";
  Write write{http::Method::post, "/v1/backups/" + http::percent_encode(options.service) + "/run"};
  json::Value body = json::Value::object({{"what", text(what)}});
  if (options.new_repository) body.set("new_repository", json::Value::boolean(true));
  write.body = json::to_text(body);
  if (run.plan) return print_action_preview(run, write.target, write.body);
  write.content_type = "application/json";
  write.operation = options.operation;
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(write)));
  TRY_ASSIGN(const json::Value answer, object_of(reply));
  if (options.wait)
    return wait_for_set(run, options.service, text_of(answer, "operation"), wait_max);
  return print(run, answer,
               "asked service " + options.service +
                   " for a backup. Run `mainstay backup status` to follow it");
}

// Posts to /v1/backups/<service>/<action>. The success message is `done`, followed by the service's
// name.
Result<int> act_on_backup_service(Run& run, RunOptions options, const std::string& action,
                                  const std::string& done) {
  if (options.service.empty()) {
    TRY_ASSIGN(options.service, only_service(run));
  }
  Write write{http::Method::post,
              "/v1/backups/" + http::percent_encode(options.service) + "/" + action};
  if (!options.set.empty()) {
    write.body = json::to_text(json::Value::object({{"set", text(options.set)}}));
    write.content_type = "application/json";
  }
  if (run.plan) return print_action_preview(run, write.target, write.body);
  write.operation = options.operation;
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(write)));
  TRY_ASSIGN(const json::Value answer, object_of(reply));
  return print(run, answer, done + options.service);
}

}  // namespace

void add_backup_service_commands(CLI::App& backup, Run& run) {
  on(run,
     backup.add_subcommand("status",
                           "Show the state of the backup services and drills. The output includes "
                           "the latest restorable time and any problem. The exit code is 1 if "
                           "the latest backup is damaged, restore points or the repository are "
                           "lost, or the last drill has failed."),
     [&run] { return show_backups(run); });
  const auto options = std::make_shared<RunOptions>();
  CLI::App* now = backup.add_subcommand("run", "Start a backup now.");
  now->add_option("service", options->service,
                  "Name of the backup service. You can omit it if there is only one.");
  CLI::Option* full =
      now->add_flag("--full", options->full, "Take a full backup. This is the default.");
  now->add_flag(
         "--differential,--increment", options->increment,
         "Take a differential backup, which contains the changes since the last full backup.")
      ->excludes(full);
  now->add_flag("--new-repository", options->new_repository,
                "Accept a repository that was emptied or replaced on purpose. Without this option, "
                "the service writes only to the repository that holds its earlier backups.");
  now->add_flag("--wait", options->wait, "Wait until the backup has finished or failed.");
  now->add_option("--wait-max", options->wait_max, "Maximum time to wait when you use --wait.")
      ->capture_default_str();
  add_operation(run, now, options->operation);
  on(run, now, [&run, options] { return run_backup(run, *options); });
  CLI::App* reread = backup.add_subcommand(
      "reread",
      "Make the backup service read its backups back now, and compare them with their checksums. "
      "The command needs no recovery key, and does not wait. `backup status` then shows any "
      "damage.");
  reread->add_option("service", options->service,
                     "Name of the backup service. You can omit it if there is only one.");
  reread->add_option("--backup", options->set,
                     "Name of a single backup to read. By default, the service reads all backups.");
  add_operation(run, reread, options->operation);
  on(run, reread, [&run, options] {
    return act_on_backup_service(run, *options, "verify", "requested a verification from service ");
  });
  CLI::App* acknowledge = backup.add_subcommand(
      "acknowledge",
      "Accept that restore points are lost. `mainstay doctor` and `backup status` then stop "
      "reporting the loss. The command does not change the repository.");
  acknowledge->add_option("service", options->service,
                          "Name of the backup service. You can omit it if there is only one.");
  add_operation(run, acknowledge, options->operation);
  on(run, acknowledge, [&run, options] {
    return act_on_backup_service(run, *options, "acknowledge",
                                 "acknowledged the lost restore points of service ");
  });
  CLI::App* forget = backup.add_subcommand(
      "forget",
      "Confirm that a backup or drill service was removed on purpose. `mainstay doctor` then stops "
      "warning that the service is gone. The command does not change the repository.");
  forget->add_option("service", options->service, "Name of the removed service.")->required();
  add_operation(run, forget, options->operation);
  on(run, forget,
     [&run, options] { return act_on_backup_service(run, *options, "forget", "forgot service "); });
}

}  // namespace mainstay::tool
