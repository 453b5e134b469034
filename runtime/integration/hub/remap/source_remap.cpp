#include "runtime/integration/hub/remap/source_remap.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/remap/edits.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr std::size_t remap_records_max = 2'000'000;
constexpr std::size_t leftovers_per_step_max = 2'000;
// The pauses between the attempts to read a page double from 1 second, and add up to a minute.
constexpr unsigned remap_retries_max = 6;
constexpr Millis catch_up_wait_max{60'000};

constexpr const char* no_past_reason =
    "the source does not keep its messages. Have the sender repeat them with new IDs or versions";
constexpr const char* merged_reason =
    "its messages are changes that were merged into the records. Have the sender send the "
    "corrections";

// Returns why the messages of a type cannot be mapped again, or null.
const char* refusal_of_type(const AdapterDefinition& definition, const std::string& type) {
  if (definition.source->contract_of(type).messages == Contract::Messages::changes)
    return merged_reason;
  const Reading reading = definition.capabilities.message(type).reading;
  return reading == Reading::streams || reading == Reading::consumes ? no_past_reason : nullptr;
}

record::Declaration declaration_in(const record::StateReader& view, const std::string& collection) {
  const auto stored = view.find_record(record::system_collection::collections, collection);
  if (!stored) return {};
  return record::parse_declaration(stored->value.view()).value_or(record::Declaration{});
}

bool has_equal_values(const std::vector<MappedRecord>& one,
                      const std::vector<MappedRecord>& other) {
  return std::ranges::equal(one, other, [](const MappedRecord& a, const MappedRecord& b) {
    return a.key == b.key && a.value == b.value && a.sequence == b.sequence;
  });
}

}  // namespace

SourceRemap::SourceRemap(const ReviewParts& parts, CommandRow command)
    : parts_{parts}, run_{std::move(command)} {}

Result<Step> SourceRemap::commit(RemapRun run, record::Command write) {
  std::vector<record::Action> saved = run.save();
  write.actions.push_back(std::move(saved.back()));
  saved.pop_back();
  ActionGroups findings;
  for (record::Action& action : saved) findings.push_back({std::move(action)});
  TRY_ASSIGN(const Step listed, commit_groups(parts_.port, parts_.epoch, std::move(findings)));
  if (listed == Step::ended) return listed;
  write.checks.insert(write.checks.begin(), check_of(parts_.epoch));
  write.author = remap_author(parts_.epoch.adapter);
  TRY_ASSIGN(const record::Outcome outcome, parts_.port.commit(write));
  if (!outcome.refused) {
    run_ = std::move(run);
    return Step::worked;
  }
  if (is_over(outcome, write)) return Step::ended;
  if (outcome.part == record::Part::check) return Step::idle;
  if (outcome.part != record::Part::action || outcome.position + 1 >= write.actions.size())
    return fail(Errc::internal, "cannot save the progress of the remap: " + outcome.detail);
  const record::Action& action = write.actions[outcome.position];
  rejected_.insert_or_assign({action.collection, action.key}, outcome.detail);
  return Step::idle;
}

Result<Step> SourceRemap::step(std::uint64_t catch_ups) {
  if (run_.is_early(parts_.port.wall()) || parts_.port.monotonic() < next_read_) return Step::idle;
  if (!has_begun_) return begin();
  if (!unsurveyed_.empty()) return survey();
  if (run_.text("phase") == "leftovers") return list_leftovers();
  if (!page_) return read_records(catch_ups);
  if (waits_after_ != catch_ups) {
    waits_after_.reset();
    return correct_page();
  }
  if (parts_.port.monotonic() - waits_since_ < catch_up_wait_max) return Step::idle;
  RemapRun run = run_;
  run.fail("the adapter has not caught up with its source. When it has, run the remap again");
  return commit(std::move(run));
}

