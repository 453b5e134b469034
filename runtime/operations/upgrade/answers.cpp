#include "runtime/operations/upgrade/answers.hpp"

#include <optional>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::upgrade {

namespace {

std::optional<record::Commit> commit_at(const record::StateReader& view,
                                        record::Revision revision) {
  std::optional<record::Commit> found;
  view.scan_commits(revision - 1, [&](const record::Commit& commit) {
    if (commit.revision == revision) found = commit;
    return false;
  });
  return found;
}

// Appends each leaf of a JSON response to the text for its path. Array elements share one path, so
// {"a":[{"b":1},{"b":2}]} gives the path "/a/b" two lines, 1 and 2. A record's value counts as a
// single part, because its field names are user data and must not appear in paths. The paging
// cursor `next` is skipped, because it depends on other records that exist at the time.
void gather_parts(Parts& texts, const std::string& path, const json::Value& value) {
  if (value.is(json::Type::array)) {
    for (const json::Value& item : value.items()) gather_parts(texts, path, item);
  } else if (value.is(json::Type::object) && !path.ends_with("/value")) {
    for (const auto& [name, member] : value.members())
      if (name != "next") gather_parts(texts, fmt::format("{}/{}", path, name), member);
  } else {
    texts[path].append(json::to_text(value)).append("\n");
  }
}

const Parts& parts_in(const Answers& answers, const std::string& read) {
  static const Parts none;
  const auto found = answers.find(read);
  return found == answers.end() ? none : found->second;
}

}  // namespace

// Uses the random number `chance` to pick one of the retained commits, whose revisions are above
// `floor`. A restore from a backup skips many revision numbers, so the picked revision may have no
// commit. The function then picks again from the newer half of the range. `newest` is the number of
// revisions in the current range.
record::Revision draw_commit(const record::StateReader& view, std::uint64_t chance) {
  const record::Counters counters = view.counters();
  for (std::uint64_t newest = counters.revision - counters.floor; newest > 0; newest /= 2)
    if (const record::Revision drawn = counters.revision - chance % newest; commit_at(view, drawn))
      return drawn;
  return 0;
}

std::vector<ShadowRead> shadow_reads(const record::StateReader& view, record::Revision revision) {
  const auto commit = commit_at(view, revision);
  if (!commit) return {};
  const record::Change& change = commit->changes.front();
  // Release 0.5 does not know these collections, so its responses could not be compared.
  namespace system = record::system_collection;
  for (const char* added : {system::time, system::regions, system::homes, system::conflicts})
    if (change.collection == added) return {};
  const std::string records = "/v1/collections/" + change.collection + "/records";
  const std::string key = percent_encode(change.key);
  const std::string salt = fmt::format("{} {} {}", commit->operation, key, commit->stamp.millis);
  std::vector<ShadowRead> reads{
      {"record", fmt::format("{}/{}?level=local", records, key), salt, true},
      {"revision", fmt::format("{}/{}?level=local&revision={}", records, key, revision), salt,
       true},
      {"history",
       fmt::format("{}/{}/history?level=local&limit=1&before={}", records, key, revision + 1),
       salt},
      {"changes",
       fmt::format("/v1/changes?level=local&limit=1&collection={}&after={}", change.collection,
                   revision - 1),
       salt},
      {"operation", "/v1/operations/" + percent_encode(commit->operation), salt}};
  // The "list" read is added only if the record exists. For a deleted record, the list would show
  // other records, which may come and go between the reads.
  if (const auto newest = view.find_record(change.collection, change.key);
      newest && !newest->tombstone)
    reads.push_back({"list", fmt::format("{}?level=local&limit=1&prefix={}", records, key), salt});
  return reads;
}

Parts parts_of(const ShadowRead& read, std::string_view etag, std::string_view body) {
  Parts parts;
  if (!etag.empty()) parts["ETag"] = etag;
  if (read.is_value) parts["/value"] = body;
  // Parsing fails if a record's value is nested too deeply.
  else if (const auto value = json::parse(body))
    gather_parts(parts, "", *value);
  // Replace each text with the first 64 bits of its salted hash.
  for (auto& [path, text] : parts)
    text = fmt::format("{:016x}", xxh3_128(text.insert(0, read.salt))[0]);
  return parts;
}

std::string first_difference(const Answers& before, const Answers& other, const Answers& after) {
  for (const auto& [read, parts] : before) {
    if (parts_in(after, read) != parts) continue;
    const Parts& others = parts_in(other, read);
    for (const auto& [path, sum] : parts)
      if (const auto found = others.find(path); found == others.end() || found->second != sum)
        return fmt::format("{} {}", read, path);
  }
  return "";
}

}  // namespace mainstay::upgrade
