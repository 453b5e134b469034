// Each step() runs the first task that has work: poll_requests(), storing a changed error state,
// learn_archive(), trim(), and finally read_on(), which reads messages. `adapter_` talks to the
// external system. `intake_` deduplicates, maps and commits the messages. `port_` reads and writes
// the cluster's records. `path_` is the heartbeat row, which shows other nodes how far the source
// is.
//
// Besides fetching, the worker reads old messages in two ways. A backfill runs on a command, and a
// full resync (sweep) is a backfill of everything. A remap takes the place of a backfill. A review
// is a background task that starts by itself. There are three reviews:
//
//   letters    finds the complete messages of truncated dead letters that are to be replayed
//   beginning  lists the rows that predate the adapter's first start
//   look_back  finds changes that polling has missed
//
// The source has "caught up" when a fetch leaves nothing to read. A digest is the small row that
// replaces an expired inbox row, so that a duplicate of its message is still recognized. Releases
// before 0.7.0 kept no digests, and `memory_.has_gaps` records that they have expired rows.
#include "runtime/integration/hub/inbound/source.hpp"

#include <algorithm>

#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/beginning.hpp"
#include "runtime/integration/hub/inbound/letter_search.hpp"
#include "runtime/integration/hub/inbound/look_back.hpp"
#include "runtime/integration/hub/inbound/lost_changes.hpp"
#include "runtime/integration/hub/inbound/open_documents.hpp"
#include "runtime/integration/hub/inbound/overlaps.hpp"
#include "runtime/integration/hub/inbound/position.hpp"
#include "runtime/integration/hub/letters/letter_replay.hpp"
#include "runtime/integration/hub/remap/source_remap.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