Result<Step> SourceRemap::begin() {
  const AdapterDefinition& definition = parts_.definition;
  const auto& types = definition.source->types;
  RemapRun run = run_;
  if (!run.resume(definition)) return commit(std::move(run));
  const std::string asked = run.argument("type");
  if (!asked.empty() && !types.contains(asked)) {
    run.fail(fmt::format("adapter '{}' has no message type '{}'", definition.name, asked));
    return commit(std::move(run));
  }
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    began_ = view->counters().revision;
    if (is_recovering(*view, definition.name))
      run.fail(
          "the adapter is reading its source again after a restore or a take-over. When it has "
          "finished, run the remap again");
    for (const auto& [type, mapping] : types) {
      // Types that share a mapping write the same records, so they are remapped together.
      if (!asked.empty() && mapping->name() != types.at(asked)->name()) continue;
      if (const char* reason = refusal_of_type(definition, type)) {
        run.refuse(type, reason);
        continue;
      }
      types_.insert(type);
      ranges_.insert(definition.capabilities.exchanges_files ? "" : type);
      mappings_.insert(mapping->name());
      run.add_mapping(*mapping);
      for (const std::string& collection : mapping->collections()) {
        collections_.try_emplace(collection, declaration_in(*view, collection));
        if (is_exported(*view, collection)) exported_.insert(collection);
      }
    }
  }
  has_begun_ = true;
  unsurveyed_ = ranges_;
  if (run.has_ended()) return commit(std::move(run));
  if (types_.empty()) return conclude(std::move(run));
  if (run.text("phase").empty()) run.enter("survey");
  return commit(std::move(run));
}

std::optional<Page> SourceRemap::read(const std::string& range, const std::string& position,
                                      RemapRun& run) {
  auto page =
      parts_.adapter.backfill({range, "", ""}, position, parts_.definition.source->messages_max);
  if (page) {
    retries_ = 0;
    std::erase_if(page->messages,
                  [this](const RawMessage& message) { return !types_.contains(message.type); });
    return *std::move(page);
  }
  // A definition can map a type that its settings do not read, such as that of a webhook.
  const bool is_unread_type =
      page.error().code == Errc::invalid_argument && !range.empty() && position.empty();
  if (is_unread_type || page.error().code == Errc::unsupported) {
    run.refuse(range, is_unread_type ? "it cannot be read again: " + page.error().message
                                     : no_past_reason);
    types_.erase(range);
    return Page{};
  }
  if (is_transient_read_error(page.error()) && retries_ < remap_retries_max)
    next_read_ = parts_.port.monotonic() + Millis{1'000 << retries_++};
  else
    run.fail("cannot read the source again: " + page.error().message);
  return std::nullopt;
}

Result<std::vector<MappedRecord>> SourceRemap::map(const PastMessage& message) {
  if (!message.at.empty()) return parts_.intake.records_in(message.raw, message.at);
  // The time of arrival is unknown. Two very different times show whether the mapping needs it.
  TRY_ASSIGN(auto records, parts_.intake.records_in(message.raw, time_text(parts_.port.wall())));
  const auto other = parts_.intake.records_in(message.raw, time_text(WallTime{}));
  if (other && has_equal_values(records, *other)) return records;
  return fail(Errc::not_found,
              "the mapping reads the message's time of arrival, which the hub has not kept");
}

// --- The survey ---

void SourceRemap::survey_message(const record::StateReader& view, const RawMessage& message) {
  const auto past = accepted_message(view, parts_.definition, message);
  if (!past) return;
  for (const MappedRecord& mapped : map(*past).value_or(std::vector<MappedRecord>{})) {
    const Value stored = find_value(view, mapped.collection, mapped.key).value_or(Value{});
    (is_partial_merge(view, mapped, stored) ? has_merges_ : has_whole_records_) = true;
    newest_.offer(*past, mapped, stored);
  }
}

Result<Step> SourceRemap::survey() {
  RemapRun run = run_;
  const auto page = read(*unsurveyed_.begin(), survey_position_, run);
  if (!page) return run.has_ended() ? commit(std::move(run)) : Step::idle;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    for (const RawMessage& message : page->messages) survey_message(*view, message);
  }
  surveyed_ += page->messages.size();
  survey_position_ = page->more ? page->position : "";
  if (!page->more) unsurveyed_.erase(unsurveyed_.begin());
  run.set("surveyed", surveyed_);
  if (newest_.size() > remap_records_max)
    run.fail(fmt::format("the source has more than {} records. Remap one type at a time",
                         remap_records_max));
  if (!unsurveyed_.empty() || run.has_ended() || run.text("phase") != "survey")
    return commit(std::move(run));
  if (has_merges_ && !has_whole_records_)
    for (const std::string& type : std::exchange(types_, {})) run.refuse(type, merged_reason);
  if (types_.empty()) return conclude(std::move(run));
  run.enter("records");
  run.set("range", *ranges_.begin());
  run.set("total", surveyed_);
  run.count("in", "records", newest_.size());
  return commit(std::move(run));
}

