#include "runtime/integration/hub/remap/remap_run.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/commit.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// A node checks its definition files once a second, and loads a change that it has seen twice.
constexpr Millis remap_start_delay{4'000};
// The limits on the findings of each outcome that show values, and on those that are listed at all.
// Ledger corrections are always listed.
constexpr std::uint64_t remap_samples_max = 10;
constexpr std::uint64_t remap_listed_max = 10'000;
constexpr std::size_t sample_fields_max = 10;
constexpr std::size_t sample_value_bytes_max = 200;
constexpr std::size_t findings_part_bytes_max = 128 * limits::kib;

Value sample_value(const Value& value) {
  const std::string text = json::to_text(value);
  if (text.size() <= sample_value_bytes_max) return value;
  return Value::string(std::string{beginning_of(text, sample_value_bytes_max)} + "...");
}

// Appends the innermost values at which `before` and `after` differ.
void add_changed_fields(const Value& before, const Value& after, const std::string& pointer,
                        json::Array& fields) {
  if (before == after || fields.size() == sample_fields_max) return;
  if (before.is(Type::object) && after.is(Type::object)) {
    const Value none;
    for (const auto& [name, value] : after.members()) {
      const Value* old = before.find(name);
      add_changed_fields(old != nullptr ? *old : none, value, fmt::format("{}/{}", pointer, name),
                         fields);
    }
    for (const auto& [name, old] : before.members())
      if (after.find(name) == nullptr)
        add_changed_fields(old, none, fmt::format("{}/{}", pointer, name), fields);
  } else if (before.is(Type::array) && after.is(Type::array) &&
             before.items().size() == after.items().size()) {
    for (std::size_t i = 0; i < after.items().size(); ++i)
      add_changed_fields(before.items()[i], after.items()[i], fmt::format("{}/{}", pointer, i),
                         fields);
  } else {
    fields.push_back(Value::object({{"field", Value::string(pointer)},
                                    {"before", sample_value(before)},
                                    {"after", sample_value(after)}}));
  }
}

std::string findings_prefix(std::string_view adapter) {
  return fmt::format("%remap/{}/", adapter);
}

}  // namespace

RemapRun::RemapRun(CommandRow command) : command_{std::move(command)} {
  if (!command_.progress.is(Type::object)) command_.progress = Value::object();
}

bool RemapRun::is_dry() const {
  return json::flag_at(command_.arguments, "dry_run");
}

bool RemapRun::is_early(WallTime now) const {
  const WallTime asked = time_of(command_.at).value_or(WallTime{});
  return command_.state == "asked" && std::chrono::abs(now - asked) < remap_start_delay;
}

bool RemapRun::resume(const AdapterDefinition& definition) {
  if (std::exchange(command_.state, "running") == "asked")
    set("definition", definition.content_hash);
  if (text("definition") == definition.content_hash) return true;
  fail(
      "the adapter's definition changed during the remap. Check that every node has the corrected "
      "mapping, and run the remap again");
  return false;
}

std::uint64_t RemapRun::number(std::string_view name) const {
  return json::number_at(command_.progress, name);
}

void RemapRun::set(const char* name, std::string value) {
  command_.progress.set(name, Value::string(std::move(value)));
}

void RemapRun::set(const char* name, std::uint64_t value) {
  command_.progress.set(name, Value::number(value));
}

void RemapRun::enter(const char* phase) {
  set("phase", phase);
  for (const char* name : {"range", "position", "read", "total"}) command_.progress.erase(name);
}

Value& RemapRun::group(const char* name) {
  if (command_.progress.find(name) == nullptr) command_.progress.set(name, Value::object());
  return *command_.progress.find(name);
}

void RemapRun::count(const char* side, const std::string& name, std::uint64_t more) {
  Value& counts = group(side);
  counts.set(name, Value::number(json::number_at(counts, name) + more));
}

void RemapRun::add(const char* side, RemapFinding finding) {
  count(side, finding.outcome);
  const std::uint64_t rank = json::number_at(group(side), finding.outcome);
  if (rank > remap_listed_max && finding.entries.empty()) return;
  Value row = Value::object({{"direction", Value::string(side)},
                             {"outcome", Value::string(finding.outcome)},
                             {"collection", Value::string(finding.collection)},
                             {"key", Value::string(finding.key)}});
  set_if_any(row, "reason", std::string{beginning_of(finding.reason, limits::kib)});
  json::Array fields;
  if (rank <= remap_samples_max) add_changed_fields(finding.before, finding.after, "", fields);
  if (!fields.empty()) row.set("fields", Value::array(std::move(fields)));
  if (!finding.entries.empty()) row.set("entries", Value::array(std::move(finding.entries)));
  findings_.push_back(std::move(row));
}

void RemapRun::add_mapping(const Mapping& mapping) {
  json::Array labels = json::items_at(command_.progress, "mappings");
  const Value label = Value::string(mapping.label());
  if (std::ranges::count(labels, label) == 0) labels.push_back(label);
  command_.progress.set("mappings", Value::array(std::move(labels)));
}

void RemapRun::refuse(const std::string& type, const std::string& reason) {
  group("refused").set(type, Value::string(reason));
}

std::string RemapRun::refusals() const {
  std::vector<std::string> all;
  if (const Value* refused = command_.progress.find("refused"))
    for (const auto& [type, reason] : refused->members())
      all.push_back(fmt::format("cannot remap the type '{}', because {}", type, reason.text()));
  return fmt::format("{}", fmt::join(all, "; "));
}

void RemapRun::pass_to_exporter() {
  command_.command = remap_exports_command;
  enter("exports");
}

void RemapRun::fail(std::string reason) {
  command_.state = "failed";
  command_.detail = std::move(reason);
}

std::vector<record::Action> RemapRun::save() {
  std::vector<record::Action> actions;
  for (auto next = findings_.begin(); next != findings_.end();) {
    json::Array part;
    for (std::size_t bytes = 0; next != findings_.end() && bytes < findings_part_bytes_max;) {
      bytes += json::to_text(*next).size();
      part.push_back(std::move(*next++));
    }
    actions.push_back(put_action(hub::states,
                                 remap_findings_key(command_.adapter, command_.id, number("parts")),
                                 Value::object({{"findings", Value::array(std::move(part))}})));
    set("parts", number("parts") + 1);
  }
  findings_.clear();
  actions.push_back(put_action(hub::commands, command_key(command_), to_value(command_)));
  return actions;
}

std::string remap_findings_key(std::string_view adapter, std::string_view id, std::uint64_t part) {
  return fmt::format("{}{}/{}", findings_prefix(adapter), id, part);
}

std::vector<record::Action> expired_remap_findings(const record::StateReader& view,
                                                   const std::string& adapter) {
  std::vector<record::Action> actions;
  const std::string prefix = findings_prefix(adapter);
  view.scan_records(hub::states, prefix, "", [&](std::string_view key, const record::Record& row) {
    const std::string id{key.substr(prefix.size(), key.rfind('/') - prefix.size())};
    if (!row.tombstone && !find_value(view, hub::commands, adapter + "/" + id))
      actions.push_back(record::remove_action(hub::states, std::string{key}));
    return actions.size() < commit_actions_max;
  });
  return actions;
}

}  // namespace mainstay::integration
