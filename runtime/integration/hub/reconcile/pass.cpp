// run() works in three phases:
//
//   1. take() maps each external object, and compares it with its record or adds it to a balance.
//   2. Records that the external system did not return are reported, or the balances are compared.
//   3. find_waiting() and settle() set aside the differences that a change in transit explains.
//
// `what_` is the [[reconcile]] table of the adapter's definition. Adapter::observe() returns the
// external objects in pages, and differences() compares two values field by field. The "cut" is the
// start of the pass minus the setting `settle`. Later changes may still be on their way. A ledger
// entry moves a quantity between two balances, its ends `from` and `to`.
#include "runtime/integration/hub/reconcile/pass.hpp"

#include <algorithm>

#include "runtime/base/ids.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/final_status.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/outbound/open_rest.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

constexpr std::string_view quantity_name = "quantity";

std::string scalar_of(const Value& object, std::string_view name) {
  const Value* member = object.is(Type::object) ? object.find(name) : nullptr;
  return member != nullptr && (member->is(Type::string) || member->is(Type::number))
             ? member->text()
             : std::string{};
}

std::uint64_t millis_of(WallTime time) {
  const auto millis = std::chrono::duration_cast<Millis>(time.time_since_epoch()).count();
  return millis < 0 ? 0 : static_cast<std::uint64_t>(millis);
}

// Returns whether the commit with this revision is later than `millis`. A commit that has left the
// change feed counts as earlier.
bool came_after(const record::StateReader& view, record::Revision revision, std::uint64_t millis) {
  if (revision == 0 || revision <= view.counters().floor) return false;
  bool is_later = false;
  view.scan_commits(revision - 1, [&](const record::Commit& commit) {
    is_later = record::read_time_state(view).time_of(commit) > millis;
    return false;
  });
  return is_later;
}

// Returns the last revision that was committed at or before `millis`, by binary search.
record::Revision revision_until(const record::StateReader& view, std::uint64_t millis) {
  record::Revision low = view.counters().floor, high = view.counters().revision;
  while (low < high) {
    const record::Revision middle = high - (high - low) / 2;
    if (came_after(view, middle, millis))
      high = middle - 1;
    else
      low = middle;
  }
  return low;
}

// Returns whether the hub withdraws this order from the receiver, which may then rightly lack it.
bool is_withdrawn_from(const AdapterDefinition& receiver, const std::string& collection,
                       std::string_view key, const Value& order) {
  const auto instructs = [&collection](const ExportDefinition& one) {
    return one.takes_instruction && one.collection == collection;
  };
  return collection.ends_with("orders") && !key.starts_with(receiver.name + "/") &&
         std::ranges::any_of(receiver.exports, instructs) &&
         due_of(collection, order) == Due::withdrawal;
}

// Returns whether the external system may have archived this finished document. A system that gets
// plain copies of other systems' records, such as a reporting database, must keep them.
bool may_be_archived(const AdapterDefinition& system, const std::string& collection,
                     std::string_view key, const Value& document) {
  const auto copies = [&collection](const ExportDefinition& one) {
    return !one.takes_instruction && one.collection == collection;
  };
  return has_final_status(document) &&
         (key.starts_with(system.name + "/") || std::ranges::none_of(system.exports, copies) ||
          text_of(origin_in(document), "system") == system.name);
}

// Corrects the key of a production order by searching for its number. An MES reports only that
// number, and the ERP's mapping may have built the key differently.
void find_job_by_number(const record::StateReader& view, MappedRecord& job) {
  const std::string system = system_prefix(job.key), number = text_of(job.value, "order");
  if (job.key != system + key_part(number) || view.find_record(job.collection, job.key)) return;
  std::vector<std::string> keys;
  scan_by(view, job.collection, "order", number, system,
          [&](std::string_view key, const Value&, const record::Record&) {
            if (key.starts_with(system)) keys.emplace_back(key);
            return true;
          });
  if (keys.size() == 1) job.key = keys.front();
}

}  // namespace

