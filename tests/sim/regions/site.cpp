#include "tests/sim/regions/site.hpp"

#include "runtime/record/author.hpp"
#include "runtime/record/regions/region_rules.hpp"
#include "runtime/record/restored.hpp"
#include "tests/harness/violation.hpp"

namespace mainstay::sim::regions {

using harness::require;

namespace {

constexpr Millis first_wall_time = std::chrono::hours{24 * 20'000};
constexpr NodeId only_node{1};

std::string summary_of(const record::Command& command) {
  if (command.actions.empty()) return "no action";
  return command.actions.front().collection + "/" + command.actions.front().key;
}

bool is_take_over(const record::Command& command) {
  return command.kind == record::CommandKind::region &&
         command.actions.front().key == record::region_verb::take_over;
}

}  // namespace

Site::Site(Stage& stage, std::string name, Millis clock_error, std::uint64_t window_ms)
    : stage_{stage},
      name_{std::move(name)},
      cluster_id_{fmt::format("{:016x}", stage.random.next())},
      clock_error_{clock_error} {
  options_.window_ms = window_ms;
  options_.version = record::newest_version();
  start();
}

void Site::load(const record::MemoryState& backup) {
  state_ = backup;
  record::Counters counters = state_.counters();
  counters.revision = record::last_restore(counters.revision) + record::restored_revisions;
  state_.set_counters(counters);
  start();
}

void Site::start() {
  down_since_.reset();
  declarations_ = {};
  clock_.emplace(only_node);
  ++term_;
  timed_at_ = 0;
}

std::uint64_t Site::now_millis() const {
  return static_cast<std::uint64_t>((first_wall_time + stage_.now + clock_error_).count());
}

MonotonicTime Site::monotonic() const {
  return MonotonicTime{std::chrono::hours{1} + stage_.now};
}

record::RegionFacts Site::facts() const {
  return {cluster_id_, options_.version, record::newest_version(), now_millis()};
}

replica::EntryTime Site::entry_time() {
  if (timed_at_ == now_millis()) return time_;
  timed_at_ = now_millis();
  replica::StoredTime stored = replica::stored_time_of(state_);
  clock_->update({only_node}, stored, wall(), monotonic());
  return time_ = clock_->entry_time(term_, monotonic());
}

record::Outcome Site::run(record::Command command) {
  ASSERT(is_up());
  const record::Counters before = state_.counters();
  if (command.operation.empty())
    command.operation = cluster_id_.substr(0, 6) + std::to_string(before.applied_index);
  if (command.author.empty())
    command.author = record::encode_author({record::AuthorKind::service, command.operation});
  if (const auto valid = record::validate(command); !valid)
    throw harness::Violation{"commands are valid", to_string(valid.error())};
  const replica::EntryTime time = entry_time();
  record::LogBatch entry{time.wall_millis, {}, time.proof};
  record::Batch& batch = entry.batches.emplace_back();
  batch.origin = only_node;
  batch.version = static_cast<std::uint16_t>(options_.version);
  batch.commands.push_back(std::move(command));
  auto outcomes =
      record::apply(state_, declarations_, before.applied_index + 1, term_, entry, options_);
  record::Outcome& outcome = outcomes.front().outcomes.front();
  stage_.count("entries");
  if (stage_.transcript != nullptr) transcribe(batch.commands.front(), outcome, before.revision);
  if (!outcome.refused && is_take_over(batch.commands.front())) {
    stage_.has_take_over = true;
    stage_.count("take-overs");
  }
  if (on_applied && state_.counters().revision != before.revision) on_applied();
  return std::move(outcome);
}

void Site::must_run(record::Command command) {
  const std::string summary = summary_of(command);
  const record::Outcome outcome = run(std::move(command));
  require(!outcome.refused, "set-up commands succeed", "{} rejected {}: {}", name_, summary,
          outcome.detail);
}

void Site::transcribe(const record::Command& command, const record::Outcome& outcome,
                      record::Revision before) const {
  stage_.note(name_, "{}{}{}", summary_of(command), outcome.refused ? " rejected: " : "",
              outcome.detail);
  const auto scanned = record::scan_changes(state_, before, 0, [&](const record::ChangeView& seen) {
    const record::Record& record = seen.record;
    stage_.note(name_, "    {} {}/{} @{}.{}r{} {}", record.revision, seen.change->collection,
                seen.change->key, record.stamp.millis, record.stamp.counter, record.origin_region,
                record.tombstone ? "deleted" : record.value.view());
    return true;
  });
  if (!scanned) stage_.note(name_, "    {}", to_string(scanned.error()));
}

Result<record::Outcome> Site::commit(record::Command command) {
  ASSERT_MSG(view_owner_.use_count() == 1, "a view is held while its worker commits");
  if (!is_up()) return fail(Errc::unavailable, "the site is down");
  const bool is_lost = stage_.is_stormy && stage_.chance(2);
  if (!is_lost) return run(std::move(command));
  if (stage_.chance(50)) run(std::move(command));
  stage_.note(name_, "the outcome of a commit is unknown");
  return fail(Errc::outcome_unknown, "the answer was lost");
}

Result<std::shared_ptr<const record::StateReader>> Site::view() {
  if (!is_up()) return fail(Errc::unavailable, "the site is down");
  return std::shared_ptr<const record::StateReader>{view_owner_, &state_};
}

Result<record::Revision> Site::wait(record::Revision, Millis) {
  return state_.counters().revision;
}

}  // namespace mainstay::sim::regions
