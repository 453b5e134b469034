// The part of Source, the worker that imports messages, that reads old messages again. A backfill
// reads a range that an operator has specified. A full resync (sweep) reads all message types in
// turn. A recovery is the full resync after a restore or a region take-over.
//
// The `progress` of the command row has these fields:
//
//   type, position    where the next page starts
//   read              whether the resync has read any page
//   messages, known   the numbers of messages read, and of duplicates among them
//   skipped           the number of rows left out because they predate the adapter's first start
//   left, left_types  the message types that could not be read, with and without the reasons
//   kept              the types whose table still has a row that was read before the loss
#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/log.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/inbound/beginning.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/hub/inbound/source.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

constexpr Millis unreadable_pause_max{10'000};

// Records in the resync's progress that this message type could not be read.
void leave_type(CommandRow& sweep, const std::string& type, const std::string& why) {
  if (sweep.progress.is(Type::null)) sweep.progress = Value::object();
  json::Array types = json::items_at(sweep.progress, "left_types");
  if (std::ranges::count(types, Value::string(type)) != 0) return;
  types.push_back(Value::string(type));
  const std::string before = text_of(sweep.progress, "left");
  sweep.progress.set("left",
                     Value::string((before.empty() ? "" : before + "; ") + type + ": " + why));
  sweep.progress.set("left_types", Value::array(std::move(types)));
}

// Records that the table still has a row that the hub read before the restore or take-over.
// External systems delete their oldest rows first, so all rows of the lost period then still exist
// too.
void note_kept_rows(const record::StateReader& view, const std::vector<Incoming>& page,
                    CommandRow& sweep) {
  for (const Incoming& incoming : page) {
    const RawMessage& message = incoming.message;
    const auto read =
        view.find_record(hub::inbox, inbox_key_of(view, identity_of(sweep.adapter, message)));
    if (!read || !precedes_loss(view, *read)) continue;
    json::merge(sweep.progress,
                Value::object({{"kept", Value::object({{message.type, Value::boolean(true)}})}}));
    return;
  }
}

// Returns whether the resync found no row in the type's table that the hub had read before the
// restore or take-over. The external system may then have deleted the rows of the lost period.
bool may_be_cleared(const AdapterDefinition& definition, const CommandRow& sweep,
                    const std::string& type) {
  const Value* kept = json::find(sweep.progress, "/kept");
  return definition.capabilities.message(type).reading == Reading::marks &&
         (kept == nullptr || kept->find(type) == nullptr);
}

// Returns the range that the command reads next. All message types in a folder are read in one
// pass, because an order and its changes must keep their sequence.
Range range_to_read(const CommandRow& command, const SourceDefinition& source, bool is_folder) {
  Range range{text_of(command.arguments, "type"), text_of(command.arguments, "from"),
              text_of(command.arguments, "to")};
  if (command.command == "sweep" && range.type.empty()) {
    range.type = text_of(command.progress, "type");
    if (range.type.empty() && !is_folder) range.type = source.types.begin()->first;
  }
  return range;
}

}  // namespace

Result<Step> Source::finish_backfill(std::string state, std::string detail) {
  CommandRow command = *std::move(backfill_);
  backfill_.reset();
  command.state = std::move(state);
  command.detail = std::move(detail);
  if (const auto skipped = json::number_at(command.progress, "skipped");
      skipped != 0 && command.detail.empty())
    command.detail = "rows from before the first start were skipped (" + std::to_string(skipped) +
                     "). To import them, run `mainstay flow backfill`";
  if (const auto known = json::number_at(command.progress, "known");
      known != 0 && command.state == "done" && command.detail.empty() && !is_recovery(command) &&
      command.arguments.find("again") == nullptr)
    command.detail = fmt::format(
        "messages that the hub had already processed were skipped ({}), so their records do not "
        "get a corrected mapping. To apply one, run `mainstay flow remap`",
        known);
  log_info("adapter", "{}: {} {} {}{}", epoch_.adapter, command.command, command.id, command.state,
           command.detail.empty() ? "" : ": " + command.detail);
  std::vector<record::Action> actions;
  if (is_recovery(command)) {
    for (const auto& [type, mapping] : definition_.source->types) {
      if (definition_.capabilities.message(type).reading == Reading::consumes)
        leave_type(command, type, "the source keeps no messages");
      if (may_be_cleared(definition_, command, type))
        leave_type(command, type, "the table has no row that the hub had read before");
    }
    TRY_ASSIGN(const auto view, port_.view());
    actions = name_lost_period(*view, command, port_.wall());
  }
  actions.push_back(put_action(hub::commands, command_key(command), to_value(command)));
  return commit_actions(port_, epoch_, std::move(actions));
}