ReconcilePass::ReconcilePass(const AdapterDefinition& definition, const ReconcileDefinition& what,
                             ExtendedAdapter& adapter, cluster::Port& port)
    : definition_{definition}, what_{what}, adapter_{adapter}, port_{port} {
  const auto pointers = [](Where texts) {
    for (auto& [pointer, value] : texts)
      if (!pointer.starts_with('/')) pointer.insert(0, 1, '/');
    return texts;
  };
  where_ = pointers(what.where);
  except_ = pointers(what.except);
}

bool ReconcilePass::takes_part(const Value& value) const {
  return integration::takes_part(value, where_, except_);
}

Result<void> ReconcilePass::begin() {
  result_.cut = port_.wall() - what_.settle;
  TRY_ASSIGN(const auto view, port_.view());
  const auto declared = find_value(*view, record::system_collection::collections, what_.collection);
  if (!declared)
    return fail(Errc::not_found, "there is no collection '" + what_.collection + "' to reconcile");
  TRY_ASSIGN(record::Declaration declaration, record::parse_declaration(json::to_text(*declared)));
  ledger_ = std::move(declaration.ledger);
  if (what_.balances && !ledger_)
    return fail(Errc::invalid_argument,
                "collection '" + what_.collection + "' is not a ledger, so it has no balances");
  return {};
}

Result<PassResult> ReconcilePass::run() {
  TRY(begin());
  std::string after;
  do {
    TRY_ASSIGN(const ObservedPage page, adapter_.observe(what_.kind, after));
    for (const Observed& observed : page.items) TRY(take(observed));
    if (!page.next.empty() && page.next == after)
      return fail(Errc::internal,
                  "the reconciliation cannot continue, because the adapter keeps returning the "
                  "same page (cursor '" +
                      after + "')");
    after = page.next;
  } while (!after.empty());
  TRY_ASSIGN(const auto view, port_.view());
  std::optional<WallTime> observed = stated_cutoff_;
  if (!observed) observed = adapter_.observed_at();
  const WallTime known_until = std::min(result_.cut, observed.value_or(result_.cut));
  // If the external data is an earlier snapshot, balances can be rolled back to its time. Records
  // cannot, so those that have changed since count as pending.
  if (what_.balances) {
    find_warehouses(*view);
    TRY(sum_balances(*view));
    TRY(compare_balances(*view, observed));
  } else {
    TRY(find_unseen(*view));
    check_origin(*view);
    result_.cut = known_until;
  }
  find_waiting(*view);
  settle(*view);
  result_.cut = known_until;
  return std::move(result_);
}

Result<void> ReconcilePass::add(Difference difference) {
  if (result_.differences.size() >= limits::discrepancies_max &&
      !result_.differences.contains(difference.key))
    return fail(Errc::too_large, "the reconciliation found more than " +
                                     std::to_string(limits::discrepancies_max) +
                                     " discrepancies and stopped. Check the settings 'mapping' and "
                                     "'kind' in its [[reconcile]] table");
  std::string key = difference.key;
  result_.differences.insert_or_assign(std::move(key), std::move(difference));
  return {};
}

Result<void> ReconcilePass::take(const Observed& observed) {
  const MapContext context{definition_.name, observed.id, "", time_text(port_.wall())};
  auto mapped = what_.mapping->apply(observed.document, context);
  // An object that the mapping rejects is a difference. The error takes the place of its value.
  // The ID of a file's row changes with each file, so its content identifies the object.
  if (!mapped)
    return add({DifferenceKind::unexpected,
                definition_.capabilities.exchanges_files
                    ? hex_of(xxh3_128(json::canonical_text(observed.document)))
                    : observed.id,
                observed.id,
                {{"", Value{}, Value::string(mapped.error().message)}}});
  TRY_ASSIGN(const auto view, port_.view());
  for (MappedRecord& record : mapped->records) {
    if (record.collection != what_.collection) continue;
    if (record.collection == "production_orders") find_job_by_number(*view, record);
    if (what_.balances) {
      TRY(take_balance(record, observed.id));
    } else {
      TRY(take_record(*view, record, observed.id));
    }
  }
  return {};
}

