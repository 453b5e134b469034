// A batch is built in these steps:
//
//   1. Each turn gets a Draft of its own, whose `batch_` points to the batch's Draft.
//   2. A read looks in the turn's writes, then in the batch, and then in the replica (Records).
//   3. absorb() moves the turn's reads and writes into the batch's Draft, as one step.
//   4. command() turns the batch's reads into conditions, and adds the actions of all steps.
//
// For example, if the first turn writes a record and the second turn reads it, the second turn sees
// the uncommitted value. That read adds no condition, because both turns are in the same command.
//
// MUTANT() is false, except in test builds that plant a bug on purpose.
#include "runtime/actor/draft.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/entry_wording.hpp"
#include "runtime/record/ledger.hpp"

namespace mainstay::actor {

namespace {

// The "- 2" leaves room for the two conditions that the service host adds to reject the writes of
// an outdated instance. The "+ 2" allows for a turn's reads of its own message and state.
constexpr std::size_t batch_rows_max = limits::transaction_checks_max - 2;
constexpr std::size_t turn_conditions_max = 200 + 2;
constexpr std::size_t turn_written_bytes_max = 768 * limits::kib;
constexpr std::size_t batch_written_bytes_max = 900 * limits::kib;
constexpr std::size_t read_bytes_max = 4 * limits::mib;

// Returns true only if a deliberate bug (MUTANT) is enabled that omits this kind of condition.
// Tests use these bugs to prove that they would detect the omission. In a normal build, every
// MUTANT() is false.
bool is_unchecked(const std::string& collection, const std::string& key, bool is_state) {
  if (is_state) return MUTANT(actor_state_unchecked);
  // An actor kind's internal records are in a "hub-" collection. Their keys start with 'c' for a
  // client's call and its stored result (receipt), 't' for a timer, and 'm' for a message.
  if (!collection.starts_with("hub-")) return MUTANT(actor_record_unchecked);
  if (key.starts_with('c')) return MUTANT(actor_receipt_unchecked);
  return key.starts_with('t') ? MUTANT(actor_timer_unchecked) : MUTANT(actor_message_unchecked);
}

bool is_unchecked(record::RangeKind kind) {
  if (kind == record::RangeKind::records) return MUTANT(actor_list_unchecked);
  if (kind == record::RangeKind::index) return MUTANT(actor_find_unchecked);
  return MUTANT(actor_balance_unchecked) || MUTANT(actor_balance_may_rise);
}

// Gives every write of a record the value of that record's last write in the command. This is a
// deliberate bug (MUTANT), which only tests enable.
void keep_last_values(record::Command& command) {
  std::map<std::pair<std::string, std::string>, Bytes> last;
  for (const auto& action : command.actions)
    if (!action.value.empty()) last[{action.collection, action.key}] = action.value;
  for (auto& action : command.actions)
    if (!action.value.empty()) action.value = last[{action.collection, action.key}];
}

}  // namespace

Result<const record::Declaration*> Records::declaration(const std::string& collection) {
  TRY_ASSIGN(const auto found,
             or_wait(look_up(record::system_collection::collections, collection)));
  if (!found.record || found.record->tombstone)
    return fail(Errc::not_ready, "the collection '" + collection + "' does not exist. Create it");
  auto& [revision, parsed] = parsed_[collection];
  if (revision != found.record->revision) {
    TRY_ASSIGN(parsed, or_wait(record::parse_declaration(found.record->value.view())));
    revision = found.record->revision;
  }
  return &parsed;
}

Result<Draft::Read> Draft::read_stored(const Name& name) {
  if (batch_ != nullptr) {
    if (const auto at = batch_->writes_.find(name); at != batch_->writes_.end())
      return Read{at->second.value, 0, true};
    if (const auto at = batch_->reads_.find(name); at != batch_->reads_.end())
      return Read{at->second.value, 0, true};
  }
  TRY_ASSIGN(const auto found, or_wait(records_.look_up(name.first, name.second)));
  if (!found.record) return Read{};
  stamp_ = std::max(stamp_, found.record->stamp);
  revision_ = std::max(revision_, found.record->revision);
  return found.record->tombstone ? Read{} : Read{found.record->value, found.record->version};
}

Result<Bytes> Draft::read(const Name& name) {
  if (const auto known = reads_.find(name); known != reads_.end()) return known->second.value;
  TRY_ASSIGN(Read seen, read_stored(name));
  read_bytes_ += seen.value.size();
  return reads_.emplace(name, std::move(seen)).first->second.value;
}

Result<Bytes> Draft::get(const std::string& collection, const std::string& key) {
  const Name name{collection, key};
  if (const auto written = writes_.find(name); written != writes_.end())
    return written->second.value;
  return read(name);
}

Result<bool> Draft::peek(const std::string& collection, const std::string& key) {
  const Name name{collection, key};
  if (writes_.contains(name)) return true;
  TRY_ASSIGN(const Read seen, read_stored(name));
  return !seen.value.empty();
}

Result<Bytes> Draft::peek_before(const std::string& collection, const std::string& key) {
  TRY_ASSIGN(const Read seen, read_stored({collection, key}));
  return seen.value;
}

Result<record::LedgerDeclaration> Draft::ledger_of(const std::string& name) {
  TRY_ASSIGN(const auto* declared, records_.declaration(name));
  if (declared->ledger) return *declared->ledger;
  return fail(Errc::invalid_argument, "the collection '" + name + "' is not a ledger");
}

void Draft::write(const Name& name, Bytes value, bool is_entry) {
  // A record keeps the position of its first write, even if the turn writes it again.
  const Write first{{}, is_entry, writes_.size()};
  writes_.try_emplace(name, first).first->second.value = std::move(value);
}

void Draft::put(const std::string& collection, const std::string& key, std::string value) {
  write({collection, key}, Bytes{std::move(value)});
}

// A command cannot delete a missing record, so the draft first reads whether the record exists.
Result<void> Draft::remove(const std::string& collection, const std::string& key) {
  const Name name{collection, key};
  TRY(read(name));
  write(name, {});
  return {};
}

Result<void> Draft::post(const std::string& ledger, const std::string& id,
                         const std::string& entry) {
  TRY_ASSIGN(const auto declared, ledger_of(ledger));
  const auto parsed = record::parse_entry(declared, id, entry);
  if (!parsed) return fail(parsed.error().code, record::worded_as_rule(parsed.error().message));
  for (const auto& [end, change] : {std::pair{&parsed->from, parsed->quantity.negated()},
                                    std::pair{&parsed->to, parsed->quantity}}) {
    TRY_ASSIGN(const std::string position, record::position_of(declared, *end));
    Decimal& moved = movements_[{ledger, position}];
    TRY_ASSIGN(moved, moved.plus(change));
  }
  // Store the normalized entry, so that later reads see it as it will be stored.
  write({ledger, id}, Bytes{MUTANT(actor_entry_read_as_posted) ? entry : to_json(*parsed)}, true);
  return {};
}

void Draft::discard_writes() {
  writes_.clear();
  movements_.clear();
}

std::size_t Draft::written_bytes() const {
  std::size_t bytes = 0;
  for (const auto& [name, write] : writes_)
    bytes += name.first.size() + name.second.size() + write.value.size();
  return bytes;
}

Result<void> Draft::check_size() const {
  if (reads_.size() > turn_conditions_max || read_bytes_ > read_bytes_max)
    return fail(Errc::too_large, "a turn can read at most 200 records with 4 MiB in total");
  if (queries_.size() > record::command_ranges_max)
    return fail(Errc::too_large, "a turn can make at most 1,000 queries");
  if (written_bytes() > turn_written_bytes_max)
    return fail(Errc::too_large, "a turn can write at most 768 KiB");
  return {};
}

bool Draft::is_current() const {
  return std::ranges::none_of(reads_, [this](const auto& seen) {
    return batch_->writes_.contains(seen.first) || batch_->reads_.contains(seen.first);
  });
}

bool Draft::can_absorb(const Draft& turn) const {
  // A turn does not fit if adding its ledger movements would overflow a sum.
  for (const auto& [name, change] : turn.movements_)
    if (const auto sum = movements_.find(name);
        sum != movements_.end() && !sum->second.plus(change))
      return false;
  return reads_.size() + turn.reads_.size() <= batch_rows_max &&
         queries_.size() + turn.queries_.size() <= record::command_ranges_max &&
         actions_.size() + turn.writes_.size() <= batch_rows_max &&
         action_bytes_ + turn.written_bytes() <= batch_written_bytes_max &&
         read_bytes_ + turn.read_bytes_ <= read_bytes_max;
}

void Draft::add_step(const Draft& turn) {
  using record::ActionKind;
  const std::size_t start = actions_.size();
  std::vector<const std::pair<const Name, Write>*> ordered(turn.writes_.size());
  for (const auto& one : turn.writes_) ordered[one.second.order] = &one;
  // Writes keep the handler's order, which readers of the change feed see. Deletions from a
  // collection with a record limit move to the front, so that they make room first.
  std::stable_partition(ordered.begin(), ordered.end(), [this](const auto* one) {
    if (!one->second.value.empty() || one->first.first.starts_with("hub-")) return false;
    const auto declared = records_.declaration(one->first.first);
    return declared && (*declared)->records_max != 0;
  });
  for (const auto* one : ordered) {
    const auto& [name, written] = *one;
    if (!written.value.empty())
      actions_.push_back({written.is_entry ? ActionKind::post : ActionKind::put, name.first,
                          name.second, written.value});
    // An empty value is a deletion, which is needed only if the record existed.
    else if (!turn.reads_.at(name).value.empty())
      actions_.push_back({ActionKind::remove, name.first, name.second, {}});
  }
  if (start != 0 && start != actions_.size() && !MUTANT(actor_batch_is_one_commit))
    steps_.push_back(static_cast<std::uint32_t>(start));
  action_bytes_ += turn.written_bytes();
}

Draft::Extent Draft::absorb(Draft&& turn) {
  add_step(turn);
  std::erase_if(turn.reads_, [](const auto& seen) { return seen.second.is_from_batch; });
  reads_.merge(turn.reads_);
  for (Query& one : turn.queries_)
    if (known_query(one.range) == nullptr) queries_.push_back(std::move(one));
  // merge() leaves behind the records that the batch has already written. The turn's values then
  // replace them.
  writes_.merge(turn.writes_);
  for (auto& [name, write] : turn.writes_) writes_[name] = std::move(write);
  for (const auto& [name, change] : turn.movements_) {
    Decimal& sum = movements_[name];
    sum = sum.plus(change).value_or(sum);
  }
  read_bytes_ += turn.read_bytes_;
  stamp_ = std::max(stamp_, turn.stamp_);
  revision_ = std::max(revision_, turn.revision_);
  return {MUTANT(actor_rejected_step_replies) ? 0 : actions_.size(), steps_.size()};
}

record::Command Draft::command() const {
  record::Command command;
  for (const auto& [name, seen] : reads_) {
    // `is_state` is true if the collection holds actor states, which is the case if it has a mail
    // collection. The value matters only for the deliberate bugs (MUTANT) that tests enable.
    const bool is_state = (MUTANT(actor_state_unchecked) || MUTANT(actor_record_unchecked)) &&
                          records_.declaration("hub-mail-" + name.first);
    if (is_unchecked(name.first, name.second, is_state)) continue;
    record::Condition condition;
    condition.must_be_absent = seen.version == 0;
    if (seen.version != 0) condition.version_is = seen.version;
    command.checks.push_back({name.first, name.second, std::move(condition)});
  }
  for (const auto& [range, rows] : queries_) {
    if (!is_unchecked(range.kind)) command.ranges.push_back({range, rows->digest});
    // This deliberate bug requires only that a single balance has not fallen.
    if (MUTANT(actor_balance_may_rise) && range.limit == 1 && !rows->quantities.empty())
      command.balances.push_back({range.collection, range.dimensions, rows->quantities.front()});
  }
  command.actions = actions_;
  command.steps = steps_;
  if (MUTANT(actor_batch_keeps_last_value)) keep_last_values(command);
  return command;
}

}  // namespace mainstay::actor