// Advances a full resync to the next message type, or finishes it. The current type is either
// complete or, if `failed` is set, unreadable. The command's progress holds the current type and
// position.
Result<Step> Source::go_on_sweeping(const std::string& type, const Error* failed) {
  CommandRow& command = *backfill_;
  const auto& types = definition_.source->types;
  const bool only_one = !text_of(command.arguments, "type").empty();
  // An empty type stands for all types at once, so nothing follows it.
  const auto next = only_one || type.empty() ? types.end() : types.upper_bound(type);
  if (failed != nullptr && !type.empty()) leave_type(command, type, failed->message);
  if (failed != nullptr && type.empty())
    for (const auto& [name, mapping] : types) leave_type(command, name, failed->message);
  if (next == types.end()) {
    const std::string left = text_of(command.progress, "left");
    const bool has_read_nothing = !left.empty() && command.progress.find("read") == nullptr;
    // An earlier release may have forgotten messages (`has_gaps`). After a complete resync, the hub
    // knows every message that the source still has, so the flag is cleared.
    if (memory_.has_gaps && left.empty() && !only_one &&
        text_of(command.arguments, "from").empty() && text_of(command.arguments, "to").empty()) {
      TRY_ASSIGN(const Step step, remember({false, memory_.knows_archive, memory_.is_reset}));
      if (step == Step::ended) return step;
    }
    return finish_backfill(has_read_nothing ? "failed" : "done",
                           left.empty() ? "" : "could not read these message types: " + left);
  }
  command.state = "running";
  command.progress.set("type", Value::string(next->first));
  command.progress.set("position", Value::string(""));
  return commit_actions(port_, epoch_,
                        {put_action(hub::commands, command_key(command), to_value(command))});
}

// Reads the next page of a backfill. A recovery appends the quarantined files to its last page,
// because their dead letters may have been lost too.
Result<Page> Source::read_past(const CommandRow& command, const Range& range) {
  const SourceDefinition& source = *definition_.source;
  TRY_ASSIGN(Page page,
             adapter_.backfill(range, text_of(command.progress, "position"), source.messages_max));
  const bool is_last = !page.more && (range.type.empty() ||
                                      source.types.upper_bound(range.type) == source.types.end());
  if (files_ == nullptr || !is_recovery(command) || !is_last) return page;
  auto unreadable = files_->quarantined();
  // The error is reported as transient, because any other would end the recovery without this page.
  if (!unreadable) return fail(Errc::unavailable, unreadable.error().message);
  for (RawMessage& message : *unreadable) page.messages.push_back(std::move(message));
  return page;
}

Result<void> Source::leave_out_old_rows(CommandRow& sweep, std::vector<Incoming>& page) {
  const std::size_t read = page.size();
  TRY_ASSIGN(const auto view, port_.view());
  if (is_recovery(sweep) && definition_.capabilities.reads_types_apart)
    note_kept_rows(*view, page, sweep);
  Beginning{{definition_, epoch_, adapter_, port_, intake_}}.leave_out(*view, sweep, page);
  if (page.size() != read)
    sweep.progress.set(
        "skipped", Value::number(json::number_at(sweep.progress, "skipped") + read - page.size()));
  return {};
}

