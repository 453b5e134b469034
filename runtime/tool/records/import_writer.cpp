// write() handles one batch in these steps:
//
//   1. It skips the items whose stored record already has the same value.
//   2. It sends the rest in up to three rounds (see Round). send() splits a request that is
//      rejected as a whole, and deliver() retries temporary failures.
//   3. judge() counts each outcome, or queues the item in `again_` for the next round, or adds
//      it to `refused_`.
//   4. The items in `refused_` are reported in line order.
//
// The review is told whether a line was written (written()), was skipped as imported before
// (passed()), or is an entry that the ledger already has (present()). `item.stored` is the record
// as it was before the import. `item.revision` is 0 unless the item is an entry of an exported
// ledger.
#include "runtime/tool/records/import_writer.hpp"

#include <algorithm>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"

namespace mainstay::tool {

namespace {

constexpr int attempts_max = 8;
constexpr Millis attempt_pause{100};
// When the cluster is overloaded, a batch is retried at this interval for at most this long.
constexpr Millis overload_pause{1000}, overload_wait_max{600'000};

// Returns true if the error is caused by the line itself. Other errors, such as no quorum, no disk
// space or no write permission, would affect every line.
bool is_lines_fault(Errc code) {
  switch (code) {
    case Errc::invalid_argument:
    case Errc::too_large:
    case Errc::unsupported:
    case Errc::conflict:
    case Errc::already_exists:
    case Errc::precondition_failed:
    case Errc::operation_reused:
    case Errc::operation_fenced:
      return true;
    default:
      return false;
  }
}

// Returns false if the write was rejected as busy or has an unknown outcome. The whole batch is
// then sent again with the same idempotency keys, even if its other writes succeeded.
bool is_decided(const json::Value& outcome) {
  const std::uint64_t status = number_at(outcome, "status");
  return status != 429 && status != 503 && status != 504;
}

// Returns the offset just after `part` in `text`, or 0 if it does not occur.
std::size_t offset_after(std::string_view text, std::string_view part) {
  const std::size_t at = text.find(part);
  return at == std::string_view::npos ? 0 : at + part.size();
}

Error error_of(const json::Value& outcome) {
  const json::Value* problem = outcome.find("problem");
  if (problem == nullptr)
    return {Errc::internal, "the node rejected the write without giving a reason"};
  const std::string type = text_of(*problem, "type");
  return {errc_of(std::string_view{type}.substr(type.rfind('/') + 1)).value_or(Errc::internal),
          text_of(*problem, "detail")};
}

bool is_busy(const json::Value& outcome) {
  return error_of(outcome).code == Errc::busy;
}

}  // namespace

// Returns the item's idempotency key for this round.
std::string ImportWriter::operation_of(const ImportItem& item, Round round) const {
  if (round == Round::first) return item.operation;
  const std::uint64_t since = round == Round::again ? began_.first : began_.again;
  return "import-" + hex_of(xxh3_128(item.operation + '\n' + std::to_string(since) +
                                     (retries_ == 0 ? "" : "/" + std::to_string(retries_))));
}

// Returns true if the stored record already has the item's value. Such a write is skipped, because
// a new version would reach every consumer of the collection's changes again.
bool ImportWriter::is_unchanged(const ImportItem& item) {
  const json::Value* stored = item.stored.find("value");
  if (stored == nullptr) return false;
  const std::uint64_t key = xxh3_128(item.key)[0];
  // The write is not skipped if this import has already changed the record, either in this run
  // (`replaced_`) or in an interrupted run (a revision after `began_.first`). JSON equality ignores
  // the order of the fields, but also treats 2.4 and 2.40 as equal. The text lengths tell those
  // apart.
  if (!replaced_.contains(key) && number_at(item.stored, "revision") <= began_.first &&
      *stored == item.value() &&
      json::to_text(*stored).size() == json::to_text(item.value()).size())
    return true;
  replaced_.insert(key);
  return false;
}

Result<void> ImportWriter::write(const std::vector<ImportItem>& items) {
  Items all;
  for (const ImportItem& item : items)
    if (is_unchanged(item))
      review_.passed(item);
    else
      all.push_back(&item);
  tally_.unchanged += items.size() - all.size();
  again_.clear();
  TRY(send(all, Round::first));
  TRY(send(std::exchange(again_, {}), Round::again));
  TRY(send(std::exchange(again_, {}), Round::anew));
  TRY(retry_exported());
  if (refused_.empty()) return {};
  // The pointers point into `items`, so this sorts the rejected items by line.
  std::ranges::sort(refused_, {}, [](const auto& one) { return one.first; });
  const std::string others = fate_of_others(items);
  for (const auto& [item, why] : std::exchange(refused_, {}))
    TRY(refuse(item->line, item->key, why, others));
  return {};
}

// Retries rejected entries of an exported ledger for as long as their number decreases. An export
// does not record the order of the entries within one transaction, so an entry may depend on a
// later line.
Result<void> ImportWriter::retry_exported() {
  for (std::size_t before = SIZE_MAX;
       !refused_.empty() && refused_.size() < before && refused_.front().first->revision != 0;) {
    before = refused_.size();
    Items items;
    for (const auto& one : std::exchange(refused_, {})) items.push_back(one.first);
    ++retries_;
    TRY(send(items, Round::anew));
  }
  return {};
}

std::string ImportWriter::fate_of_others(const std::vector<ImportItem>& items) const {
  const ImportItem* first = refused_.front().first;
  if (first->revision != 0) return "Only a part of the export was imported";
  // `later` counts the lines of the batch after the first rejected one that were imported.
  const std::size_t later = static_cast<std::size_t>(&items.back() - first) + 1 - refused_.size();
  if (later == 0) return "All earlier lines were imported";
  return "All earlier lines were imported, and also " + std::to_string(later) +
         " of the later lines up to line " + std::to_string(items.back().line) +
         ", so do not give those new keys";
}

Result<void> ImportWriter::send(const Items& items, Round round) {
  if (items.empty()) return {};
  auto outcomes = deliver(items, round);
  if (!outcomes && is_lines_fault(outcomes.error().code)) {
    // One malformed write makes the node reject the whole request. The batch is bisected to find
    // that write.
    if (items.size() == 1) {
      Error why = std::move(outcomes).error();
      // Removes the position of the write within the request from the node's error message.
      why.message.erase(0, offset_after(why.message, "/operations/0: "));
      refused_.emplace_back(items[0], std::move(why));
      return {};
    }
    const auto middle = items.begin() + static_cast<std::ptrdiff_t>(items.size() / 2);
    TRY(send({items.begin(), middle}, round));
    return send({middle, items.end()}, round);
  }
  if (!outcomes) return Failure{std::move(outcomes).error()};
  for (std::size_t i = 0; i < items.size(); ++i) TRY(judge(*items[i], (*outcomes)[i], round));
  return {};
}

// Sends one POST /v1/batch. Every retry has the same idempotency keys, so no write is applied
// twice. There are three kinds of retry:
//
//   - A request with an unknown outcome is repeated once, without a pause.
//   - If some writes are undecided (see is_decided()), the request is sent up to
//     `attempts_max` times, with growing pauses.
//   - While the cluster reports `busy`, the request is repeated for up to `overload_wait_max`.
Result<json::Array> ImportWriter::deliver(const Items& items, Round round) {
  json::Array writes;
  for (const ImportItem* item : items) {
    writes.push_back(item->write);
    writes.back().set("operation", text(operation_of(*item, round)));
  }
  http::Call call{http::Method::post, "/v1/batch"};
  call.headers.emplace_back("Content-Type", "application/json");
  call.body = Bytes{
      json::to_text(json::Value::object({{"operations", json::Value::array(std::move(writes))}}))};
  const MonotonicTime patience_ends = run_.world.clock.monotonic() + overload_wait_max;
  const auto wait_for_overload = [&] {
    if (run_.world.clock.monotonic() >= patience_ends) return false;
    if (!run_.json) run_.world.err << "the cluster is overloaded, so the import is waiting\n";
    run_.world.pause(overload_pause);
    return true;
  };
  bool may_be_applied = false;
  for (int attempt = 1;;) {
    auto reply = run_.ask(call);
    // If any attempt timed out, the outcome is unknown, even if all other attempts were rejected.
    if (!reply && reply.error().code == Errc::outcome_unknown) {
      may_be_applied = true;
      reply = run_.ask(call);
    }
    if (!reply && reply.error().code == Errc::busy && wait_for_overload()) continue;
    if (!reply && may_be_applied) return fail(Errc::outcome_unknown, reply.error().message);
    if (!reply) return Failure{std::move(reply).error()};
    TRY_ASSIGN(json::Value result, object_of(*reply));
    json::Array outcomes = items_at(result, "outcomes");
    if (outcomes.size() != items.size())
      return fail(Errc::internal, "the node returned " + std::to_string(outcomes.size()) +
                                      " results for a batch of " + std::to_string(items.size()));
    if (std::ranges::all_of(outcomes, is_decided)) return outcomes;
    if (attempt < attempts_max)
      run_.world.pause(attempt_pause * attempt++);
    else if (std::ranges::none_of(outcomes, is_busy) || !wait_for_overload())
      return outcomes;
  }
}

// Classifies the outcome of one write. For example, let the import begin at revision 100, and let
// this run resume it at revision 150. A successful outcome then means:
//
//   revision 90   An earlier import wrote the line. If the record no longer has that value,
//                 the line is queued for the next round.
//   revision 120  The interrupted run wrote the line. It is queued only if the record has
//                 changed to another value after revision 150.
//   revision 160  This run wrote the line.
//
// Successful ledger entries are never queued, and neither is any item in the round `anew`.
Result<void> ImportWriter::judge(const ImportItem& item, const json::Value& outcome, Round round) {
  if (number_at(outcome, "status") >= 400) {
    Error why = error_of(outcome);
    // A reversal of an entry that does not exist is also the line's own fault.
    const bool lacks_original =
        why.code == Errc::not_found && json::find(item.write, "/post/entry/reverses") != nullptr;
    if (!is_lines_fault(why.code) && !lacks_original)
      return fail(why.code, "line " + std::to_string(item.line) + " (" + item.key + "): " +
                                why.message + ". Run the command again to resume at this line");
    // The rejection may be the stored outcome of an earlier attempt, whose cause has been fixed
    // since. It is final only in the last round. If the import was not resumed, the rounds `again`
    // and `anew` would use the same key, so `again` is the last round.
    const bool last =
        round == Round::anew || (round == Round::again && began_.first == began_.again);
    if (last)
      refused_.emplace_back(&item, std::move(why));
    else
      again_.push_back(&item);
    return {};
  }
  // An outcome's revision shows when the write was applied: up to `began_.first` by an earlier
  // import, up to `began_.again` by an interrupted run of this import, and otherwise by this run.
  const std::uint64_t revision = number_at(outcome, "revision");
  const bool is_of_earlier_import = revision <= began_.first;
  const bool is_changed = flag_at(outcome, "changed", true);
  // This may be the stored outcome of an earlier run, which does not show whether the record has
  // changed since. undid() reads the change feed, and returns true if the record no longer has the
  // item's value.
  if (!options_.ledger && round != Round::anew && revision <= began_.again) {
    TRY_ASSIGN(const bool undone, changes_.undid(revision, item.key, item.value()));
    // The record no longer has the line's value if `undone` is true. The line is then written again
    // in two cases. Either the outcome came from an earlier import, or the record changed during
    // this run, for example through an earlier line with the same key.
    if (undone && (is_of_earlier_import || changes_.is_newer(item.key, began_.again))) {
      again_.push_back(&item);
      return {};
    }
    review_.passed(item);
  } else if (options_.ledger && (!is_changed || revision <= began_.again)) {
    review_.present(item);
  } else {
    review_.written(item);
    // Once `changes_` has read the feed, it must be told about the writes of this run.
    if (changes_.is_read()) changes_.add(item.key, revision, item.value());
  }
  ++(!is_of_earlier_import && is_changed ? tally_.written : tally_.unchanged);
  return {};
}

Result<void> ImportWriter::refuse(std::uint64_t line, const std::string& key, Error why,
                                  const std::string& others) {
  const std::string location = "line " + std::to_string(line);
  const bool shown = !key.empty() && std::none_of(key.begin(), key.end(), [](char c) {
    return static_cast<unsigned char>(c) < ' ';
  });
  if (!why.message.starts_with(location))
    why.message = location + (shown ? " (" + key + ")" : "") + ": " + why.message;
  if (!keep_going_)
    return fail(why.code, why.message + ". " + others +
                              ". Fix this line and run the "
                              "command again, or use --keep-going to skip invalid lines");
  ++tally_.refused;
  print_problem(run_, why);
  return {};
}

}  // namespace mainstay::tool
