#include "runtime/daemon/formation_check.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "actors/backup/settings.hpp"
#include "runtime/base/log.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/predecessor.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::daemon {

namespace {

// config/deploy/host.sh writes this file next to the configuration.
constexpr const char* recorded_incarnation_file = "data-incarnation";
constexpr std::size_t recorded_incarnation_bytes_max = 64;
// The operator creates this file in the data directory.
constexpr const char* new_cluster_file = "new-cluster";
// A new cluster may start before its repository is available, so it waits only this long for one.
constexpr Millis repository_response_max{20'000};

std::string recorded_evidence_of(const sys::Path& configuration_file, Incarnation incarnation) {
  if (configuration_file.empty()) return "";
  const sys::Path file = configuration_file.parent_path() / recorded_incarnation_file;
  const std::string recorded =
      sys::read_text_file(file, recorded_incarnation_bytes_max).value_or("");
  if (recorded.empty() || recorded.starts_with(fmt::format("{:016x}", incarnation.value)))
    return "";
  return file.string() + " shows that it has had data before";
}

// Runs on its own thread, because a call to a dead network share may never return.
void search_repository(const services::BackupSettings& settings, const std::string& member,
                       std::promise<void> responded, std::promise<std::string> evidence) {
  const auto found = [&]() -> Result<std::optional<ClusterId>> {
    TRY_ASSIGN(const auto storage, backup::open_storage(settings.storage));
    TRY(storage->list(""));
    responded.set_value();
    return backup::find_predecessor(*storage, member, backup::recipient_names(settings.recipients));
  }();
  if (!found)
    log_warn("steward", "cannot look for an earlier cluster of this node in the backups: {}",
             to_string(found.error()));
  evidence.set_value(found && *found
                         ? fmt::format("the backups in {} show that it belongs to cluster {}",
                                       settings.storage.url, to_string(**found))
                         : "");
}

template <class Future>
bool has_arrived(const Future& future) {
  return future.wait_for(Millis{}) == std::future_status::ready;
}

}  // namespace

FormationCheck::FormationCheck(const config::Config& config, const sys::Path& configuration_file,
                               Incarnation incarnation, service_host::DefinitionsPtr services)
    : config_{config},
      services_{std::move(services)},
      recorded_evidence_{recorded_evidence_of(configuration_file, incarnation)} {}

Result<void> FormationCheck::check() {
  const sys::Path declaration = sys::Path{config_.data_directory} / new_cluster_file;
  // The file is consumed, so that it does not also cover a later loss of the volume.
  if (std::error_code error; std::filesystem::remove(declaration, error)) is_declared_new_ = true;
  if (is_declared_new_) return {};
  std::string evidence = recorded_evidence_;
  if (evidence.empty()) {
    TRY_ASSIGN(evidence, search_repositories());
  }
  if (evidence.empty()) return {};
  return fail(Errc::conflict,
              fmt::format("no cluster is formed, because this node has no data although {}. If the "
                          "data volumes are missing, stop all nodes and mount them. If the data is "
                          "lost, restore it (docs/disaster-recovery.md). To start with an empty "
                          "cluster, create the file {} on the node with the lowest ID",
                          evidence, declaration.string()));
}

Result<std::string> FormationCheck::search_repositories() {
  if (began_ == MonotonicTime{}) {
    began_ = sys::monotonic_now();
    start_searches();
  }
  const bool is_late = sys::monotonic_now() - began_ >= repository_response_max;
  bool is_searching = false;
  for (const Search& search : searches_) {
    if (!has_arrived(search.evidence))
      is_searching = is_searching || !is_late || has_arrived(search.responded);
    else if (!search.evidence.get().empty())
      return search.evidence.get();
  }
  if (is_searching) return fail(Errc::busy, "the backup repositories are being searched");
  return std::string{};
}

void FormationCheck::start_searches() {
  const std::string member =
      backup::member_fingerprint(NodeId{config_.node_id}, config_.peer_address(),
                                 config_.cluster_peers.size(), config_.data_directory);
  for (const auto& service : services_->usable) {
    if (service->kind != cluster::backups::kind || !service->library.empty()) continue;
    auto settings = services::BackupSettings::parse(service->settings);
    if (!settings) continue;
    std::promise<void> responded;
    std::promise<std::string> evidence;
    searches_.push_back({responded.get_future(), evidence.get_future()});
    std::thread{search_repository, *std::move(settings), member, std::move(responded),
                std::move(evidence)}
        .detach();
  }
}

}  // namespace mainstay::daemon