// How often the worker checks for operator commands and dead letters to retry.
constexpr Millis source_poll_interval{500};
// The longest blocking wait, so that the worker notices a stop request promptly.
constexpr Millis wait_at_a_time{50};
constexpr Millis trim_every{5'000};
constexpr std::size_t trim_rows = 64;
constexpr std::size_t trim_examined_max = 2'000;
constexpr Millis failure_pause_min{200};
constexpr Millis failure_pause_max{10'000};

}  // namespace

struct Source::Reviews {
  ReviewParts parts;
  LetterSearch letters{parts};
  Beginning beginning{parts};
  LookBack look_back{parts};
  OpenDocuments open_documents{parts};
  std::optional<SourceRemap> remap{};
};

Source::Source(const AdapterDefinition& definition, AdapterEpoch epoch, ExtendedAdapter& adapter,
               cluster::Port& port, Random& random)
    : definition_{definition},
      epoch_{std::move(epoch)},
      adapter_{adapter},
      port_{port},
      files_{adapter.exchange_files()},
      intake_{definition_, epoch_, adapter_, port_},
      trims_{{{hub::inbox, epoch_.adapter + "/", ""},
              {hub::states, epoch_.adapter + "/", ""},
              {hub::removals, "", ""}}},
      backoff_{failure_pause_min, failure_pause_max, random},
      reviews_{new Reviews{{definition_, epoch_, adapter_, port_, intake_}}} {
  if (definition_.source) adapter_.take_mappings(definition_.source->types);
}

Source::~Source() = default;

Result<Step> Source::load() {
  TRY_ASSIGN(const Step resumed, resume_held(port_, epoch_, definition_.hash, true));
  if (resumed == Step::ended) return resumed;
  TRY_ASSIGN(auto view, port_.view());
  const SavedPosition saved = saved_position(*view, epoch_.adapter);
  if (!MUTANT(takeover_from_the_beginning)) position_ = saved.position;
  path_ = path_of(*view, definition_, source_path, port_.wall());
  intake_.follow(*view);
  // The previous worker may have stopped between the commit and the acknowledgement.
  acknowledged_ = position_.empty() || (saved.set_by && !MUTANT(set_position_acknowledged));
  memory_ = memory_of(*view, epoch_.adapter);
  // `is_reset` means that old messages may arrive again, because an operator has set the position.
  // That cannot happen with files, which are moved to the archive once they are read.
  memory_.is_reset = memory_.is_reset || (saved.set_by && files_ == nullptr);
  loaded_ = true;
  std::vector<Action> actions = reviews_->look_back.schedule(*view);
  const bool is_first_start =
      saved.position.empty() && path_.sent.empty() && !is_recovering(*view, epoch_.adapter);
  view.reset();
  // Whether the source has rows that the hub is not meant to import. These are the rows before a
  // position that an operator has set, or the files that are already archived at the first start.
  const auto has_unread_past = [&] {
    if (files_ == nullptr) return saved.set_by && !saved.position.empty();
    if (!is_first_start) return false;
    const auto archived = files_->archived(std::nullopt);
    return !archived || !archived->empty();
  };
  if (has_unread_past())
    std::ranges::move(reviews_->beginning.moved(), std::back_inserter(actions));
  if (actions.empty()) return Step::idle;
  return commit_actions(port_, epoch_, std::move(actions));
}

Result<Step> Source::remember(const Memory& memory) {
  memory_ = memory;
  std::vector<Action> actions;
  {
    TRY_ASSIGN(const auto view, port_.view());
    actions = save_memory(*view, epoch_.adapter, memory);
  }
  if (actions.empty()) return Step::worked;
  return commit_actions(port_, epoch_, std::move(actions));
}

// Records the archived files as read, because an earlier release has kept no digests of them. After
// a restore or a take-over, the newest files are left out, because they may have to be read again.
Result<Step> Source::learn_archive() {
  std::optional<Millis> age;
  {
    TRY_ASSIGN(const auto view, port_.view());
    if (is_recovering(*view, epoch_.adapter))
      age = age_of_read_files(*view, definition_, port_.wall());
  }
  const auto names = files_->archived(age);
  if (!names) {
    counterpart_failed(names.error());
    return Step::idle;
  }
  ActionGroups rows;
  for (const std::string& name : *names) rows.push_back({put_read_file(epoch_.adapter, name)});
  TRY_ASSIGN(const Step step, commit_groups(port_, epoch_, std::move(rows)));
  if (step == Step::ended) return step;
  return remember({.has_gaps = age.has_value(), .knows_archive = true});
}

// Wraps each message in an Incoming, which records how it was read, for example on an operator's
// request or after a restore. `command` is the backfill that has read the messages, or null for a
// regular fetch.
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
    common.recovers = is_recovery(*command) && !definition_.capabilities.only_polls();
  } else {
    common.follows_reset = memory_.is_reset;
    common.is_new = files_ != nullptr && (verification_of(*view, epoch_.adapter) ||
                                          is_recovering(*view, epoch_.adapter));
  }
  std::vector<Incoming> incoming(messages.size(), common);
  for (std::size_t i = 0; i < messages.size(); ++i) {
    incoming[i].message = std::move(messages[i]);
    // The messages of quarantined files come after the adapter's page, and have no entry in
    // files_of_page().
    if (files_ != nullptr && memory_.knows_archive && i < files_->files_of_page().size())
      incoming[i].is_of_read_file =
          is_read_file(*view, epoch_.adapter, files_->files_of_page().at(i));
  }
  return incoming;
}

void Source::counterpart_failed(const Error& error) {
  if (trouble_.empty())
    log_warn("adapter", "{}: cannot read from the external system: {}", epoch_.adapter,
             to_string(error));
  trouble_ = to_string(error);
  pause_ = backoff_.next();
  next_fetch_ = port_.monotonic() + pause_;
  rested_ = port_.monotonic() + failure_pause_min;
}

Result<Step> Source::step() {
  if (!loaded_) {
    TRY_ASSIGN(const Step loaded, load());
    if (loaded == Step::ended) return loaded;
  }
  if (port_.monotonic() >= next_poll_) {
    TRY_ASSIGN(const Step polled, poll_requests());
    if (polled != Step::idle) return polled;
    next_poll_ = port_.monotonic() + source_poll_interval;
  }
  if (trouble_.empty() != path_.trouble.empty()) return report_trouble();
  if (files_ != nullptr && memory_.has_gaps && !memory_.knows_archive) return learn_archive();
  if (port_.monotonic() >= next_trim_) {
    TRY_ASSIGN(const Step trimmed, trim());
    if (trimmed != Step::idle) return trimmed;
    next_trim_ = port_.monotonic() + trim_every;
  }
  if (has_caught_up_ && trouble_.empty()) {
    TRY_ASSIGN(const Step reread, reviews_->open_documents.step());
    if (reread != Step::idle) return reread;
  }
  return read_on();
}

