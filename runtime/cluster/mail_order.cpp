// Every function here works on Row::queue, which has one of these forms:
//
//   m/SLOT/TIME-MAJORMINOR  a waiting message. MAJOR has 16 hex digits, and MINOR has 12.
//   d/TIME-CHECKSUM         a dead letter. TIME is the time of its first failure.
//
// Row::former_queue holds the other form. A dead letter keeps its position as a message there, and
// a retried message keeps its position as a dead letter.
//
// The helpers come from mail.hpp. message_queue() builds the first form, address_of() splits a
// Row::name into the actor's key and the message's ID, and scan() and find() read stored rows.
#include "runtime/cluster/mail_order.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::cluster::mail {

namespace {

// A "line" is the sequence of one actor's dead letters, either all of them (Line::actor) or those
// from one sender (Line::sender). Returns the text that identifies the row's line, or "" if the row
// has no such line. The text consists of the actor's key and, for a sender line, the sender. Each
// key in LetterLines::names_ starts with it.
//
// A letter without a method only reports a problem, and is in no line. Timers and messages from
// clients have no sender line.
std::string line_of_message(Line line, const Row& row) {
  if (row.method.empty() || (line == Line::sender && row.sender.empty())) return {};
  return fmt::format("{}\n{}\n", address_of(row.name).key, line == Line::sender ? row.sender : "");
}

// Returns the key that orders the row among its actor's dead letters. The letters from one sender
// (Line::sender) are sorted by delivery order (`sort_key`). The list of all letters (Line::actor)
// is sorted by time of failure. In that list, a retried message keeps the position of its dead
// letter, and any other message gets "~", which sorts last.
std::string sort_key_in_line(Line line, const Row& row, const std::string& sort_key) {
  if (line == Line::sender) return sort_key + row.name;
  if (row.is(Lane::dead)) return row.queue;
  return row.former_queue.empty() ? "~" : row.former_queue;
}

// Classifies the retry of a letter that holds a record change, by comparing it with the current
// record. The flags Row::is_overtaken and Row::is_superseded are not enough, because they are set
// only when the actor handles a later message. Some changes never reach the actor, such as a
// deletion, or a correction of the field that holds the actor's key.
Retry judge_record(const record::StateReader& view, std::string_view kind, const Row& letter) {
  if (is_sent(letter.name)) return Retry::in_order;
  // This letter holds a change to a record that the actor subscribes to, so its `sender` is that
  // record's COLLECTION/KEY. `current` is the record as it is now. `routed` is the letter's own
  // row, which was created when the change was queued for the actor.
  const std::size_t slash = letter.sender.find('/');
  const auto current =
      view.find_record(letter.sender.substr(0, slash), letter.sender.substr(slash + 1));
  const auto routed = view.find_record(collection_of(kind), letter.name);
  if (!current || !routed)
    // One of the two records is missing, so their revisions cannot be compared. The letter may
    // itself report the deletion of the record, whose tombstone has expired. It therefore does not
    // count as outdated.
    return Retry::overtaken;
  // The letter is outdated if the record was written again after the change was queued, which the
  // revisions show.
  //
  // Letters of release 0.7.0, which have no `former_queue`, need a second test. That release may
  // have queued two writes to the record together without marking the first as superseded, and the
  // revisions do not reveal that case. Such a letter is also outdated if the record's last write is
  // later than the time of the letter's change.
  const bool is_outdated = current->revision > routed->created_revision ||
                           (letter.former_queue.empty() &&
                            record::read_time_state(view).time_of(*current) > letter.sent_millis);
  return is_outdated ? Retry::superseded : Retry::in_order;
}

}  // namespace

// A name that starts with 'c' is a client's call. A name that starts with 'm' is either a followed
// change, whose ID is a hash of 32 digits, or an actor's message, whose ID continues with a '-'
// after those digits.
bool is_sent(std::string_view name) {
  return name.starts_with('c') || (name.starts_with('m') && address_of(name).id.find('-') == 32);
}