// --- Correcting the records ---

Result<Step> SourceRemap::read_records(std::uint64_t catch_ups) {
  RemapRun run = run_;
  page_ = read(run.text("range"), run.text("position"), run);
  if (!page_) return run.has_ended() ? commit(std::move(run)) : Step::idle;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    const auto is_unknown = [&](const RawMessage& message) {
      const auto past = accepted_message(*view, parts_.definition, message);
      return past && !past->is_known;
    };
    if (std::ranges::any_of(page_->messages, is_unknown)) waits_after_ = catch_ups;
  }
  waits_since_ = parts_.port.monotonic();
  return waits_after_ ? Step::worked : correct_page();
}

bool SourceRemap::has_fresh_origin(const record::StateReader& view,
                                   const MappedRecord& mapped) const {
  const auto now = version_at(view, mapped.collection, mapped.key);
  if (!now || now->record.revision <= began_ || mapping_name_in(now->value()).empty()) return false;
  const auto then = version_at(view, mapped.collection, mapped.key, began_);
  return !then || origin_in(then->value()) != origin_in(now->value());
}

void SourceRemap::plan_message(const record::StateReader& view, const RawMessage& message,
                               std::vector<RecordCorrection>& corrections) {
  const auto past = accepted_message(view, parts_.definition, message);
  if (!past || past->replaced > began_) return;
  const auto records = map(*past);
  if (!records)
    return corrections.push_back({{"rejected", "", message.id, records.error().message}});
  for (const MappedRecord& mapped : *records) {
    const Value stored = find_value(view, mapped.collection, mapped.key).value_or(Value{});
    // The survey may have missed a message that has arrived since it began.
    if (past->arrival > began_) newest_.offer(*past, mapped, stored);
    if (!newest_.is_newest(*past, mapped)) continue;
    if ((past->is_polled || past->arrival <= began_) && has_fresh_origin(view, mapped)) continue;
    auto correction = correction_of({view, parts_.definition, collections_[mapped.collection],
                                     *past, mapped, mappings_, newest_.has_writer(mapped, stored)});
    if (!correction) continue;
    if (const auto why = rejected_.find({mapped.collection, mapped.key}); why != rejected_.end())
      correction = RecordCorrection{{"held", mapped.collection, mapped.key, why->second}};
    corrections.push_back(*std::move(correction));
  }
}

void SourceRemap::add_finding(RemapRun& run, RecordCorrection correction) const {
  const RemapFinding& finding = correction.finding;
  if (finding.outcome == "changed" && exported_.contains(finding.collection))
    run.count("in", correction.stays_finished ? "finished" : "exported");
  run.add("in", std::move(correction.finding));
}

