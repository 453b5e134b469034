// Each line has its own idempotency key, which is the same whenever the same file is imported. The
// batch that an interrupted run sent last is therefore not applied twice.
//
// A node responds to a known key with the stored outcome, and does not run the write again. That
// outcome is outdated if an earlier import wrote the line, and it may be outdated if it is a
// rejection. Such lines are sent again with a "salt", which gives them new keys.
#include "runtime/tool/records/import_writer.hpp"

#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::tool {

namespace {

// The maximum size of the writes in one batch. It is half of the request size limit, which leaves
// room for the JSON around the writes.
constexpr std::size_t batch_bytes_max = limits::http_body_bytes_max / 2;
constexpr int attempts_max = 8;
constexpr Millis attempt_pause{100};
// When the cluster is overloaded, a batch is retried at this interval for at most this long.
constexpr Millis overload_pause{1000}, overload_wait_max{600'000};

// The errors that a line itself causes. Others, such as no quorum, no disk space or no write
// permission, would affect every line.
constexpr Errc errors_of_lines[] = {Errc::invalid_argument, Errc::too_large,
                                    Errc::unsupported,      Errc::conflict,
                                    Errc::already_exists,   Errc::precondition_failed,
                                    Errc::operation_reused, Errc::operation_fenced};

// Returns false if the write was rejected as busy or has an unknown outcome. The whole batch is
// then sent again with the same idempotency keys, even if its other writes succeeded.
bool is_decided(const json::Value& outcome) {
  const std::uint64_t status = number_at(outcome, "status");
  return status != 429 && status != 503 && status != 504;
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

// Returns the item's write as a field of an operation of POST /v1/batch.
std::string action_of_item(const ImportItem& item, const ImportOptions& options) {
  const std::string collection = json::to_text(text(options.collection));
  const std::string key = json::to_text(text(item.key));
  if (options.ledger)
    return fmt::format(R"("post":{{"collection":{},"id":{},"entry":{}}})", collection, key,
                       json::to_text(item.value));
  return fmt::format(R"("{}":{{"collection":{},"key":{},"value":{}}})",
                     item.patch.empty() ? "put" : "patch", collection, key,
                     item.patch.empty() ? item.text : item.patch);
}

}  // namespace

Failure stop_import(std::uint64_t line, const std::string& key, const Error& why,
                    const std::string& others) {
  return fail(why.code, at_import_line(line, key, why.message) + ". " + others +
                            ". Fix this line and run the command again, or use --keep-going");
}

// An export is sorted by ID. In that order, a withdrawal could precede the receipt that covers it,
// and a reversal could precede its original. Such entries wait, and are sorted by their revisions.
Result<void> ImportWriter::add(const ImportItem& item, std::string position, bool at_once) {
  const auto& ledger = options_.declaration.ledger;
  const bool needs_order = item.revision != 0 && ((ledger && ledger->never_below) ||
                                                  item.value.find("reverses") != nullptr);
  // The position from which an interrupted import resumes must not pass an entry that waits.
  has_ordered_ = has_ordered_ || needs_order;
  if (has_ordered_) position.clear();
  std::vector<std::string> texts{std::to_string(item.line),
                                 std::to_string(item.revision),
                                 item.key,
                                 item.operation,
                                 action_of_item(item, options_),
                                 std::move(position)};
  if (at_once && !needs_order) return add_to_batch(std::move(texts));
  waiting_.emplace_back(needs_order ? item.revision : 0, spool_.add(texts));
  return {};
}

Result<void> ImportWriter::finish() {
  TRY(write_batch());
  if (has_ordered_) std::sort(waiting_.begin(), waiting_.end());
  for (; !waiting_.empty(); waiting_.pop_front()) {
    TRY_ASSIGN(auto texts, spool_.read(waiting_.front().second));
    if (review_.is_refused(texts[2])) continue;
    TRY(add_to_batch(std::move(texts)));
  }
  return write_batch();
}

// `texts` has the fields of a QueuedWrite. The batch is sent first if it is full or already has the
// key, because a batch guarantees no order. Entries of one original transaction may exceed --batch,
// so that they stay together.
Result<void> ImportWriter::add_to_batch(std::vector<std::string> texts) {
  QueuedWrite write{std::stoull(texts[0]), std::stoull(texts[1]), std::move(texts[2]),
                    std::move(texts[3]),   std::move(texts[4]),   std::move(texts[5])};
  const bool continues_transaction =
      write.revision != 0 && !batch_.empty() && batch_.back().revision == write.revision;
  const bool is_full =
      batch_.size() >= (continues_transaction ? limits::batch_operations_max : options_.batch) ||
      batch_bytes_ + write.action.size() > batch_bytes_max;
  if (is_full || batch_keys_.contains(write.key)) TRY(write_batch());
  batch_bytes_ += write.action.size();
  batch_keys_.insert(write.key);
  batch_.push_back(std::move(write));
  return {};
}

Result<void> ImportWriter::write_batch() {
  if (batch_.empty()) return {};
  Writes writes;
  for (const QueuedWrite& write : batch_) writes.push_back(&write);
  TRY(send(writes, ""));
  // The rest is sent again for as long as it shrinks, because an entry may depend on a later one.
  for (std::size_t before = SIZE_MAX; !pending_.empty() && pending_.size() < before;) {
    before = pending_.size();
    writes.clear();
    for (const auto& [write, why] : std::exchange(pending_, {})) writes.push_back(write);
    TRY(send(writes, new_operation_id(run_)));
  }
  if (!pending_.empty() && !options_.keep_going) {
    const auto& [write, why] = pending_.front();
    // `later` counts the lines of the batch after the rejected one that were imported.
    const auto later = &batch_.back() - write + 1 - std::ssize(pending_);
    std::string others = "All earlier lines were imported";
    if (later != 0)
      others += fmt::format(
          ", and also {} of the later lines up to line {}, so do not give those new keys", later,
          batch_.back().line);
    if (write->revision != 0) others = "Only a part of the export was imported";
    return stop_import(write->line, write->key, why, others);
  }
  for (const auto& [write, why] : std::exchange(pending_, {}))
    rejections_.reject(write->line, write->key, why);
  batch_keys_.clear();
  batch_bytes_ = 0;
  const std::string position = std::exchange(batch_, {}).back().position;
  return position.empty() ? Result<void>{} : on_batch_(position);
}

// Sends one POST /v1/batch. Every retry has the same idempotency keys, so no write is applied
// twice. There are three kinds of retry:
//
//   - A request with an unknown outcome is repeated once, without a pause.
//   - If some writes are undecided (see is_decided()), the request is sent up to
//     `attempts_max` times, with growing pauses.
//   - While the cluster reports `busy`, the request is repeated for up to `overload_wait_max`.
Result<json::Array> ImportWriter::deliver(const Writes& writes, const std::string& salt) {
  std::string body = R"({"operations":[)";
  for (const QueuedWrite* write : writes) {
    const std::string operation =
        salt.empty() ? write->operation : "import-" + hex_of(xxh3_128(write->operation + salt));
    body += fmt::format(R"({{{},"operation":"{}"}},)", write->action, operation);
  }
  body.back() = ']';
  http::Call call{http::Method::post, "/v1/batch", {{"Content-Type", "application/json"}}};
  call.body = Bytes{body + "}"};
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
    if (outcomes.size() != writes.size())
      return fail(Errc::internal, "the node returned " + std::to_string(outcomes.size()) +
                                      " results for a batch of " + std::to_string(writes.size()));
    if (std::ranges::all_of(outcomes, is_decided)) return outcomes;
    if (attempt < attempts_max)
      run_.world.pause(attempt_pause * attempt++);
    else if (std::ranges::none_of(outcomes, is_busy) || !wait_for_overload())
      return outcomes;
  }
}

// Sends the writes, and either counts each outcome or adds its write to `pending_`. An empty `salt`
// keeps the lines' own idempotency keys.
Result<void> ImportWriter::send(const Writes& writes, const std::string& salt) {
  using Fate = ImportReview::Fate;
  TRY_ASSIGN(const json::Array outcomes, deliver(writes, salt));
  for (std::size_t i = 0; i < writes.size(); ++i) {
    const QueuedWrite& write = *writes[i];
    const std::uint64_t revision = number_at(outcomes[i], "revision");
    const bool is_changed = flag_at(outcomes[i], "changed", true);
    if (number_at(outcomes[i], "status") >= 400) {
      const Error why = error_of(outcomes[i]);
      // A patch needs its record, and a reversal needs its original.
      const bool needs_record =
          options_.merge || write.action.find(R"("reverses":)") != std::string::npos;
      if (std::ranges::count(errors_of_lines, why.code) == 0 &&
          !(needs_record && why.code == Errc::not_found))
        return fail(why.code, at_import_line(write.line, write.key, why.message) +
                                  ". Run the command again to resume at this line");
      pending_.emplace_back(&write, why);
    } else if (!salt.empty() || revision > began_.again) {
      review_.settle(write.key, is_changed ? Fate::written : Fate::unchanged);
    } else if (options_.ledger || revision > began_.first) {
      // An earlier run wrote the line. If its record has changed since, that change is kept.
      review_.settle(write.key, options_.ledger ? Fate::unchanged : Fate::differs);
    } else {
      pending_.emplace_back(&write, Error{Errc::conflict, "an earlier import wrote this line"});
    }
  }
  return {};
}

}  // namespace mainstay::tool
