// The routes that list, replay and discard groups of dead letters ("letters"). A dead letter is a
// message or outbound operation that an adapter could not process. A group consists of the dead
// letters of one adapter that have the same reason. A dead letter is "open" until it is resolved or
// discarded, and "parked" while it waits for an operator.
//
// Changing a group takes two requests. A dry run (the "plan") returns the count and the current
// revision. The real request sends that revision back, so that it affects only the dead letters
// that the plan has covered.
#include "runtime/integration/hub/letters/letter_groups.hpp"

#include <algorithm>
#include <tuple>

#include <fmt/format.h>

#include "runtime/api/audit.hpp"
#include "runtime/api/author.hpp"
#include "runtime/api/body.hpp"
#include "runtime/api/render.hpp"
#include "runtime/api/steering.hpp"
#include "runtime/api/times.hpp"
#include "runtime/integration/api/flows.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using integration::LetterGroup;
using json::Value;
namespace hub = integration::hub;

// --- Listing ---

struct GroupListRequest {
  std::string adapter;  // If it is empty, the groups of all adapters are listed.
  ListRequest page;
  ReadNeed need;
};

Result<GroupListRequest> group_list_request_of(const Call& call) {
  TRY(check_query(call.request, {"adapter", "after", "limit", "level"}));
  TRY(need_collections(call.principal, {hub::letters}));
  TRY_ASSIGN(const std::string adapter, key_parameter(call.request, "adapter"));
  TRY_ASSIGN(const ListRequest page, list_request_of(call.request));
  return GroupListRequest{adapter, page, page.need};
}

// Returns the group's sort key, which is also the page cursor. It begins with the inverted count,
// so that larger groups come first.
std::string cursor_of(const LetterGroup& group) {
  return fmt::format("{:08x}-{}-{}", UINT32_MAX - group.count, group.adapter, group.id);
}

Value letter_group_value(const LetterGroup& group, const integration::LetterRow& sample) {
  return Value::object({{"group", Value::string(group.id)},
                        {"adapter", Value::string(group.adapter)},
                        {"direction", Value::string(sample.direction)},
                        {"class", Value::string(sample.kind)},
                        {"type", Value::string(sample.type)},
                        {"reason", Value::string(sample.reason)},
                        {"pattern", Value::string(integration::reason_pattern(sample))},
                        {"count", Value::number(group.count)},
                        {"parked", Value::number(group.parked)},
                        {"first", Value::string(group.first)},
                        {"last", Value::string(group.last)},
                        {"letter", Value::string(group.sample)}});
}

Result<http::Response> letter_groups_page(const Context& context, const record::StateReader& view,
                                          const GroupListRequest& asked) {
  if (!asked.adapter.empty()) TRY(check_placed(view, placement::adapters, asked.adapter));
  std::map<std::string, LetterGroup> groups;
  std::size_t total = 0;
  for (const auto& [adapter, health] : adapter_health_in(context, view)) {
    if (!asked.adapter.empty() && adapter != asked.adapter) continue;
    const auto letters = hub_state(context).letter_index.open_letters(view, adapter);
    total += letters.size();
    for (const LetterGroup& group : integration::group_letters(adapter, letters))
      groups.emplace(cursor_of(group), group);
  }
  Page page{"groups", asked.page.limit};
  std::string last;
  for (auto at = groups.upper_bound(asked.page.after); at != groups.end() && page.take_row();
       ++at) {
    last = at->first;
    const LetterGroup& group = at->second;
    if (const auto sample = integration::find_letter(view, group.adapter + "/" + group.sample))
      json::append_text(page.begin_item(), letter_group_value(group, *sample));
  }
  http::Response response = std::move(page).finish(json_string(last));
  // This inserts the field "total" after the opening brace of the page.
  response.body = Bytes{fmt::format("{{\"total\":{},{}", total, response.body.view().substr(1))};
  return response;
}

void list_letter_groups(const CallPtr& call) {
  read_asked(call, group_list_request_of(*call),
             [call](const record::StateReader& view, const GroupListRequest& asked) {
               return letter_groups_page(*call->context, view, asked);
             });
}

// --- Replaying and discarding ---

struct GroupRequest {
  std::string adapter, group;
  bool is_replay = false, is_plan = false;
  // Dead letters that changed after this revision are skipped.
  record::Revision revision = UINT64_MAX;

  std::string verb() const { return is_replay ? "replay" : "discard"; }
};

