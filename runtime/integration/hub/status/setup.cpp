#include "runtime/integration/hub/status/setup.hpp"

#include <set>

#include "runtime/base/json_members.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

constexpr Millis setup_check_every{60'000};

std::vector<Notice> setup_notices(const char* kind, const std::vector<SetupCheck>& checks) {
  std::vector<Notice> notices;
  for (const SetupCheck& check : checks)
    if (!check.problem.empty()) notices.push_back({kind, check.subject, check.problem});
  return notices;
}

}  // namespace

void SetupWatch::watch_source(MonotonicTime now) {
  if (now < next_source_check_) return;
  const auto checks = adapter_.check_source();
  // An error from check_source() is not reported. If the external system is unreachable, the fetch
  // fails too.
  if (!checks || notices_.report(setup_notices(source_notice, *checks), source_notice))
    next_source_check_ = now + setup_check_every;
}

void SetupWatch::watch_destinations(MonotonicTime now) {
  if (now < next_destination_check_) return;
  next_destination_check_ = now + setup_check_every;
  const auto checks = adapter_.check_destinations();
  if (!checks) return;
  const std::vector<Notice> notices = setup_notices(destination_notice, *checks);
  // While a problem exists or could not be reported, the check is repeated without a pause.
  if (!notices_.report(notices, destination_notice) || !notices.empty())
    next_destination_check_ = now;
}

Result<Step> report_bare_collections(cluster::Port& port, const AdapterEpoch& epoch,
                                     const SourceDefinition& source) {
  constexpr const char* kind = "nonstandard_collection";
  std::set<std::string> written;
  for (const auto& [type, mapping] : source.types)
    for (std::string& name : mapping->collections()) written.insert(std::move(name));
  std::vector<Notice> notices;
  {
    TRY_ASSIGN(const auto view, port.view());
    for (const DeclaredCollection& standard : canonical_collections()) {
      if (!written.contains(standard.name)) continue;
      const auto declared =
          record::find_value(*view, record::system_collection::collections, standard.name);
      if (declared && json::find(*declared, "schema", json::Type::object) == nullptr)
        notices.push_back({kind, standard.name,
                           "the collection has no schema, so invalid documents are stored. Run "
                           "`mainstay collection declare " +
                               standard.name + " --standard`"});
    }
  }
  return report_notices(port, epoch, notices, kind);
}

}  // namespace mainstay::integration
