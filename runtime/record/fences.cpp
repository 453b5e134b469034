#include "runtime/record/fences.hpp"

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/record/aging.hpp"
#include "runtime/record/draft.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/state_hash.hpp"
#include "runtime/record/stored_outcome.hpp"

namespace mainstay::record {

namespace {

// The key of a mark is "void/N/OPERATION/PATTERN", where N is the length of OPERATION. The prefix
// sorts after the keys of all real conflicts in _conflicts, so scans of the conflicts stop before
// the marks.
constexpr std::string_view fence_mark_start = "void/";
constexpr std::size_t fence_pattern_bytes_max = 128;
// A fence's deduplication row has this value in Outcome::position if the fence is limited to some
// collections. Earlier cluster versions ignore the value, and stop every write with that
// idempotency key.
constexpr std::uint32_t limited_fence_position = 1;

std::string fence_mark_prefix(std::string_view operation) {
  return std::string{fence_mark_start} + std::to_string(operation.size()) + "/" +
         std::string{operation} + "/";
}

// Returns OPERATION from a key of the form `start` + "N/OPERATION/REST", where N is the length of
// OPERATION. Returns an empty view for any other key.
std::string_view operation_in_key(std::string_view key, std::string_view start) {
  const std::size_t slash = key.find('/', start.size());
  if (!key.starts_with(start) || slash == std::string_view::npos) return {};
  std::size_t size = 0;
  std::from_chars(key.data() + start.size(), key.data() + slash, size);
  return size <= limits::operation_id_bytes_max ? key.substr(slash + 1, size) : std::string_view{};
}

}  // namespace

bool fits_any(const std::vector<std::string>& patterns, std::string_view name) {
  return std::ranges::any_of(patterns, [name](std::string_view pattern) {
    return pattern.ends_with('*') ? name.starts_with(pattern.substr(0, pattern.size() - 1))
                                  : name == pattern;
  });
}

Command fence_command(std::string operation, const FenceScope& scope) {
  Command command;
  command.kind = CommandKind::fence;
  command.operation = std::move(operation);
  for (const std::string& pattern : scope)
    command.checks.push_back({system_collection::conflicts, pattern, {}});
  return command;
}

bool is_fence_pattern(const RecordCheck& check) {
  return check.collection == system_collection::conflicts && check.condition == Condition{} &&
         !check.key.empty() && check.key.size() <= fence_pattern_bytes_max &&
         check.key.find('\0') == std::string::npos;
}

bool is_fence_mark(std::string_view collection, std::string_view key) {
  return collection == system_collection::conflicts &&
         !operation_in_key(key, fence_mark_start).empty();
}

bool is_limited_fence(const Operation& row) {
  return row.outcome.refused == Errc::operation_fenced &&
         row.outcome.position == limited_fence_position;
}

std::optional<Operation> find_outcome(const StateReader& view, std::string_view operation) {
  auto row = view.find_operation(operation);
  if (row && is_limited_fence(*row)) row.reset();
  return row;
}

FenceScope fenced_scope(const StateReader& view, std::string_view operation) {
  const auto row = view.find_operation(operation);
  if (!row) return {};
  if (row->outcome.refused == Errc::operation_fenced && !is_limited_fence(*row)) return {"*"};
  FenceScope scope;
  const std::string prefix = fence_mark_prefix(operation);
  view.scan_records(system_collection::conflicts, prefix, "",
                    [&](std::string_view key, const Record&) {
                      scope.emplace_back(key.substr(prefix.size()));
                      return true;
                    });
  return scope;
}

// Returns whether the scope matches all written collections. Mainstay's internal collections are
// exempt, because a request such as a purge of records writes to them too. At least one written
// collection must match, however.
bool covers_collections(const FenceScope& scope, const std::vector<std::string_view>& written) {
  bool covers_one = false;
  for (const std::string_view collection : written) {
    const bool fits = fits_any(scope, collection);
    if (!fits && !is_internal(collection)) return false;
    covers_one = covers_one || fits;
  }
  return covers_one;
}

std::optional<std::string> fenced_call(const StateReader& view, std::string_view collection,
                                       std::string_view key, std::string_view value) {
  constexpr std::string_view mail = "hub-mail-";
  if (!collection.starts_with(mail) || value.empty()) return std::nullopt;
  // A client's call has the key "c/N/OPERATION/…" in the collection "hub-mail-KIND".
  const std::string_view operation = operation_in_key(key, "c/");
  const FenceScope scope = operation.empty() ? FenceScope{} : fenced_scope(view, operation);
  if (scope.empty()) return std::nullopt;
  // If the row already exists, the call was accepted before the fence and is still processed. The
  // exception is a call whose handler has crashed. It had no effect, so it can be fenced.
  const auto stored = find_value(view, collection, key);
  if (stored && stored->find("crashed_code") == nullptr) return std::nullopt;
  const std::string kind{collection.substr(mail.size())};
  const std::string method = json::text_of(json::parse(value).value_or(json::Value{}), "method");
  if (!fits_any(scope, kind) && !fits_any(scope, kind + "/" + method)) return std::nullopt;
  return std::string{operation};
}

Outcome fence_outcome(const Command& fence, ClusterVersion version) {
  Outcome outcome;
  outcome.refused = Errc::operation_fenced;
  outcome.detail = "the operation was fenced before it ran";
  if (version >= fence_marks_version && std::ranges::any_of(fence.checks, is_fence_pattern))
    outcome.position = limited_fence_position;
  return outcome;
}

void commit_fence_marks(Draft& draft, const Command& fence) {
  ApplyContext& context = draft.context();
  if (context.options.version < fence_marks_version) return;
  std::set<std::string> patterns;
  for (const RecordCheck& check : fence.checks)
    if (is_fence_pattern(check) && patterns.size() < limits::transaction_actions_max)
      patterns.insert(check.key);
  // A fence without patterns stops every write with its idempotency key. It needs a mark (a
  // replicated tombstone) only to reach the other region, and that mark has the pattern "*".
  if (patterns.empty() && !context.is_paired()) return;
  if (patterns.empty()) patterns.emplace("*");
  std::vector<Action> marks;
  marks.reserve(patterns.size());
  for (const std::string& pattern : patterns)
    marks.push_back(
        remove_action(system_collection::conflicts, fence_mark_prefix(fence.operation) + pattern));
  context.author = {};
  draft.commit_system_rows(marks, "fence-" + std::to_string(context.counters.revision + 1));
}

void merge_fence_mark(ApplyContext& context, std::string_view collection, std::string_view key) {
  if (context.options.version < fence_marks_version || !is_fence_mark(collection, key)) return;
  const Command fence = fence_command(std::string{operation_in_key(key, fence_mark_start)});
  if (const auto known = context.state.find_operation(fence.operation)) {
    // The key already has a deduplication row in this region. A limited fence and the rejection
    // `wrong_region` (retry in the other region) are replaced below. Any other outcome is kept. If
    // that outcome is a success, the fence came too late, and the other region records a conflict
    // when it receives the write.
    if (!is_limited_fence(*known) && answered_form(known->outcome).refused != Errc::wrong_region)
      return;
    context.subtract_hash(hash_of(fence.operation, *known));
    context.counters.operations -= 1;
  }
  Outcome outcome = fence_outcome(fence, context.options.version);
  if (key != fence_mark_prefix(fence.operation) + "*") outcome.position = limited_fence_position;
  remember_operation(context, fence, outcome);
}

}  // namespace mainstay::record
