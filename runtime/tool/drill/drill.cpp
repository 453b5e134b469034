// Implements the shared parts of `mainstay drill`, whose commands practise the recovery from losing
// a record, a zone, a region or a whole site.
#include "runtime/tool/drill/drill.hpp"

#include <array>

#include <fmt/format.h>
#include <unistd.h>

#include "runtime/base/time_text.hpp"
#include "runtime/net/tls/signature.hpp"
#include "runtime/operations/backup/evidence.hpp"
#include "runtime/tool/configuration.hpp"

namespace mainstay::tool {

namespace {

constexpr int failed = 1;

// Returns a function that signs a report with the node's TLS key, or an empty function if no
// configuration file is given.
Result<backup::Sign> signature_of(const Run& run, const std::string& configuration) {
  if (configuration.empty()) return backup::Sign{};
  TRY_ASSIGN(const config::Config config, read_configuration(configuration, run.world.environment));
  if (config.tls_certificate.empty())
    return fail(
        Errc::invalid_argument,
        configuration +
            ": cannot sign the drill report, because this file does not set 'tls.certificate'");
  return backup::Sign{[config](std::string_view text) {
    return tls::sign_text(config.tls_certificate, config.tls_key, text);
  }};
}

std::string host_name() {
  std::array<char, 256> name{};
  ::gethostname(name.data(), name.size() - 1);
  return name.data();
}

// Saves the report in the repository. This needs no recovery key, so it also works for a drill that
// failed for lack of a matching key.
Result<void> keep_evidence(const Run& run, const DrillOptions& options, WallTime began,
                           json::Value evidence) {
  evidence.set("host", text(host_name()));
  evidence.set("release", text(run.version));
  TRY_ASSIGN(const backup::Sign sign, signature_of(run, options.configuration));
  TRY_ASSIGN(const auto storage, backup::open_storage(options.source.selection.repository));
  TRY_ASSIGN(const auto sets, sets_of(*storage, options.source));
  TRY_ASSIGN(const std::string name,
             backup::keep_evidence(*storage, sets.front().cluster, began, evidence, sign));
  print_notice(run, "saved the drill report in the repository: " + name);
  return {};
}

}  // namespace

void add_drill_options(CLI::App* command, DrillOptions& options) {
  add_repository(command, "--from", options.source.selection);
  add_identity(command, options.source.selection);
  add_cluster(command, options.source);
  add_max_age(command, options.source.max_age);
  command->add_option("--scratch", options.scratch,
                      "Directory in which to store the restored data temporarily. Default: the "
                      "system's temporary directory.");
  CLI::Option* evidence = command->add_flag("--evidence", options.evidence,
                                            "Save a report of the drill in the backup repository.");
  command
      ->add_option("--config", options.configuration,
                   "Configuration file of a node. The drill report is signed with that node's TLS "
                   "certificate. Requires --evidence.")
      ->needs(evidence);
}

void add_evidence_options(CLI::App* command, DrillOptions& options) {
  add_repository(command, "--evidence", options.source.selection);
  command->get_option("--evidence")
      ->required(false)
      ->description(
          "Save a report of the drill in the cluster's backup repository. Give its location as a "
          "directory, `sftp://USER@HOST/DIR` or `s3://BUCKET/PREFIX`.");
  command
      ->add_option("--config", options.configuration,
                   "Configuration file of a node. The drill report is signed with that node's TLS "
                   "certificate. Requires --evidence.")
      ->needs("--evidence");
}

Result<void> prepare_evidence(Run& run, DrillOptions& options) {
  options.evidence = !options.source.selection.repository.url.empty();
  if (!options.evidence) return {};
  TRY_ASSIGN(const backup::Sign sign, signature_of(run, options.configuration));
  if (sign) TRY(sign("test"));
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  options.source.selection.cluster = to_string(view.cluster);
  TRY_ASSIGN(const auto storage, backup::open_storage(options.source.selection.repository));
  TRY(find_sets(*storage, options.source.selection));
  return {};
}

Result<void> declare_probes(Run& run) {
  const auto known = run.get(collection_target(probes));
  if (known) return {};
  if (known.error().code != Errc::not_found) return Failure{known.error()};
  TRY(send_write(run, {http::Method::put, collection_target(probes), "{}", "application/json"}));
  return {};
}

json::Value seconds_value(std::chrono::duration<double> time) {
  return json::Value::number(fmt::format("{:.1f}", time.count()));
}

Result<int> end_drill(const Run& run, const DrillOptions& options, const std::string& name,
                      WallTime began, const Drilled& drilled, const std::string& text) {
  const bool passed = drilled.problem.empty();
  json::Value all = json::Value::object({{"at", tool::text(mainstay::time_text(began))}});
  all.set(name, drilled.figures);
  all.set("passed", json::Value::boolean(passed));
  if (!passed) all.set("problem", tool::text(drilled.problem));
  print(run, all, passed ? text : "the drill has failed: " + drilled.problem);
  if (options.evidence) TRY(keep_evidence(run, options, began, std::move(all)));
  return passed ? 0 : failed;
}

Result<int> end_drill(const Run& run, const DrillOptions& options, const std::string& name,
                      WallTime began, const Error& why) {
  if (why.code == Errc::invalid_argument || why.code == Errc::storage_full) return Failure{why};
  return end_drill(run, options, name, began, {.problem = why.message}, "");
}

void add_drill_commands(CLI::App& app, Run& run) {
  CLI::App* drill =
      add_group(app, "drill", "Test recovery and failover without changing production data.");
  add_record_drill(*drill, run);
  add_moment_drill(*drill, run);
  add_site_drill(*drill, run);
  add_zone_drill(*drill, run);
  add_region_drill(*drill, run);
}

}  // namespace mainstay::tool