// Normalizes a ledger entry to its stored form, so that equal quantities have equal text.
Value ReconcilePass::compared_value(const MappedRecord& mapped) const {
  if (!ledger_) return mapped.value;
  const auto entry = record::parse_entry(*ledger_, mapped.key, json::to_text(mapped.value));
  if (!entry) return mapped.value;
  auto stored = json::parse(record::to_json(*entry));
  return stored ? *std::move(stored) : mapped.value;
}

Result<void> ReconcilePass::take_record(const record::StateReader& view, const MappedRecord& mapped,
                                        const std::string& id) {
  const Value there = compared_value(mapped);
  const auto record = view.find_record(what_.collection, mapped.key);
  const bool live = record && !record->tombstone;
  Value here = live ? json::parse(record->value.view()).value_or(Value{}) : Value{};
  // A receiver that has got only an order's open rest is compared with that rest.
  if (live)
    deduct_delivered_part(
        delivered_part_of(view, definition_.name, {what_.collection, mapped.key, *record}),
        what_.collection, here);
  // A purged record is expected to remain in the external system.
  if (!live && purge_mark(view, what_.collection, mapped.key)) return {};
  has_record_of_object_ = has_record_of_object_ || live;
  const bool again = !seen_.insert(xxh3_128(mapped.key)).second;
  if (seen_.size() > limits::reconcile_items_max)
    return fail(Errc::too_large, "the reconciliation compares more than " +
                                     std::to_string(limits::reconcile_items_max) +
                                     " items, which is the limit. Divide the data among several "
                                     "[[reconcile]] tables in the adapter definition");
  using Operation = MappedRecord::Operation;
  // With a merge mapping, several documents may each supply part of one record. Otherwise the
  // object is a duplicate.
  if (again && mapped.operation != Operation::merge)
    return add({DifferenceKind::unexpected,
                mapped.key,
                id,
                {{"", live ? Value::string("once") : Value{}, Value::string("more than once")}}});
  if (mapped.operation == Operation::remove) {
    if (!live || !takes_part(here)) return {};
    return add({DifferenceKind::missing_there, mapped.key, id, {}});
  }
  if (!takes_part(there) && !(live && takes_part(here))) return {};
  if (!live) {
    const bool removed = record && record->tombstone;
    return add({removed ? DifferenceKind::unexpected : DifferenceKind::missing_here, mapped.key, id,
                differences(Value::object(), there, what_.fields)});
  }
  std::vector<std::string> selecting;
  // The external system has the object although the filter excludes the hub's record, so the
  // filter's fields are compared too.
  if (!takes_part(here))
    for (const Where* texts : {&where_, &except_})
      for (const auto& [pointer, value] : *texts) selecting.push_back(pointer);
  auto fields = differences(here, there, what_.fields, selecting);
  if (fields.empty()) {
    result_.equal += again ? 0 : 1;
    return {};
  }
  return add({DifferenceKind::differs, mapped.key, id, std::move(fields)});
}

Result<void> ReconcilePass::find_unseen(const record::StateReader& view) {
  Result<void> failed;
  view.scan_records(what_.collection, "", "",
                    [&](std::string_view key, const record::Record& record) {
                      if (record.tombstone || seen_.contains(xxh3_128(key))) return true;
                      if (MUTANT(absent_record_not_named)) return true;
                      const auto value = json::parse(record.value.view());
                      if (!value || !takes_part(*value)) return true;
                      if (is_withdrawn_from(definition_, what_.collection, key, *value) ||
                          may_be_archived(definition_, what_.collection, key, *value))
                        return true;
                      failed = add({DifferenceKind::missing_there, std::string{key}, "", {}});
                      return failed.has_value();
                    });
  return failed;
}