Result<GroupRequest> group_request_of(const Call& call, bool is_replay, std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(need_collections(call.principal, {hub::letters}));
  GroupRequest asked;
  asked.is_replay = is_replay;
  asked.group = call.request.captures.at(1);
  TRY_ASSIGN(asked.adapter, placed_name_of(call.request, placement::adapters));
  TRY_ASSIGN(asked.is_plan, asks_for_plan(call.request));
  if (asked.is_plan && call.request.body.empty()) return asked;
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto revision, members.optional_number("revision", 1, UINT64_MAX));
  TRY(members.finish());
  if (!revision && !asked.is_plan)
    return members.location().wrong(
        "requires the field \"revision\". Send the request with ?dry_run=true first, and use the "
        "revision from that plan");
  asked.revision = revision.value_or(UINT64_MAX);
  return asked;
}

struct GroupSelection {
  std::vector<std::string> names;
  // The number of dead letters that are being retried or cannot be replayed.
  std::size_t skipped = 0;
};

GroupSelection select_group(const Context& context, const record::StateReader& view,
                            const GroupRequest& asked) {
  GroupSelection selection;
  for (const auto& letter : hub_state(context).letter_index.open_letters(view, asked.adapter)) {
    if (letter->group != asked.group) continue;
    const auto stored = view.find_record(hub::letters, asked.adapter + "/" + letter->name);
    if (!stored || stored->revision > asked.revision) continue;
    if (letter->state == integration::LetterState::parked &&
        (letter->replays_with_group || !asked.is_replay))
      selection.names.push_back(letter->name);
    else
      ++selection.skipped;
  }
  return selection;
}

Result<http::Response> plan_group_change(const Context& context, const record::StateReader& view,
                                         const GroupRequest& asked) {
  constexpr std::size_t names_shown_max = 20;
  TRY(check_placed(view, placement::adapters, asked.adapter));
  GroupSelection selection = select_group(context, view, asked);
  const std::size_t count = selection.names.size();
  if (count + selection.skipped == 0)
    return fail(Errc::not_found,
                fmt::format("adapter '{0}' has no open dead letters in the group '{1}'. To list "
                            "its groups, run `mainstay flow dead-letters {0} --groups`",
                            asked.adapter, asked.group));
  PlannedChange plan{tool_command({"flow", asked.verb(), asked.adapter, "--group", asked.group}),
                     {{asked.verb() + "_letters",
                       {{"adapter", Value::string(asked.adapter)},
                        {"group", Value::string(asked.group)},
                        {"count", Value::number(count)}},
                       fmt::format("{} {} dead letter{} of adapter {}", asked.verb(), count,
                                   count == 1 ? "" : "s", asked.adapter)}}};
  if (asked.is_replay)
    warn_if_paused(view, placement::adapters, asked.adapter, plan);
  else if (count != 0)
    // The names of inbound dead letters begin with "in/".
    plan.warnings.push_back(discard_warning(selection.names.front().starts_with("in/")));
  if (selection.skipped != 0)
    plan.warnings.push_back(
        {"letters_skipped",
         {{"count", Value::number(selection.skipped)}},
         fmt::format("this skips {} of the group's letters, which are being retried, must be "
                     "confirmed one by one, or are stored only in part",
                     selection.skipped)});
  selection.names.resize(std::min(count, names_shown_max));
  plan.more = {{"count", Value::number(count)},
               {"revision", Value::number(std::min(asked.revision, view.counters().revision))},
               {"letters", cluster::string_array(selection.names)}};
  return plan.response();
}

// Replays or discards the dead letters of a group, in batches of one commit each. The cycle is
// run(), submit_batch(), on_outcome(), and run() again. `names_` lists the selected dead letters,
// and `next_` is the index of the first that is not done. finish() responds when all are done or
// the time is up, and tells how many remain. A retry of the request is safe, because each changed
// dead letter is newer than the request's revision and is skipped.
class GroupChange : public std::enable_shared_from_this<GroupChange> {
 public:
  GroupChange(CallPtr call, GroupRequest asked)
      : call_{std::move(call)},
        asked_{std::move(asked)},
        stop_at_{now() + (call_->deadline - now()) / 2} {}

  // Submits the next batch, once this node has applied all committed writes.
  void run() {
    call_->backend().read_barrier(
        {ReadLevel::linearizable, 0}, call_->deadline,
        [self = shared_from_this()](const Result<void>& ready) {
          self->call_->responder.post([self, ready] {
            if (const auto submitted = ready ? self->submit_batch() : ready; !submitted)
              self->finish(submitted);
          });
        });
  }

 private:
  static constexpr std::size_t batch_letters_max = 100;
  // How many rejected batches are retried before the request fails.
  static constexpr int conflicts_max = 5;

  MonotonicTime now() const { return call_->context->clock.monotonic(); }

  struct Batch {
    record::Command command;
    std::size_t letters = 0;
    std::size_t end = 0;  // The index in `names_` after the batch.
  };