std::string followed_key(const record::StateReader& view, const std::string& kind,
                         const std::string& collection, const std::string& pointer,
                         const json::Value& value) {
  const json::Value* key = json::find(value, pointer);
  // A ledger entry moves a quantity from one account to another. A field that is equal in both
  // accounts is stored only once, so "/from/item" may have to be read as "/item".
  if (key == nullptr && (pointer.starts_with("/from/") || pointer.starts_with("/to/"))) {
    const auto declared =
        record::find_value(view, record::system_collection::collections, collection);
    if (declared && text_of(*declared, "kind") == "ledger")
      key = json::find(value, pointer.substr(pointer.find('/', 1)));
  }
  if (key != nullptr && key->is(json::Type::string)) return key->text();
  if (key == nullptr || !key->is(json::Type::number)) return {};
  // Removes the trailing zeros of the fraction, so that 7.0 becomes 7. A Decimal has the value
  // units / 10^scale.
  auto number = Decimal::parse(key->text());
  if (!number || !check_key(key->text())) return key->text();
  while (number->scale() != 0 && number->units() % 10 == 0)
    number = Decimal{number->units() / 10, number->scale() - 1};
  const std::string shortest = number->to_string();
  return shortest == key->text() || record::find_value(view, kind, key->text()) ? key->text()
                                                                                : shortest;
}

std::string sort_key_among_changes(const record::TimeState& times, std::string_view name,
                                   std::string_view queue, const record::Record& stored) {
  // A sort key ends with 12 hex digits, which give a change's index within its commit. A first
  // digit of 'f' sorts after all changes.
  constexpr std::uint64_t after_changes = 0xf000'0000'0000;
  // The other 11 digits come from the message's `queue`, and order the messages within one commit.
  constexpr std::size_t count_digits = 11;
  std::string sort_key =
      message_queue(address_of(name).key, {times.time_of(stored), stored.revision, after_changes});
  // A row keeps its own sort key (`queue`) if it is a timer or a change to a subscribed record. It
  // also keeps that key if it was rewritten after its creation. For example, a retried message has
  // already received its sort key from its dead letter.
  if (!is_sent(name) || stored.revision != stored.created_revision ||
      queue.size() != sort_key.size())
    return std::string{queue};
  sort_key.replace(sort_key.size() - count_digits, count_digits,
                   queue.substr(queue.size() - count_digits));
  return std::max(sort_key, std::string{queue});
}

record::Revision revision_of_change(std::string_view queue) {
  // The revision is the 16 hex digits that follow the time in "m/SLOT/TIME-…".
  const std::string_view digits = queue.substr(queue.find('-') + 1, 16);
  record::Revision revision = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), revision, 16);
  return revision;
}

// Release 0.7.0 did not store `former_queue` in a dead letter. Such a letter returns to the
// position given by its time of failure.
std::string former_sort_key(const Row& letter) {
  if (!letter.former_queue.empty()) return letter.former_queue;
  return message_queue(address_of(letter.name).key,
                       {millis_of(letter.queue), 0, crc32c(letter.name)});
}

void LetterLines::update(const record::StateReader& view, std::string_view kind,
                         const Test& is_pending) {
  // `missing` starts with all indexed letters, and keeps only those that are no longer stored.
  auto missing = std::exchange(sort_keys_, {});
  scan(view, kind, queue_prefix(Lane::dead), [&](std::string_view, std::string_view name) {
    if (auto known = missing.extract(std::string{name}))
      sort_keys_.insert(std::move(known));
    else if (const auto letter = find(view, kind, std::string{name}))
      add(*letter);
    return true;
  });
  for (const auto& [name, sort_keys] : missing)
    if (is_pending && is_pending(name))
      sort_keys_[name] = sort_keys;
    else
      for (const std::string& sort_key : sort_keys) names_.erase(sort_key);
}

void LetterLines::add(const Row& letter) {
  std::vector<std::string>& sort_keys = sort_keys_[letter.name];
  for (const std::string& sort_key : std::exchange(sort_keys, {})) names_.erase(sort_key);
  for (const Line line : {Line::actor, Line::sender})
    if (const std::string start = line_of_message(line, letter); !start.empty())
      names_[sort_keys.emplace_back(
          start + sort_key_in_line(line, letter, former_sort_key(letter)))] = letter.name;
}

