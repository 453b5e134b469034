#include "runtime/integration/hub/inbound/source.hpp"

#include <algorithm>

#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/hub/adapter_warnings.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/doubt.hpp"
#include "runtime/integration/hub/inbound/lost_changes.hpp"
#include "runtime/integration/hub/inbound/position.hpp"
#include "runtime/integration/hub/inbound/running_totals.hpp"
#include "runtime/integration/hub/kind_facts.hpp"
#include "runtime/integration/hub/letters/letter_replay.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

namespace {

using json::Type;
using json::Value;
using record::Action;

// How often a worker looks for what people asked for.
constexpr Millis look_every{500};
// Then the worker sees whether somebody wants it to end.
constexpr Millis wait_at_a_time{50};
constexpr Millis trim_every{5'000};
constexpr std::size_t trim_rows = 64;
constexpr std::size_t trim_looked_at = 2'000;
constexpr Millis failure_pause_min{200};
constexpr Millis failure_pause_max{10'000};

}  // namespace

Source::Source(const AdapterDefinition& definition, Tenure tenure, Adapter& adapter,
               cluster::Port& port, Random& random)
    : definition_{definition},
      tenure_{std::move(tenure)},
      adapter_{adapter},
      port_{port},
      files_{exchange_files_of(adapter)},
      intake_{definition_, tenure_, adapter_, port_},
      trims_{{{hub::inbox, tenure_.adapter + "/", ""},
              {hub::states, tenure_.adapter + "/", ""},
              {hub::removals, "", ""}}},
      backoff_{failure_pause_min, failure_pause_max, random} {
  if (auto* reader = dynamic_cast<ReadsMappings*>(&adapter_);
      reader != nullptr && definition_.source)
    reader->take_mappings(definition_.source->types);
}

Result<void> Source::load() {
  TRY_ASSIGN(const auto view, port_.view());
  const SavedPosition saved = saved_position(*view, tenure_.adapter);
  if (!MUTANT(takeover_from_the_beginning)) position_ = saved.position;
  path_ = path_of(*view, definition_, source_path, port_.wall());
  intake_.follow(*view);
  // An earlier life may have ended between the commit and the acknowledgement.
  acknowledged_ = position_.empty() || (saved.set_by && !MUTANT(set_position_acknowledged));
  memory_ = memory_of(*view, tenure_.adapter);
  // Files are archived when they are read, so no position brings them back.
  memory_.is_reset = memory_.is_reset || (saved.set_by && files_ == nullptr);
  loaded_ = true;
  return {};
}

Result<Step> Source::remember(const Memory& memory) {
  memory_ = memory;
  std::vector<Action> actions;
  {
    TRY_ASSIGN(const auto view, port_.view());
    actions = save_memory(*view, tenure_.adapter, memory);
  }
  if (actions.empty()) return Step::worked;
  return commit_actions(port_, tenure_, std::move(actions));
}

// The archive shows what an earlier release has read and forgotten. After a restore or a take-over,
// however, its newest files may have to be read again.
Result<Step> Source::learn_archive() {
  std::optional<Millis> age;
  {
    TRY_ASSIGN(const auto view, port_.view());
    if (is_recovering(*view, tenure_.adapter))
      age = age_of_read_files(*view, definition_, port_.wall());
  }
  const auto names = files_->archived(age);
  if (!names) {
    counterpart_failed(names.error());
    return Step::idle;
  }
  ActionGroups rows;
  for (const std::string& name : *names) rows.push_back({put_read_file(tenure_.adapter, name)});
  TRY_ASSIGN(const Step step, commit_groups(port_, tenure_, std::move(rows)));
  if (step == Step::ended) return step;
  return remember({.has_gaps = age.has_value(), .knows_archive = true});
}

// `command` is the backfill that has read the messages, or null.
Result<std::vector<Incoming>> Source::incoming_of(std::vector<RawMessage> messages,
                                                  const CommandRow* command) {
  if (messages.empty()) return std::vector<Incoming>{};
  TRY_ASSIGN(const auto view, port_.view());
  Incoming common;
  common.may_be_forgotten = memory_.has_gaps;
  if (command != nullptr) {
    common.asked_for = true;
    common.asked_at = time_of(command->at).value_or(WallTime{});
    common.repairs = command->arguments.find("again") != nullptr;
    common.recovers = is_recovery(*command) && !only_polls(definition_);
  } else {
    common.follows_reset = memory_.is_reset;
    common.is_new = files_ != nullptr &&
                    (doubt_of(*view, tenure_.adapter) || is_recovering(*view, tenure_.adapter));
  }
  std::vector<Incoming> incoming(messages.size(), common);
  for (std::size_t i = 0; i < messages.size(); ++i) {
    RawMessage& message = incoming[i].message = std::move(messages[i]);
    // The subject stands in rows and in indexes: a long one needs no more than to be told apart.
    if (message.subject.size() > limits::record_key_bytes_max)
      message.subject = key_part(message.subject);
    // The messages of quarantined files follow those of the adapter's page.
    if (files_ != nullptr && memory_.knows_archive && i < files_->files_of_page().size())
      incoming[i].is_of_read_file =
          is_read_file(*view, tenure_.adapter, files_->files_of_page().at(i));
  }
  return incoming;
}

void Source::counterpart_failed(const Error& error) {
  if (trouble_.empty())
    log_warn("adapter", "{}: cannot read from the external system: {}", tenure_.adapter,
             to_string(error));
  trouble_ = to_string(error);
  pause_ = backoff_.next();
  next_fetch_ = port_.monotonic() + pause_;
  rested_ = port_.monotonic() + failure_pause_min;
}

Result<Step> Source::step() {
  if (!loaded_) TRY(load());
  if (port_.monotonic() >= next_look_) {
    TRY_ASSIGN(const Step looked, look_for_requests());
    if (looked != Step::idle) return looked;
    next_look_ = port_.monotonic() + look_every;
  }
  if (trouble_.empty() != path_.trouble.empty()) return tell_trouble();
  if (files_ != nullptr && memory_.has_gaps && !memory_.knows_archive) return learn_archive();
  if (port_.monotonic() >= next_trim_) {
    TRY_ASSIGN(const Step trimmed, trim());
    if (trimmed != Step::idle) return trimmed;
    next_trim_ = port_.monotonic() + trim_every;
  }
  // Turn by turn, so that neither the past nor the present waits for the other.
  backfill_next_ = backfill_ && !backfill_next_;
  if (backfill_next_) return backfill();
  if (port_.monotonic() >= next_fetch_) {
    TRY_ASSIGN(const Step fetched, fetch());
    if (fetched != Step::idle) return fetched;
  }
  return backfill_ ? Step::worked : wait_for_news();
}

// There is nothing to do before the next fetch, unless the counterpart itself says so: also while
// something else of it cannot be read. One that cannot be heard either is left alone until then.
Step Source::wait_for_news() {
  const auto until_next = [this] {
    return std::chrono::ceil<Millis>(next_fetch_ - port_.monotonic());
  };
  pause_ = std::clamp(until_next(), Millis{1}, look_every);
  const auto news = adapter_.wait_for_news(std::min(pause_, wait_at_a_time));
  const bool has_gone = !news && news.error().code == Errc::unavailable && trouble_.empty();
  if (!news && !has_gone) return Step::idle;
  pause_ = Millis{0};
  if (news && !*news) return Step::idle;
  next_fetch_ = std::max(port_.monotonic(), rested_);
  pause_ = until_next();
  return pause_ > Millis{0} ? Step::idle : Step::worked;
}

// At every node it shows whether the counterpart can be read; how it cannot may vary.
Result<Step> Source::tell_trouble() {
  path_.trouble = trouble_;
  return commit_actions(port_, tenure_, {put_path(path_)});
}

Result<void> Source::tell_truncated() {
  auto* keeper = dynamic_cast<KeepsTruncated*>(&adapter_);
  if (keeper == nullptr) return {};
  TRY_ASSIGN(const auto view, port_.view());
  intake_.follow(*view);
  keeper->keep_truncated(intake_.truncated());
  return {};
}

// Nothing waits for one that fails: the next one says it too.
void Source::acknowledge() {
  auto done = tell_truncated();
  if (done) done = adapter_.acknowledge(position_);
  acknowledged_ = done.has_value();
  std::string trouble = done ? std::string{} : to_string(done.error());
  if (!done && trouble != unacknowledged_)
    log_warn("adapter",
             "{}: the messages are stored, but the adapter cannot acknowledge them to the external "
             "system: {}",
             tenure_.adapter, trouble);
  unacknowledged_ = std::move(trouble);
}

Result<Step> Source::fetch() {
  if (!acknowledged_) acknowledge();
  TRY(tell_truncated());
  const WallTime began = port_.wall();
  auto page = adapter_.fetch(position_, definition_.source->messages_max);
  if (!page) {
    counterpart_failed(page.error());
    return Step::idle;
  }
  const auto* skipping = dynamic_cast<const SkipsUnreadable*>(&adapter_);
  const std::string unreadable = skipping != nullptr ? skipping->unreadable() : "";
  if (!trouble_.empty() && unreadable.empty())
    log_info("adapter", "{}: reading from the external system works again", tenure_.adapter);
  trouble_ = unreadable;
  backoff_.reset();
  const bool more = page->more;
  const bool moved = page->position != position_;
  const bool empty = page->messages.empty();
  std::vector<Action> with;
  if (moved)
    with.push_back(put_position(tenure_.adapter, {page->position, time_text(port_.wall()), {}}));
  // With this page everything is in that the counterpart had when the fetch began.
  const bool beats = unreadable.empty() && (!more || MUTANT(heartbeat_before_messages)) &&
                     port_.monotonic() >= next_heartbeat_;
  PathRow path = path_;
  if (!unreadable.empty()) path.trouble = unreadable;
  if (beats) {
    path.sent = time_text(began);
    path.arrived = time_text(port_.wall());
    path.trouble.clear();
  }
  if (files_ != nullptr && !more) path.files = files_->unread().value_or(path.files);
  if (beats || path != path_) with.push_back(put_path(path));
  TRY_ASSIGN(auto incoming, incoming_of(std::move(page->messages), nullptr));
  if (memory_.is_reset || !empty) {
    memory_.is_reset = memory_.is_reset && (more || !unreadable.empty());
    TRY_ASSIGN(const auto view, port_.view());
    for (Action& action : save_memory(*view, tenure_.adapter, memory_))
      with.push_back(std::move(action));
  }
  const std::uint64_t if_all_known = intake_.counts().duplicates + incoming.size();
  TRY_ASSIGN(const Step step, intake_.take(std::move(incoming), with));
  if (step == Step::ended) return step;
  position_ = std::move(page->position);
  path_ = std::move(path);
  has_caught_up_ = !more && unreadable.empty();
  if (beats) next_heartbeat_ = port_.monotonic() + definition_.heartbeat;
  if (moved) acknowledge();
  // What comes again with every page, as with polls that overlap, is no news.
  const bool has_news =
      only_polls(definition_) ? intake_.counts().duplicates < if_all_known : !empty;
  if (more || (moved && has_news)) return Step::worked;
  next_fetch_ = port_.monotonic() + definition_.source->poll;
  return Step::idle;
}

Result<Step> Source::look_for_requests() {
  std::optional<CommandRow> asked;
  std::vector<Incoming> letters;
  bool has_returned = false;
  {
    TRY_ASSIGN(const auto view, port_.view());
    intake_.follow(*view);
    letters = intake_.due(*view);
    has_returned = return_watch_.is_due(*view, port_.monotonic());
    asked = backfill_ ? find_command(*view, tenure_, {"replay"})
                      : find_command(*view, tenure_, {"replay", "backfill", "sweep"});
  }
  if (has_returned) {
    TRY_ASSIGN(const Step step, restore_lost_changes(port_, tenure_));
    if (step == Step::ended) return step;
  }
  if (!letters.empty()) return intake_.take(std::move(letters), {});
  if (!asked) return Step::idle;
  if (asked->command == "replay") return replay_letters(port_, tenure_, *std::move(asked));
  backfill_ = *std::move(asked);
  return Step::worked;
}

Result<Step> Source::finish_backfill(std::string state, std::string detail) {
  CommandRow command = *std::move(backfill_);
  backfill_.reset();
  command.state = std::move(state);
  command.detail = std::move(detail);
  log_info("adapter", "{}: {} {} {}{}", tenure_.adapter, command.command, command.id, command.state,
           command.detail.empty() ? "" : ": " + command.detail);
  return commit_actions(port_, tenure_,
                        {put_action(hub::commands, command_key(command), to_value(command))});
}

// A sweep is the backfill of everything, one type after the other: where the last page stands in
// its progress. This type is done, or the counterpart cannot read it again (`failed`).
Result<Step> Source::go_on_sweeping(const std::string& type, const Error* failed) {
  CommandRow& command = *backfill_;
  const auto& types = definition_.source->types;
  const bool only_one = !text_of(command.arguments, "type").empty();
  const auto next = only_one ? types.end() : types.upper_bound(type);
  if (failed != nullptr) {
    const std::string before = text_of(command.progress, "left");
    command.progress.set("left", Value::string((before.empty() ? "" : before + "; ") + type + ": " +
                                               failed->message));
  }
  if (next == types.end()) {
    const std::string left = text_of(command.progress, "left");
    const bool nothing = !left.empty() && command.progress.find("read") == nullptr;
    // Every message that the source still has is known again.
    if (memory_.has_gaps && left.empty() && !only_one &&
        text_of(command.arguments, "from").empty() && text_of(command.arguments, "to").empty()) {
      TRY_ASSIGN(const Step step, remember({false, memory_.knows_archive, memory_.is_reset}));
      if (step == Step::ended) return step;
    }
    return finish_backfill(nothing ? "failed" : "done",
                           left.empty() ? "" : "could not read these message types: " + left);
  }
  command.state = "running";
  command.progress.set("type", Value::string(next->first));
  command.progress.set("position", Value::string(""));
  return commit_actions(port_, tenure_,
                        {put_action(hub::commands, command_key(command), to_value(command))});
}

// A recovery ends with the quarantined files, because their dead letters may have been lost too.
Result<Page> Source::read_past(const CommandRow& command, const Range& range) {
  const SourceDefinition& source = *definition_.source;
  TRY_ASSIGN(Page page,
             adapter_.backfill(range, text_of(command.progress, "position"), source.messages_max));
  const bool is_last = !page.more && source.types.upper_bound(range.type) == source.types.end();
  if (files_ == nullptr || !is_recovery(command) || !is_last) return page;
  auto unreadable = files_->quarantined();
  // Any other error would end the recovery without this page.
  if (!unreadable) return fail(Errc::unavailable, unreadable.error().message);
  for (RawMessage& message : *unreadable) page.messages.push_back(std::move(message));
  return page;
}

Result<Step> Source::backfill() {
  CommandRow& command = *backfill_;
  // The saved position recovers the lost changes, without the messages that were forgotten.
  if (is_recovery(command) && memory_.has_gaps && only_polls(definition_))
    return has_caught_up_ ? finish_backfill("done", "") : Result<Step>{Step::idle};
  const bool sweeps = command.command == "sweep";
  Range range{text_of(command.arguments, "type"), text_of(command.arguments, "from"),
              text_of(command.arguments, "to")};
  if (command.progress.is(Type::null)) command.progress = Value::object();
  if (sweeps && range.type.empty()) {
    range.type = text_of(command.progress, "type");
    if (range.type.empty()) range.type = definition_.source->types.begin()->first;
  }
  auto page = read_past(command, range);
  if (!page) {
    const bool later = page.error().code == Errc::unavailable ||
                       page.error().code == Errc::deadline_exceeded ||
                       page.error().code == Errc::busy;
    if (!later && sweeps) return go_on_sweeping(range.type, &page.error());
    if (!later) return finish_backfill("failed", to_string(page.error()));
    counterpart_failed(page.error());
    return Step::idle;
  }
  std::uint64_t messages = page->messages.size();
  if (const Value* count = command.progress.find("messages"); count != nullptr)
    messages += std::stoull(count->text());
  command.state = "running";
  if (sweeps) {
    command.progress.set("type", Value::string(range.type));
    command.progress.set("read", Value::boolean(true));
  }
  command.progress.set("position", Value::string(page->position));
  command.progress.set("messages", Value::number(messages));
  const bool more = page->more;
  TRY_ASSIGN(auto incoming, incoming_of(std::move(page->messages), &command));
  TRY_ASSIGN(const Step step,
             intake_.take(std::move(incoming),
                          {put_action(hub::commands, command_key(command), to_value(command))}));
  if (step == Step::ended) return step;
  if (!more && sweeps) return go_on_sweeping(range.type, nullptr);
  if (!more) return finish_backfill("done", "");
  return Step::worked;
}

// Expires the rows that are older than `inbox_kept`: some rows at a time, round and round.
Result<Step> Source::trim() {
  std::vector<Action> actions;
  {
    TRY_ASSIGN(const auto view, port_.view());
    const std::string before =
        time_text(record::expiry_time(*view, port_.wall()) - definition_.source->inbox_kept);
    for (Trim& trim : trims_) {
      std::size_t looked_at = 0;
      std::string last;
      const std::size_t most = actions.size() + trim_rows;
      view->scan_records(
          trim.collection, trim.prefix, trim.trimmed_to,
          [&](std::string_view key, const record::Record& record) {
            last = key;
            const auto value =
                record.tombstone ? Result<Value>{Value{}} : json::parse(record.value.view());
            const std::string at = value ? text_of(*value, "at") : "";
            if (!at.empty() && at < before && text_of(*value, "adapter") == tenure_.adapter)
              for (Action& action : expire_row(trim.collection, key, *value))
                actions.push_back(std::move(action));
            return ++looked_at < trim_looked_at && actions.size() < most;
          });
      const bool whole = looked_at < trim_looked_at && actions.size() < most;
      trim.trimmed_to = whole ? std::string{} : last;
    }
    if (actions.empty()) return Step::idle;
    // From now on, a missing inbox row is no sign of a gap.
    for (Action& action : save_memory(*view, tenure_.adapter, memory_))
      actions.push_back(std::move(action));
  }
  return commit_actions(port_, tenure_, std::move(actions));
}

}  // namespace mainstay::integration