  // Builds the command for the dead letters from the index `next_` on, within the limits of one
  // commit. The first call selects the group's dead letters.
  Result<Batch> next_batch() {
    TRY_ASSIGN(const auto view, call_->backend().view());
    TRY(check_placed(*view, placement::adapters, asked_.adapter));
    if (names_.empty()) names_ = select_group(*call_->context, *view, asked_).names;
    const std::string time = time_text(sys::millis_of(call_->context->clock.wall()));
    Batch batch{{}, 0, next_};
    for (std::size_t bytes = 0; batch.end < names_.size() && batch.letters < batch_letters_max;
         ++batch.end) {
      const integration::LetterName name{asked_.adapter, names_[batch.end]};
      const auto stored = view->find_record(hub::letters, name.key());
      if (!stored || stored->revision > asked_.revision) continue;
      // The size counts twice, because the change may also read the outbound operation that the
      // dead letter belongs to, which is about as large.
      bytes += 2 * stored->value.size();
      if (batch.letters != 0 && bytes > integration::commit_bytes_max) break;
      TRY_ASSIGN(record::Command change,
                 asked_.is_replay
                     ? integration::replay_letter(*view, name)
                     : integration::discard_letter(*view, name, call_->principal.name, time));
      if (batch.command.actions.size() + change.actions.size() > integration::commit_actions_max)
        break;
      // The batch is rejected if the dead letter changes before the commit.
      change.checks.front().condition.version_is = stored->version;
      record::append(batch.command, std::move(change));
      ++batch.letters;
    }
    return batch;
  }

  Result<void> submit_batch() {
    TRY_ASSIGN(Batch batch, next_batch());
    if (batch.letters == 0) {
      next_ = batch.end;
      finish({});
      return {};
    }
    TRY_ASSIGN(batch.command.author, author_of(*call_));
    batch.command.author = stored_author(*call_, batch.command.author);
    batch.command.operation = call_->backend().make_operation_id();
    call_->backend().submit(
        std::move(batch.command), call_->deadline,
        [self = shared_from_this(), letters = batch.letters,
         end = batch.end](Result<record::Outcome> outcome) {
          self->call_->responder.post([self, letters, end, outcome = std::move(outcome)] {
            self->on_outcome(outcome, letters, end);
          });
        });
    return {};
  }

  // Handles the outcome of one batch, and then starts the next batch or responds. After a
  // rejection, `next_` stays unchanged, so run() builds the batch again from current data.
  void on_outcome(const Result<record::Outcome>& outcome, std::size_t letters, std::size_t end) {
    if (!outcome) return finish(Failure{outcome.error()});
    if (!outcome->refused) {
      changed_ += letters;
      next_ = end;
    } else if (++conflicts_ > conflicts_max) {
      return finish(fail(*outcome->refused, outcome->detail));
    }
    if (next_ == names_.size() || now() >= stop_at_) return finish({});
    run();
  }

  // Responds, after writing an audit entry if any dead letters were selected.
  void finish(const Result<void>& result) {
    const auto answer = [self = shared_from_this(), result] {
      if (!result) return self->call_->refuse(result.error());
      self->call_->answer(
          http::json_response(200, fmt::format(R"({{"changed":{},"remaining":{}}})", self->changed_,
                                               self->names_.size() - self->next_)));
    };
    if (names_.empty()) return answer();
    write_audit(call_,
                {asked_.verb() + " letters",
                 fmt::format("{} group {}: {} changed", asked_.adapter, asked_.group, changed_),
                 result ? "done" : std::string{to_string(result.error().code)}, ""},
                answer);
  }

  const CallPtr call_;
  const GroupRequest asked_;
  // No further batch starts after this time, which is halfway to the request's deadline. The other
  // half is reserved for the audit entry and the response.
  const MonotonicTime stop_at_;
  std::vector<std::string> names_;
  std::size_t next_ = 0, changed_ = 0;
  int conflicts_ = 0;
};

void change_letter_group(const CallPtr& call, bool is_replay) {
  std::string wrong_at;
  const auto asked = group_request_of(*call, is_replay, wrong_at);
  if (!asked) return call->refuse(asked.error(), {}, wrong_at);
  if (!asked->is_plan) return std::make_shared<GroupChange>(call, *asked)->run();
  read(call, {ReadLevel::linearizable, 0}, [call, asked = *asked](const record::StateReader& view) {
    return plan_group_change(*call->context, view, asked);
  });
}

}  // namespace

void add_letter_group_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/letter-groups", list_letter_groups);
  routes.add(http::Method::post, "/v1/adapters/{adapter}/letter-groups/{group}/replay",
             [](const CallPtr& call) { change_letter_group(call, true); });
  routes.add(http::Method::post, "/v1/adapters/{adapter}/letter-groups/{group}/discard",
             [](const CallPtr& call) { change_letter_group(call, false); });
}

}  // namespace mainstay::api