Result<Step> Source::remap() {
  std::optional<SourceRemap>& remap = reviews_->remap;
  if (!remap) remap.emplace(reviews_->parts, *backfill_);
  TRY_ASSIGN(const Step step, remap->step(catch_ups_));
  if (step == Step::worked && remap->needs_fetch()) next_fetch_ = {};
  if (step == Step::idle) pause_ = wait_at_a_time;
  if (remap->has_ended()) {
    remap.reset();
    backfill_.reset();
  }
  return step;
}

void Source::start_due_reviews(const record::StateReader& view) {
  for (Review* review : std::initializer_list<Review*>{&reviews_->letters, &reviews_->beginning,
                                                       &reviews_->look_back})
    if (!review->is_active()) review->start_if_due(view);
}

// Selects the review to run, because an adapter can read only one range of old messages at a time.
// The review that lists the rows from before the adapter's first start runs before any full resync,
// because the resync needs that list.
Review* Source::current_review() {
  if (reviews_->letters.is_active()) return &reviews_->letters;
  if (!trouble_.empty()) return nullptr;
  if (reviews_->beginning.is_active()) return &reviews_->beginning;
  return !backfill_ && reviews_->look_back.is_active() ? &reviews_->look_back : nullptr;
}

// Alternates between reading old messages (a review or backfill) and fetching fresh ones, so that
// neither starves the other.
Result<Step> Source::read_on() {
  Review* const review = current_review();
  const bool is_search = review == &reviews_->letters;
  // Whether old messages can be read now. Except for the search for dead letters, a review waits
  // until the source has caught up.
  const bool has_past = review != nullptr ? is_search || has_caught_up_ : backfill_.has_value();
  // Toggle the turn. While `has_past` holds, every second call reads old messages.
  backfill_next_ = has_past && !backfill_next_;
  if (backfill_next_ && review == nullptr)
    return backfill_->command == remap_command ? remap() : backfill();
  const bool has_reviewed = backfill_next_;
  if (has_reviewed) {
    TRY_ASSIGN(const Step step, is_search ? reviews_->letters.proceed() : review->step(catch_ups_));
    if (step != Step::idle) return step;
    if (review->needs_fetch()) next_fetch_ = {};
    backfill_next_ = false;
  }
  if (port_.monotonic() >= next_fetch_) {
    TRY_ASSIGN(const Step fetched, fetch());
    if (fetched != Step::idle) return fetched;
    if (review != nullptr && has_caught_up_ && trouble_.empty()) return Step::worked;
  }
  // If old messages are waiting for their turn, Step::worked makes the caller come back at once.
  return has_past && !has_reviewed ? Step::worked : wait_for_news();
}

// Waits until the next fetch is due, or until the adapter signals that data has arrived. The signal
// is honored even while another part of the external system is unreadable. If waiting for the
// signal fails too, the worker pauses instead.
Step Source::wait_for_news() {
  const auto until_next = [this] {
    return std::chrono::ceil<Millis>(next_fetch_ - port_.monotonic());
  };
  pause_ = std::clamp(until_next(), Millis{1}, source_poll_interval);
  const auto news = adapter_.wait_for_news(std::min(pause_, wait_at_a_time));
  // `news` is true if data has arrived, false after a timeout, or an error. The first `unavailable`
  // error triggers a fetch, which then reports the failure. After any other error, the worker
  // pauses.
  const bool has_gone = !news && news.error().code == Errc::unavailable && trouble_.empty();
  if (!news && !has_gone) return Step::idle;
  pause_ = Millis{0};
  if (news && !*news) return Step::idle;
  next_fetch_ = std::max(port_.monotonic(), rested_);
  pause_ = until_next();
  return pause_ > Millis{0} ? Step::idle : Step::worked;
}

// Stores the current read error, so that every node can report it. This is done only when reading
// starts or stops failing, since the error text may vary.
Result<Step> Source::report_trouble() {
  path_.trouble = trouble_;
  return commit_actions(port_, epoch_, {put_path(path_)});
}

