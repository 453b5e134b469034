#include "runtime/upgrade/older_release.hpp"

#include <fmt/format.h>

#include "runtime/record/author.hpp"
#include "runtime/upgrade/releases.hpp"

namespace mainstay::upgrade {

std::vector<cluster::CodedText> older_release_warnings(const std::string& from,
                                                       const std::string& to,
                                                       record::ClusterVersion peer_version) {
  // The first release that leaves the declarations of the standard collections unchanged.
  const std::string first_to_keep_settings = "0.7.0";
  std::vector<cluster::CodedText> warnings;
  if (is_older(to, first_to_keep_settings) && !is_older(from, first_to_keep_settings))
    warnings.push_back(
        {"resets_collections",
         {{"release", json::Value::string(to)}},
         fmt::format(
             "release {} resets the standard collections, such as orders and stock_moves, whenever "
             "a node with an adapter starts. They lose your schemas, indexes, limits, history "
             "periods, conflict rules and minimum balances. Save the declarations with `mainstay "
             "collection list --json`, and declare them again after each start",
             to)});
  // version_known_by() returns the highest cluster version that a release supports.
  if (version_known_by(to) < record::authors_version &&
      version_known_by(from) >= record::authors_version)
    warnings.push_back({"forgets_authors",
                        {{"release", json::Value::string(to)}},
                        fmt::format("release {} stores no authors of changes, and deletes audit "
                                    "entries after 90 days. Once the cluster version is lowered, "
                                    "each replaced version of a record loses its author{}",
                                    to,
                                    version_known_by(to) == 1
                                        ? ". Most versions in the history lose theirs at once"
                                        : "")});
  if (const record::ClusterVersion known = version_known_by(to); peer_version > known)
    warnings.push_back(
        {"peer_version_newer",
         {{"release", json::Value::string(to)}, {"version", json::Value::number(known)}},
         fmt::format(
             "release {} receives no changes from the other region until that region has cluster "
             "version {}. Lower its version with POST /v1/cluster/version, or downgrade it too",
             to, known)});
  return warnings;
}

}  // namespace mainstay::upgrade