// Detects a filter on /origin/system that no record matches, which usually means a wrong adapter
// name. Other filters, such as one by status, may correctly select nothing.
void ReconcilePass::check_origin(const record::StateReader& view) {
  Where origin = where_;
  std::erase_if(origin, [](const auto& one) { return !one.first.ends_with("/origin/system"); });
  if (origin.empty() || seen_.empty() || result_.equal != 0 || !result_.differences.empty()) return;
  const Where own{{origin.front().first, definition_.name}};
  bool has_origin = false, has_own = false;
  scan_rows(view, what_.collection, "", [&](std::string_view, const Value& value) {
    has_origin = integration::takes_part(value, origin);
    has_own = has_own || integration::takes_part(value, own);
    return !has_origin;
  });
  // Without any record of the external objects, the first import is still to come. The name may be
  // right, but nothing is verified yet.
  if (!has_origin && !has_own && !has_record_of_object_) {
    if (definition_.source && std::ranges::count(origin, own.front()) != 0)
      result_.pending = result_.held = seen_.size();
    return;
  }
  result_.lacks_origin = !has_origin;
}

// Returns the key of a balance: the values of the reported dimensions, joined with '/'.
std::string ReconcilePass::group_of(const record::Dimensions& dimensions) const {
  std::string group;
  for (const auto& [name, value] : dimensions)
    if (!dimensions_ || dimensions_->contains(name))
      group += (group.empty() ? "" : "/") + key_part(compared_as(name, value));
  return group;
}

Result<void> ReconcilePass::take_cutoff(const Value& balance, const std::string& id) {
  const std::string stated = scalar_of(balance, "time");
  if (stated.empty()) return {};
  const auto time = time_of(stated);
  if (!time || *time != stated_cutoff_.value_or(*time))
    return fail(Errc::invalid_argument,
                "the field 'time' must be the cutoff time of the whole list, but the balance '" +
                    id + "' has an invalid or a different time: '" + stated + "'");
  stated_cutoff_ = time;
  return {};
}

Result<void> ReconcilePass::take_balance(const MappedRecord& mapped, const std::string& id) {
  TRY(take_cutoff(mapped.value, id));
  if (locations_.size() < limits::reconcile_items_max)
    locations_.insert(scalar_of(mapped.value, "location"));
  if (!takes_part(mapped.value)) return {};
  std::set<std::string> names;
  record::Dimensions dimensions;
  for (const std::string& name : ledger_->dimensions) {
    if (!mapped.value.is(Type::object) || mapped.value.find(name) == nullptr) continue;
    names.insert(name);
    dimensions.emplace_back(name, scalar_of(mapped.value, name));
  }
  if (names.empty() || (dimensions_ && *dimensions_ != names))
    return fail(Errc::invalid_argument,
                "cannot compare the ledger balances. The mapping must give every balance the same "
                "dimension fields, but the fields of the balance '" +
                    id + "' are missing or different");
  dimensions_ = std::move(names);
  auto quantity = Decimal::parse(scalar_of(mapped.value, quantity_name));
  if (!quantity) return fail(Errc::invalid_argument, "the balance of '" + id + "' has no quantity");
  Sum& sum = sum_at(dimensions);
  TRY_ASSIGN(sum.there, sum.there.plus(*quantity));
  sum.id = id;
  if (sums_.size() > limits::reconcile_items_max)
    return fail(Errc::too_large, "the reconciliation exceeds the limit of " +
                                     std::to_string(limits::reconcile_items_max) + " balances");
  return {};
}