Result<void> Source::pass_on_letters() {
  TRY_ASSIGN(const auto view, port_.view());
  intake_.follow(*view);
  adapter_.keep_truncated(intake_.truncated());
  if (told_outcomes_ == intake_.outcome_changes()) return {};
  told_outcomes_ = intake_.outcome_changes();
  adapter_.take_rejections([this](const RawMessage& message) -> Result<std::optional<Rejection>> {
    TRY_ASSIGN(const auto current, port_.view());
    return rejection_of(*current, epoch_.adapter, message);
  });
  return {};
}

// Acknowledges the position to the external system. A failure blocks nothing, because the next
// acknowledgement covers this one.
void Source::acknowledge() {
  auto done = pass_on_letters();
  if (done) done = adapter_.acknowledge(position_);
  acknowledged_ = done.has_value();
  std::string trouble = done ? std::string{} : to_string(done.error());
  if (!done && trouble != unacknowledged_)
    log_warn("adapter",
             "{}: the messages are stored, but the adapter cannot acknowledge them to the external "
             "system: {}",
             epoch_.adapter, trouble);
  unacknowledged_ = std::move(trouble);
}

// Fetches one page of fresh messages and commits it. The steps are:
//
//   1. Fetch a page. An adapter may skip a part that it cannot read, and name it in `unreadable`.
//   2. Collect the writes that accompany the messages in `with`: the position, the heartbeat
//      row, and `memory_`, which states how completely the hub knows the past messages.
//   3. Commit the messages and these writes, and only then update the members.
//   4. Acknowledge the position, and schedule the next fetch.
Result<Step> Source::fetch() {
  if (!acknowledged_) acknowledge();
  TRY(pass_on_letters());
  const WallTime began = port_.wall();
  auto page = adapter_.fetch(position_, definition_.source->messages_max);
  if (!page) {
    counterpart_failed(page.error());
    return Step::idle;
  }
  const std::string unreadable = adapter_.unreadable();
  if (!trouble_.empty() && unreadable.empty())
    log_info("adapter", "{}: reading from the external system works again", epoch_.adapter);
  trouble_ = unreadable;
  backoff_.reset();
  const bool more = page->more;
  const bool moved = page->position != position_;
  const bool empty = page->messages.empty();
  std::vector<Action> with;
  if (moved)
    with.push_back(put_position(epoch_.adapter, {page->position, time_text(port_.wall()), {}}));
  // A heartbeat is recorded only with the last page. Only then has the hub read all the data that
  // the external system had when the fetch began.
  const bool carries_heartbeat = unreadable.empty() &&
                                 (!more || MUTANT(heartbeat_before_messages)) &&
                                 port_.monotonic() >= next_heartbeat_;
  PathRow path = path_;
  if (!unreadable.empty()) path.trouble = unreadable;
  if (carries_heartbeat) {
    path.sent = time_text(began);
    path.arrived = time_text(port_.wall());
    path.trouble.clear();
  }
  if (files_ != nullptr && !more) path.files = files_->unread().value_or(path.files);
  if (!more) path.waiting.reset();
  if (more && !empty && files_ != nullptr) path.waiting = files_->waiting();
  if (more && moved && unreadable.empty()) note_progress(path, port_.wall());
  if (carries_heartbeat || path != path_) with.push_back(put_path(path));
  TRY(note_first_readings(port_, epoch_, definition_, page->messages));
  TRY_ASSIGN(auto incoming, incoming_of(std::move(page->messages), nullptr));
  if (memory_.is_reset || !empty) {
    // `is_reset` means that the source is catching up from a position that an operator has set. It
    // is cleared by the first fetch that leaves nothing unread.
    memory_.is_reset = memory_.is_reset && (more || !unreadable.empty());
    TRY_ASSIGN(const auto view, port_.view());
    with.append_range(save_memory(*view, epoch_.adapter, memory_));
  }
  // The value that the duplicate counter will have if every message of this page is a duplicate.
  const std::uint64_t if_all_known = intake_.counts().duplicates + incoming.size();
  TRY_ASSIGN(const Step step, intake_.take(std::move(incoming), with));
  if (step == Step::ended) return step;
  position_ = std::move(page->position);
  path_ = std::move(path);
  has_caught_up_ = !more && unreadable.empty();
  if (has_caught_up_) ++catch_ups_;
  if (carries_heartbeat) next_heartbeat_ = port_.monotonic() + definition_.heartbeat;
  if (moved) acknowledge();
  // Overlapping polls return the same items each time. Duplicates are therefore no sign of a
  // backlog, and do not trigger an immediate fetch.
  const bool has_unknown = intake_.counts().duplicates < if_all_known;
  if (more && has_unknown && !path_.waiting) {
    path_.waiting = 0;
    return commit_actions(port_, epoch_, {put_path(path_)});
  }
  const bool has_news = definition_.capabilities.only_polls() ? has_unknown : !empty;
  if (more || (moved && has_news)) return Step::worked;
  next_fetch_ = port_.monotonic() + definition_.source->poll;
  return Step::idle;
}