void LetterLines::each_before(Line line, const Row& message, const std::string& sort_key,
                              const Test& visit) const {
  const std::string start = names_.empty() ? "" : line_of_message(line, message);
  if (start.empty()) return;
  const auto own = names_.lower_bound(start + sort_key_in_line(line, message, sort_key));
  for (std::reverse_iterator at{own}; at != names_.rend() && at->first.starts_with(start); ++at)
    if (!visit(at->second)) return;
}

std::map<std::string, Retry> judge_retries(const record::StateReader& view, std::string_view kind) {
  std::map<std::string, Retry> retries;
  std::vector<Row> letters;
  scan(view, kind, queue_prefix(Lane::dead), [&](std::string_view, std::string_view name) {
    retries.emplace(name, Retry::in_order);
    if (auto letter = find(view, kind, std::string{name})) letters.push_back(*std::move(letter));
    return true;
  });
  // The outer loop makes two passes. The first groups the letters by actor, and the second by actor
  // and sender. Each such group is a "line". A line is walked from its latest letter to its
  // earliest, because the flags `is_overtaken` and `is_superseded` also apply to the earlier
  // letters.
  //
  // `verdicts` holds the result so far for each line, and `own` points to the entry for the current
  // letter's line. `is_last` is true for the line's latest letter. A letter gets the worse of its
  // results from the two passes.
  for (const Line line : {Line::actor, Line::sender}) {
    std::ranges::sort(letters, std::greater{}, [line](const Row& one) {
      return sort_key_in_line(line, one, former_sort_key(one));
    });
    // The result so far for each actor, or for each actor and sender.
    std::map<std::string, Retry> verdicts;
    for (const Row& letter : letters) {
      const auto [own, is_last] = verdicts.emplace(line_of_message(line, letter), Retry::in_order);
      if (own->first.empty()) continue;
      // A letter without `former_queue` was stored by release 0.7.0. That release does not set
      // `is_overtaken`, so its letters are never known to be in order.
      if (line == Line::actor && (letter.is_overtaken || letter.former_queue.empty()))
        own->second = Retry::overtaken;
      if (line == Line::sender && is_last) own->second = judge_record(view, kind, letter);
      if (line == Line::sender && letter.is_superseded) own->second = Retry::superseded;
      retries[letter.name] = std::max(retries[letter.name], own->second);
    }
  }
  return retries;
}

record::Command pass_on_mark(const record::StateReader& view, std::string_view kind,
                             const std::vector<Row>& letters) {
  record::Command command;
  // Only the flags `is_overtaken` and `is_superseded` are copied to earlier letters, so there is
  // nothing to do if no letter has them. A superseded letter is always overtaken too, so one test
  // covers both flags.
  if (std::ranges::none_of(letters, &Row::is_overtaken)) return command;
  LetterLines lines;
  lines.update(view, kind);
  const json::Value yes = json::Value::boolean(true);
  std::map<std::string, json::Value> patches;
  // Each letter passes its flags to the same actor's nearest earlier letter (Line::actor), and to
  // its nearest earlier letter from the same sender (Line::sender). The search skips letters that
  // are themselves among `letters`. The callback returns true to continue the search.
  for (const Row& letter : letters)
    for (const Line line : {Line::actor, Line::sender})
      lines.each_before(line, letter, former_sort_key(letter), [&](const std::string& name) {
        if (!letter.is_overtaken) return false;
        if (std::ranges::count(letters, name, &Row::name) != 0) return true;
        json::Value& patch =
            patches.emplace(name, json::Value::object({{"overtaken", yes}})).first->second;
        if (line == Line::sender && letter.is_superseded) patch.set("superseded", yes);
        return false;
      });
  for (const auto& [name, patch] : patches)
    record::add_patch(command, collection_of(kind), name, patch);
  return command;
}

}  // namespace mainstay::cluster::mail