Result<void> ReconcilePass::sum_balances(const record::StateReader& view) {
  // Despite its name, `failed` converts to true while there is no error.
  Result<void> failed;
  view.scan_balances(
      what_.collection, "", "", [&](std::string_view position, const record::Balance& balance) {
        const record::Dimensions dimensions = record::dimensions_of(*ledger_, position);
        if (!takes_part_at(dimensions)) return true;
        Sum& sum = sum_at(dimensions);
        for (const auto& [name, unit] : dimensions)
          if (name == "unit") failed = add_amount(sum.parts, {balance.quantity, unit});
        auto here = sum.here.plus(balance.quantity);
        if (!here) failed = Failure{here.error()};
        if (here) sum.here = *here;
        sum.revision = std::max(sum.revision, balance.revision);
        if (failed && sums_.size() > limits::reconcile_items_max)
          failed =
              fail(Errc::too_large, "the reconciliation exceeds the limit of " +
                                        std::to_string(limits::reconcile_items_max) + " balances");
        return failed.has_value();
      });
  return failed;
}

// Returns whether the entry is later than `summed_until_`. An entry that has only a date is placed
// at the end of that day. No entry is placed later than the time at which it was stored.
bool ReconcilePass::is_later_entry(const Value& data, const record::Record& stored) const {
  WallTime time = fact_time(data, stored);
  if (json::find(data, "/extension/day") != nullptr ||
      time == std::chrono::floor<std::chrono::days>(time))
    time += std::chrono::days{1};
  return std::min(time, WallTime{Millis{stored.stamp.millis}}) > summed_until_;
}

Result<void> ReconcilePass::undo_later_entries(const record::StateReader& view, WallTime time) {
  summed_until_ = time;
  const auto add_to = [this](const record::Dimensions& end,
                             const Decimal& quantity) -> Result<void> {
    if (!takes_part_at(end)) return {};
    Sum& sum = sum_at(end);
    for (const auto& [name, unit] : end)
      if (name == "unit") TRY(add_amount(sum.parts, {quantity, unit}));
    TRY_ASSIGN(sum.here, sum.here.plus(quantity));
    return {};
  };
  Result<void> done;
  view.scan_commits(revision_until(view, millis_of(time)), [&](const record::Commit& commit) {
    for (const record::Change& change : commit.changes) {
      if (change.collection != what_.collection) continue;
      const auto stored = view.find_record(what_.collection, change.key);
      if (!stored || stored->revision != commit.revision) continue;
      const auto entry = record::parse_entry(*ledger_, change.key, stored->value.view());
      if (!entry || !is_later_entry(entry->data, *stored)) continue;
      if (done) done = add_to(entry->from, entry->quantity);
      if (done) done = add_to(entry->to, entry->quantity.negated());
    }
    return done.has_value();
  });
  return done;
}

// Compares the balances. If the external data is a snapshot from the time `observed`, the hub's
// balances are also rolled back to that time. A match with either the rolled-back or the current
// balance counts as equal, because the snapshot may include undated entries that the hub received
// later.
Result<void> ReconcilePass::compare_balances(const record::StateReader& view,
                                             std::optional<WallTime> observed) {
  // merge_units() changes `sums_`, so `other` keeps an unmerged copy for a possible rollback.
  Sums other = observed ? sums_ : Sums{};
  merge_units(view);
  const auto agrees = [](const Sums::value_type& one) {
    return one.second.here == one.second.there;
  };
  if (observed && !std::ranges::all_of(sums_, agrees)) {
    // The swap puts the unmerged copy back into `sums_`, which is then rolled back. `other`
    // receives the merged current balances.
    sums_.swap(other);
    TRY(undo_later_entries(view, *observed));
    merge_units(view);
  }
  for (const auto& [group, sum] : sums_) {
    const auto current = other.find(group);
    if (sum.here == sum.there || (current != other.end() && agrees(*current))) {
      ++result_.equal;
      continue;
    }
    DifferenceKind kind = DifferenceKind::differs;
    if (sum.id.empty()) kind = DifferenceKind::missing_there;
    if (sum.here.is_zero()) kind = DifferenceKind::missing_here;
    TRY(add({kind,
             group,
             sum.id,
             {{"/quantity", Value::string(sum.here.to_string()),
               Value::string(sum.there.to_string())}}}));
  }
  return {};
}