// Commits the page's writes in batches, each together with its counts. The other findings follow
// with the position. A page that is planned again therefore counts nothing twice.
Result<Step> SourceRemap::correct_page() {
  std::vector<RecordCorrection> corrections;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    for (const RawMessage& message : page_->messages) plan_message(*view, message, corrections);
  }
  const auto is_written = [this](const RecordCorrection& one) {
    return !one.write.actions.empty() && !run_.is_dry();
  };
  auto next = corrections.begin();
  const auto unwritten = std::stable_partition(next, corrections.end(), is_written);
  while (next != unwritten) {
    RemapRun run = run_;
    record::Command batch;
    for (std::size_t bytes = 0; next != unwritten && batch.actions.size() < commit_actions_max;) {
      bytes += bytes_of(next->write.actions.front());
      if (bytes > commit_bytes_max && !batch.actions.empty()) break;
      record::append(batch, std::move(next->write));
      add_finding(run, std::move(*next++));
    }
    TRY_ASSIGN(const Step step, commit(std::move(run), std::move(batch)));
    if (step != Step::worked) return step == Step::ended ? step : Step::worked;
  }
  RemapRun run = run_;
  for (; next != corrections.end(); ++next) add_finding(run, std::move(*next));
  const Page page = *std::exchange(page_, std::nullopt);
  rejected_.clear();
  run.set("read", run.number("read") + page.messages.size());
  run.set("position", page.more ? page.position : "");
  if (page.more) return commit(std::move(run));
  if (const auto range = ranges_.upper_bound(run.text("range")); range != ranges_.end())
    run.set("range", *range);
  else
    run.enter("leftovers");
  return commit(std::move(run));
}

// --- Records without a message ---

bool SourceRemap::is_leftover(const std::string& collection, std::string_view key,
                              const Value& stored) const {
  const AdapterDefinition& definition = parts_.definition;
  if (newest_.contains(collection, key)) return false;
  const auto is_writer = [&](const std::string& type) {
    return definition.source->types.at(type)->name() == mapping_name_in(stored);
  };
  if (!collections_.at(collection).ledger)
    return std::ranges::any_of(types_, is_writer) &&
           text_of(origin_in(stored), "system") == definition.name;
  // A ledger entry does not name its mapping, so every type that could have posted it must be read.
  const auto is_unread_poster = [&](const auto& type) {
    return !types_.contains(type.first) &&
           std::ranges::count(type.second->collections(), collection) != 0;
  };
  const Value* data = stored.find("data");
  return data != nullptr && text_of(origin_in(*data), "system") == definition.name &&
         stored.find("reverses") == nullptr && !is_correcting_entry(key) &&
         std::ranges::none_of(definition.source->types, is_unread_poster);
}

Result<Step> SourceRemap::list_leftovers() {
  RemapRun run = run_;
  const auto at = collections_.lower_bound(run.text("range"));
  if (at == collections_.end()) return conclude(std::move(run));
  const std::string& collection = at->first;
  std::size_t examined = 0;
  {
    TRY_ASSIGN(const auto view, parts_.port.view());
    view->scan_records(
        collection, "", run_.text("position"),
        [&](std::string_view key, const record::Record& row) {
          if (!row.tombstone && row.created_revision <= began_ &&
              is_leftover(collection, key, json::parse(row.value.view()).value_or(Value{})))
            run.add("in", {"leftover", collection, std::string{key}});
          run.set("position", std::string{key});
          return ++examined < leftovers_per_step_max;
        });
  }
  run.set("read", run.number("read") + examined);
  if (examined == leftovers_per_step_max) return commit(std::move(run));
  if (std::next(at) == collections_.end()) return conclude(std::move(run));
  run.set("range", std::next(at)->first);
  run.set("position", "");
  return commit(std::move(run));
}

Result<Step> SourceRemap::conclude(RemapRun run) {
  const std::string asked = run.argument("type");
  if (asked.empty() && !parts_.definition.exports.empty())
    run.pass_to_exporter();
  else if (asked.empty() ? types_.empty() : !types_.contains(asked))
    run.fail(run.refusals());
  else
    run.finish();
  return commit(std::move(run));
}

}  // namespace mainstay::integration
