#include "runtime/tool/deploy/deploy_unsent.hpp"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

namespace mainstay::tool {

namespace {

Result<std::string> read_unsent_writes(const SiteClient& region, const RegionStatus& pair) {
  std::vector<std::string> notices;
  auto lines =
      region.command({"region", "unsent", "--after", std::to_string(pair.merged)}, &notices);
  for (const std::string& notice : notices) print_notice(region.run(), notice);
  return lines;
}

// Serves the region's latest backup at a temporary local address, and reads the unsent writes from
// there as from a running region.
Result<std::string> read_unsent_backup(const SiteRebuild& rebuild, const RegionStatus& pair) {
  const Run& run = rebuild.run;
  TRY_ASSIGN(const RestoreSource source,
             rebuild.furthest_source(rebuild.site.directory, pair.peer_cluster));
  TRY_ASSIGN(const SiteClient region, SiteClient::open(run, rebuild.site.directory));
  ContextFlags flags = region.run().flags;
  TRY_ASSIGN(const Context context, find_context(flags, {}));
  std::string lines;
  TRY(query_backup(run, source, context.token,
                   [&](const std::string& address, const std::string& last_write) -> Result<void> {
                     print_notice(run,
                                  "the backups of region " + pair.peer + " end at " + last_write);
                     flags.endpoints = {"http://" + address};
                     TRY_ASSIGN(lines, read_unsent_writes(SiteClient{run, flags}, pair));
                     return {};
                   }));
  return lines;
}

Result<std::string> find_unsent_writes(const SiteRebuild& rebuild, const RegionStatus& pair) {
  if (holds_cluster(rebuild.hosts, pair.peer_cluster) &&
      std::ranges::any_of(rebuild.hosts, &HostSurvey::is_running)) {
    TRY_ASSIGN(const SiteClient region, SiteClient::open(rebuild.run, rebuild.site.directory));
    auto lines = read_unsent_writes(region, pair);
    if (lines) return lines;
    print_notice(rebuild.run, "using the backups, because region " + pair.peer +
                                  " cannot be read: " + lines.error().message);
  }
  return read_unsent_backup(rebuild, pair);
}

// Writes `lines` to the first file unsent-N.ndjson that is missing or already has that content. No
// other export is overwritten, because a repeated run may see fewer writes than the first.
Result<sys::Path> keep_unsent_writes(const sys::Path& directory, const std::string& lines) {
  for (int count = 1;; ++count) {
    sys::Path file = directory / fmt::format("unsent-{}.ndjson", count);
    if (std::filesystem::exists(file) && sys::read_file(file, lines.size()).value_or("") != lines)
      continue;
    TRY(write_private_file(file, lines));
    return file;
  }
}

}  // namespace

Result<void> save_unsent_writes(const SiteRebuild& rebuild, const SiteClient& peer,
                                const RegionStatus& pair) {
  const auto lines = find_unsent_writes(rebuild, pair);
  if (!lines) {
    const std::string problem =
        fmt::format("cannot read the writes of region {} after revision {}: {}", pair.peer,
                    pair.merged, lines.error().message);
    if (!rebuild.options.source.accept_loss)
      return fail(Errc::precondition_failed, problem + ". To join without them, add --accept-loss");
    print_notice(rebuild.run, problem);
    return {};
  }
  if (lines->empty()) return {};
  TRY_ASSIGN(const sys::Path file, keep_unsent_writes(rebuild.site.directory, *lines));
  print_notice(rebuild.run,
               "review " + file.string() + ", and repeat the writes that you still need");
  std::istringstream rows{*lines};
  for (std::string line; std::getline(rows, line);) {
    const json::Value row = json::parse(line).value_or(json::Value::object());
    if (text_of(row, "collection") != "_tokens" || !flag_at(row, "deleted")) continue;
    TRY(peer.revoke_token(text_of(row, "key")));
    print_notice(rebuild.run, "revoked token " + text_of(row, "key") + " in region " + pair.name);
  }
  return {};
}

}  // namespace mainstay::tool