// Imports one page for the command in `backfill_`. The steps are:
//
//   1. Wait for regular fetches, if a recovery depends on them.
//   2. Read the page. After a transient error, a later call retries. After any other error, a
//      resync skips the message type, and a backfill fails.
//   3. Commit the messages through `intake_`, together with the command's progress.
//   4. After the last page, go on to the next type or finish the command.
Result<Step> Source::backfill() {
  CommandRow& command = *backfill_;
  // For a polled source, ordinary fetches from the restored position already recover the lost
  // changes. A full read would also return old messages that an earlier release has forgotten, and
  // that the hub could not recognize as duplicates.
  if (is_recovery(command) && memory_.has_gaps && definition_.capabilities.only_polls())
    return has_caught_up_ ? finish_backfill("done", "") : Result<Step>{Step::idle};
  // "unstarted" means that the restored state shows no earlier reading. The pending rows are then
  // fetched first, so that they are not mistaken for rows from before the first start.
  if (definition_.capabilities.reads_types_apart && json::flag_at(command.arguments, "unstarted") &&
      !has_caught_up_)
    return Step::idle;
  const bool sweeps = command.command == "sweep";
  if (command.progress.is(Type::null)) command.progress = Value::object();
  const Range range = range_to_read(command, *definition_.source, files_ != nullptr);
  auto page = read_past(command, range);
  // An outage can also cause an error that looks permanent, for example through a lost mount or an
  // expired password. A recovery is never repeated, so it must not give up during an outage. A
  // regular fetch tests for that, and the error counts only if the fetch succeeds and a second read
  // fails too.
  if (!page && is_recovery(command) && !is_transient_read_error(page.error()) &&
      page.error().code != Errc::unsupported) {
    // A failed fetch sets `rested_`, so clearing it first shows whether this fetch fails.
    rested_ = {};
    TRY_ASSIGN(const Step fetched, fetch());
    const bool has_failed = rested_ != MonotonicTime{};
    if (fetched == Step::ended || has_failed) return fetched;
    // A fetch can skip an unreadable table, or end before it reaches that table.
    if (!has_caught_up_) {
      pause_ = std::min(definition_.source->poll, unreadable_pause_max);
      return fetched;
    }
    page = read_past(command, range);
  }
  if (!page) {
    const bool is_transient = is_transient_read_error(page.error());
    if (!is_transient && sweeps) return go_on_sweeping(range.type, &page.error());
    if (!is_transient) return finish_backfill("failed", to_string(page.error()));
    counterpart_failed(page.error());
    return Step::idle;
  }
  const std::uint64_t messages =
      json::number_at(command.progress, "messages") + page->messages.size();
  command.state = "running";
  if (sweeps) {
    command.progress.set("type", Value::string(range.type));
    command.progress.set("read", Value::boolean(true));
  }
  command.progress.set("position", Value::string(page->position));
  command.progress.set("messages", Value::number(messages));
  const bool more = page->more;
  TRY_ASSIGN(auto incoming, incoming_of(std::move(page->messages), &command));
  if (sweeps) TRY(leave_out_old_rows(command, incoming));
  // A resync of a whole folder ignores the files of types that the definition does not list.
  if (sweeps && range.type.empty())
    std::erase_if(incoming, [this](const Incoming& one) {
      return one.message.type != "unreadable" &&
             !definition_.source->types.contains(one.message.type);
    });
  const std::uint64_t known = intake_.counts().duplicates;
  TRY_ASSIGN(const Step step,
             intake_.take(std::move(incoming),
                          {put_action(hub::commands, command_key(command), to_value(command))}));
  if (step == Step::ended) return step;
  command.progress.set("known", Value::number(json::number_at(command.progress, "known") +
                                              intake_.counts().duplicates - known));
  if (!more && sweeps) return go_on_sweeping(range.type, nullptr);
  if (!more) return finish_backfill("done", "");
  return Step::worked;
}

}  // namespace mainstay::integration
