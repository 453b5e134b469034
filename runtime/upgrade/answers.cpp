#include "runtime/upgrade/answers.hpp"

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/percent.hpp"

namespace mainstay::upgrade {

namespace {

// Of all that has this place in an answer, in its order.
void add_part(Answers& answers, const std::string& part, std::string_view text) {
  std::string& sum = answers[part];
  sum = fmt::format("{:08x}", crc32c(text, crc32c(sum)));
}

// A record's value is one part: the names of its members are the users', too. Whether a page has a
// next one depends on what else there is by then.
void add_parts(Answers& answers, const std::string& part, const json::Value& value) {
  if (value.is(json::Type::array)) {
    for (const json::Value& item : value.items()) add_parts(answers, part, item);
  } else if (value.is(json::Type::object) && !part.ends_with("/value")) {
    for (const auto& [name, member] : value.members())
      if (name != "next") add_parts(answers, fmt::format("{}/{}", part, name), member);
  } else {
    add_part(answers, part, json::to_text(value));
  }
}

std::vector<ShadowRead> reads_around(const record::StateReader& view,
                                     const record::Commit& commit) {
  const record::Change& change = commit.changes.front();
  const std::string records = "/v1/collections/" + change.collection + "/records";
  const std::string key = percent_encode(change.key);
  std::vector<ShadowRead> reads{
      {"record", fmt::format("{}/{}?level=local", records, key), true},
      {"revision", fmt::format("{}/{}?level=local&revision={}", records, key, commit.revision),
       true},
      {"history", fmt::format("{}/{}/history?level=local&limit=1&before={}", records, key,
                              commit.revision + 1)},
      {"changes", fmt::format("/v1/changes?level=local&limit=1&collection={}&after={}",
                              change.collection, commit.revision - 1)},
      {"operation", "/v1/operations/" + percent_encode(commit.operation)}};
  // Without the record it would show others, which come and go.
  if (const auto newest = view.find_record(change.collection, change.key);
      newest && !newest->tombstone)
    reads.push_back({"list", fmt::format("{}?level=local&limit=1&prefix={}", records, key)});
  return reads;
}

}  // namespace

std::vector<ShadowRead> shadow_reads(const record::StateReader& view, record::Revision revision) {
  std::vector<ShadowRead> reads;
  view.scan_commits(revision - 1, [&](const record::Commit& commit) {
    if (commit.revision == revision) reads = reads_around(view, commit);
    return false;
  });
  return reads;
}

void add_answer(Answers& answers, const ShadowRead& read, std::string_view etag,
                std::string_view body) {
  if (!etag.empty()) add_part(answers, read.name + " ETag", etag);
  if (read.is_value) return add_part(answers, read.name + " /value", body);
  // A value within it may be nested too deeply; the other reads show that one.
  if (const auto value = json::parse(body)) add_parts(answers, read.name + " ", *value);
}

json::Value to_value(const Answers& answers) {
  json::Value value = json::Value::object();
  for (const auto& [part, sum] : answers) value.set(part, json::Value::string(sum));
  return value;
}

Answers answers_of(const json::Value& value) {
  Answers answers;
  if (value.is(json::Type::object))
    for (const auto& [part, sum] : value.members()) answers[part] = json::text_of(value, part);
  return answers;
}

std::string first_difference(const Answers& earlier, const Answers& later) {
  for (const auto& [part, sum] : earlier)
    if (const auto found = later.find(part); found == later.end() || found->second != sum)
      return part;
  return "";
}

}  // namespace mainstay::upgrade