Result<Step> Source::poll_requests() {
  std::optional<CommandRow> asked;
  std::vector<Incoming> letters;
  bool has_returned = false;
  ActionGroups after_take_over;
  {
    TRY_ASSIGN(const auto view, port_.view());
    intake_.follow(*view);
    letters = intake_.due(*view);
    start_due_reviews(*view);
    after_take_over = watch_overlaps(*view, definition_, port_.wall());
    has_returned = return_watch_.is_due(*view, port_.monotonic());
    // The periodic update of the adapter's verification records the peer region's return only once
    // a minute. That region may become the primary again sooner, so the return is recorded here
    // too.
    if (has_returned && incomplete_recovery(*view, epoch_.adapter))
      if (auto actions = update_verification(*view, definition_, port_.wall()); !actions.empty())
        after_take_over.push_back(std::move(actions));
    asked = backfill_ ? find_command(*view, epoch_, {"replay"})
                      : find_command(*view, epoch_, {"replay", "backfill", "sweep", remap_command});
  }
  if (has_returned) {
    TRY_ASSIGN(const Step step, restore_lost_changes(port_, epoch_));
    if (step == Step::ended) return step;
  }
  if (!after_take_over.empty()) return commit_groups(port_, epoch_, std::move(after_take_over));
  for (const Incoming& one : letters) {
    // The adapter must be told before a message that it could not decode is replayed. The reason
    // starts with this error code only if decode() has failed.
    if (files_ == nullptr || one.letter->kind != to_string(LetterClass::unparsable) ||
        !one.letter->reason.starts_with(to_string(Errc::invalid_argument)))
      continue;
    if (const auto prepared = files_->before_replay(one.message); !prepared) {
      counterpart_failed(prepared.error());
      return Step::idle;
    }
  }
  if (!letters.empty()) return intake_.take(std::move(letters), {});
  if (!asked) return Step::idle;
  if (asked->command == "replay") return replay_letters(port_, epoch_, *std::move(asked));
  backfill_ = *std::move(asked);
  return Step::worked;
}

// Expires the rows that are older than `inbox_kept`. Each call scans a limited batch, and the scan
// wraps around.
Result<Step> Source::trim() {
  std::vector<Action> actions;
  {
    TRY_ASSIGN(const auto view, port_.view());
    const std::string before =
        time_text(record::expiry_time(*view, port_.wall()) - definition_.source->inbox_kept);
    for (Trim& trim : trims_) {
      std::size_t examined = 0;
      std::string last;
      const std::size_t most = actions.size() + trim_rows;
      view->scan_records(
          trim.collection, trim.prefix, trim.trimmed_to,
          [&](std::string_view key, const record::Record& record) {
            last = key;
            const auto value =
                record.tombstone ? Result<Value>{Value{}} : json::parse(record.value.view());
            const std::string at = value ? text_of(*value, "at") : "";
            if (!at.empty() && at < before && text_of(*value, "adapter") == epoch_.adapter)
              actions.append_range(expire_row(trim.collection, key, *value));
            return ++examined < trim_examined_max && actions.size() < most;
          });
      const bool has_reached_end = examined < trim_examined_max && actions.size() < most;
      trim.trimmed_to = has_reached_end ? std::string{} : last;
    }
    if (actions.empty()) return Step::idle;
    // `memory_` is stored in the same commit. Without that row, memory_of() would conclude from the
    // missing inbox rows that an earlier release had expired them without keeping a trace.
    actions.append_range(save_memory(*view, epoch_.adapter, memory_));
  }
  return commit_actions(port_, epoch_, std::move(actions));
}

}  // namespace mainstay::integration