// Marks a record whose change has not reached the external system yet. The differences that it
// causes count as pending.
void ReconcilePass::mark_in_transit(const record::StateReader& view, const std::string& key) {
  if (!what_.balances) {
    waiting_.insert(key);
    return;
  }
  const auto record = view.find_record(what_.collection, key);
  if (!record || record->tombstone) return;
  const auto entry = record::parse_entry(*ledger_, key, record->value.view());
  if (!entry) return;
  position_waits(entry->from);
  position_waits(entry->to);
}

void ReconcilePass::letter_waits(const record::StateReader& view, const LetterRow& letter) {
  if (letter.is_about_facts()) return;
  if (letter.direction == "out") {
    const auto effect = find_effect(view, effect_key(definition_.name, letter.id));
    if (effect && effect->source_collection == what_.collection)
      mark_in_transit(view, effect->source_key);
    return;
  }
  // For other dead letters, the affected records are found by mapping the stored message. If that
  // fails, a difference can be linked only through the message's ID or ordering key.
  waiting_ids_.insert(letter.id);
  waiting_ids_.insert(letter.subject);
  if (!definition_.source) return;
  const auto mapping = definition_.source->types.find(letter.type);
  if (mapping == definition_.source->types.end()) return;
  const auto documents = adapter_.decode(
      {letter.id, letter.version, letter.type, letter.subject, letter.content_type, letter.body});
  if (!documents) return;
  MapContext context{definition_.name, letter.id, letter.version, letter.first};
  context.topic = topic_in(letter.content_type);
  for (const Value& document : *documents) {
    const auto mapped = mapping->second->apply(document, context);
    if (!mapped) continue;
    for (const MappedRecord& record : mapped->records) {
      if (record.collection != what_.collection) continue;
      if (!what_.balances) {
        waiting_.insert(record.key);
        continue;
      }
      const auto entry = record::parse_entry(*ledger_, record.key, json::to_text(record.value));
      if (!entry) continue;
      position_waits(entry->from);
      position_waits(entry->to);
    }
  }
}

void ReconcilePass::find_waiting(const record::StateReader& view) {
  if (result_.differences.empty()) return;
  scan_open(view, hub::effects, definition_.name,
            [&](std::string_view, const Value& value, const record::Record&) {
              const auto effect = effect_row(value);
              if (effect && effect->source_collection == what_.collection)
                mark_in_transit(view, effect->source_key);
              return true;
            });
  scan_open(view, hub::letters, definition_.name,
            [&](std::string_view, const Value& value, const record::Record&) {
              if (const auto letter = letter_row(value)) letter_waits(view, *letter);
              return true;
            });
}

bool ReconcilePass::changed_lately(const record::StateReader& view, const std::string& key) const {
  const std::uint64_t cut = millis_of(result_.cut);
  if (what_.balances) {
    const auto sum = sums_.find(key);
    return sum != sums_.end() && came_after(view, sum->second.revision, cut);
  }
  const auto record = view.find_record(what_.collection, key);
  return record && record->stamp.millis > cut &&
         record::read_time_state(view).time_of(*record) > cut;
}

void ReconcilePass::settle(const record::StateReader& view) {
  std::erase_if(result_.differences, [&](const auto& item) {
    const Difference& difference = item.second;
    const auto sum = sums_.find(difference.key);
    const bool held = waiting_.contains(difference.key) ||
                      (sum != sums_.end() && waiting_families_.contains(sum->second.family)) ||
                      (!difference.id.empty() && waiting_ids_.contains(difference.id));
    if (!held && !changed_lately(view, difference.key)) return false;
    ++result_.pending;
    result_.pending_keys.insert(difference.key);
    result_.held += held ? 1 : 0;
    return true;
  });
}

}  // namespace mainstay::integration
