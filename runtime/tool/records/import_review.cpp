// Stored records are fetched in two ways. At first, look_up() sends one request for each key. When
// those requests have cost as much as listing the collection, all records are copied into the
// spool, which serves the later lookups. With 50,000 records, that happens after 500 lookups.
#include "runtime/tool/records/import_review.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// One request for a single record costs about as much as listing this many records.
constexpr std::uint64_t records_per_read = 100;
// The search for reversed lines may skip a large ledger, but never one of at most this size.
constexpr std::uint64_t entries_searched_min = 200'000;
// One more notice is for all further fields.
constexpr std::size_t reviewed_fields_max = 63;

std::uint64_t review_hash(std::string_view key) {
  return xxh3_128(key)[0];
}

}  // namespace

ImportReview::ImportReview(Run& run, const ImportOptions& options, const json::Value& collection,
                           std::uint64_t newest)
    : run_{run},
      options_{options},
      records_{number_at(collection, "records")},
      tombstones_{options.ledger ? 0 : number_at(collection, "tombstones")},
      newest_{newest} {}

// Copies the stored records to the spool, and notes the deleted ones. With a prefix, it reads only
// the first record that has this prefix.
Result<void> ImportReview::read_stored(const std::string& prefix) {
  const std::string target =
      collection_target(options_.collection) + "/records" +
      (prefix.empty() ? "?limit=1000" : "?limit=1&prefix=" + http::percent_encode(prefix));
  const auto take = [&](const json::Value& stored) {
    Known& known = known_[review_hash(text_of(stored, "key"))];
    // If the file has had this key, the record may already hold what this run has written.
    if (known.line != 0) return prefix.empty();
    const json::Value* value = stored.find("value");
    (value == nullptr ? known.is_deleted : known.is_stored) = true;
    known.value = spool_.add({std::to_string(number_at(stored, "revision")),
                              value == nullptr ? "" : json::to_text(*value)});
    return prefix.empty();
  };
  TRY(each_item(run_, target, "records", "", take));
  if (tombstones_ == 0 || known_[review_hash(prefix)].is_stored) return {};
  TRY(each_item(run_, target + "&deleted=true", "records", "", take));
  return {};
}

Result<void> ImportReview::look_up(ImportItem& item) {
  if (!record::check_record_key(item.key)) return {};
  const Known& known = known_[review_hash(item.key)];
  if (!has_all_ && known.line == 0) {
    has_all_ = reads_++ == (records_ + tombstones_) / records_per_read;
    TRY(read_stored(has_all_ ? "" : item.key));
  }
  if (known.value == UINT64_MAX) return {};
  TRY_ASSIGN(const auto saved, spool_.read(known.value));
  item.stored_revision = std::stoull(saved[0]);
  if (saved[1].empty()) return {};
  TRY_ASSIGN(item.stored, json::parse(saved[1]));
  return {};
}

// Records that the item's line is the last one with its key so far.
ImportReview::Known& ImportReview::see(const ImportItem& item) {
  Known& known = known_[review_hash(item.key)];
  if (known.line != 0) ++repeated_;
  known.line = static_cast<std::uint32_t>(item.line);
  if (options_.declaration.ledger) note_entry(item);
  return known;
}

Result<void> ImportReview::add(ImportItem& item) {
  const Known before = known_[review_hash(item.key)];
  const std::uint64_t content = options_.ledger ? review_hash(item.text) : item.content;
  const bool is_repeated = before.content != 0;
  // Equal entries with an ID from several columns may be two pallets, and not one entry twice.
  const bool is_pallet = options_.ledger && item.has_composite_key;
  if (is_repeated && (before.content != content || is_pallet || before.fate == Fate::refused))
    return fail(Errc::conflict,
                fmt::format("another {}, on line {}. Delete one of them, or name more columns in "
                            "--key, as in --key item,bin",
                            options_.ledger ? "entry has the same ID" : "record has the same key",
                            before.line));
  Known& known = see(item);
  known.content = content;
  if (is_repeated) {
    item.is_unchanged = true;
    return {};
  }
  known.fate = item.is_unchanged ? Fate::unchanged : Fate::planned;
  if (options_.ledger || item.is_unchanged) return {};
  if (known.is_stored) compare(item);
  if (known.is_deleted)
    findings_.add("deleted",
                  at_import_line(item.line, item.key, "the file brings back a deleted record"),
                  item.line);
  return {};
}

std::uint64_t ImportReview::withdraw(const std::string& key, std::uint64_t first_line) {
  Known& known = known_[review_hash(key)];
  const bool waits = known.fate == Fate::planned || known.fate == Fate::unchanged;
  if (!waits || known.line < first_line) return 0;
  known.fate = Fate::refused;
  return known.line;
}

Result<void> ImportReview::add_zero(ImportItem& item) {
  // An opening is compared with all openings of its position, whatever their IDs.
  if (!options_.declaration.ledger || note_entry(item)) return {};
  TRY(look_up(item));
  if (item.stored) stored_zeros_.emplace(item.line, review_hash(item.key));
  return {};
}

void ImportReview::pass(const ImportItem& item, std::uint64_t ended) {
  // A ledger stores its entries in a normal form, which is known only with the declaration.
  const bool is_equal =
      item.stored == item.value ||
      (item.stored && options_.ledger &&
       (!options_.declaration.ledger || json::canonical_text(*item.stored) == item.text));
  Known& known = see(item);
  // Of several lines with this key, the earlier run has written only one.
  if (known.fate == Fate::matches) return;
  if (!options_.ledger) known.content = item.content;
  // An interrupted run may have withdrawn this entry, because a later line contradicts it.
  if (options_.ledger && ended == 0 && !item.stored) known.content = review_hash(item.text);
  Fate& fate = known.fate = is_equal ? Fate::matches : Fate::differs;
  if (is_equal || options_.ledger) return;
  if (item.stored_revision == 0) fate = Fate::absent;
  if (item.stored_revision > ended) fate = Fate::edited;
}

void ImportReview::settle(const std::string& key, Fate fate) {
  Known& known = known_[review_hash(key)];
  known.fate = fate == Fate::differs ? fate : std::max(known.fate, fate);
}

bool ImportReview::is_refused(const std::string& key) const {
  const auto found = known_.find(review_hash(key));
  return found != known_.end() && found->second.fate == Fate::refused;
}

std::vector<std::uint32_t> ImportReview::lines_with(Fate first, Fate last) const {
  std::vector<std::uint32_t> lines;
  for (const auto& [hash, known] : known_)
    if (known.fate >= first && known.fate <= last) lines.push_back(known.line);
  std::sort(lines.begin(), lines.end());
  return lines;
}

// Records the difference in one field, if there is any. A null pointer means an absent field, and
// an empty name means the whole value.
void ImportReview::compare_field(const ImportItem& item, const std::string& name,
                                 const json::Value* before, const json::Value* after) {
  const bool has_both = before != nullptr && after != nullptr;
  if (has_both && *after == *before) return;
  const std::string field = name.empty() ? "the value" : "the field '" + on_one_line(name) + "'";
  const auto add = [&](std::string change) {
    if (replaced_.size() >= reviewed_fields_max && !replaced_.contains(change))
      change = "changes or erases other fields";
    auto& [count, last_line, newest] = replaced_[change];
    if (std::exchange(last_line, item.line) != item.line) ++count;
    const std::string was = before == nullptr ? "nothing" : json::to_text(*before);
    const std::string is = after == nullptr ? "nothing" : json::to_text(*after);
    const auto both = shortened_at_difference(was, is) + " -> " + shortened_at_difference(is, was);
    newest.emplace(item.stored_revision, at_import_line(item.line, item.key, both));
    if (newest.size() > import_lines_named_max) newest.erase(std::prev(newest.end()));
  };
  add((after == nullptr ? "erases " : has_both ? "changes " : "adds ") + field);
}

void ImportReview::compare(const ImportItem& item) {
  const json::Value &before = *item.stored, &after = item.value;
  if (!before.is(json::Type::object)) return compare_field(item, "", &before, &after);
  for (const auto& [name, field] : before.members())
    compare_field(item, name, &field, after.find(name));
  if (!after.is(json::Type::object)) return;
  for (const auto& [name, field] : after.members())
    if (before.find(name) == nullptr && field != text(""))
      compare_field(item, name, nullptr, &field);
}

bool ImportReview::note_entry(const ImportItem& item) {
  // The entries of an export have counted together before, so they all get the same time.
  return note_entry(
      item.key, item.value,
      {.line = item.line, .time = item.revision != 0 ? 1U : 0U, .is_zero = item.is_zero});
}

// Remembers the entry if it is a reversal or an opening, and returns true for an opening. The
// argument `opening` describes the entry's line, and is empty if the file does not have the entry.
bool ImportReview::note_entry(const std::string& id, const json::Value& entry, Opening opening) {
  const std::string original = text_of(entry, "reverses");
  const json::Value *data = entry.find("data"), *to = entry.find("to");
  if (!original.empty() && !opening.is_zero) reversed_.insert(review_hash(original));
  if (!original.empty() || data == nullptr || to == nullptr ||
      text_of(*data, "reason") != "opening")
    return false;
  std::string position;
  for (const std::string& name : options_.declaration.ledger->dimensions)
    position += text_of(to->find(name) == nullptr ? entry : *to, name) + '\n';
  opening.position = review_hash(position);
  opening.id = review_hash(id);
  if (opening.time == 0) opening.time = review_hash(text_of(*data, "time"));
  openings_.push_back(opening);
  return true;
}

// Rejects the line during check_ledger(). Otherwise, the ledger itself rejects it. `id` may be
// empty, and `known` is null for a line that posts nothing.
void ImportReview::note_conflict(std::uint64_t line, const std::string& id, const std::string& why,
                                 Known* known) {
  if (rejections_ == nullptr || line < first_line_) return;
  if (known != nullptr && known->fate == Fate::refused) return;
  const std::string message =
      id.empty() ? fmt::format("line {}: {}", line, why) : at_import_line(line, id, why);
  rejections_->reject(line, "", {Errc::conflict, message});
  if (known != nullptr) known->fate = Fate::refused;
}

// Notes the entries that the ledger had before this run. `query` may select some of them.
Result<bool> ImportReview::read_entries(const std::string& query) {
  const auto in_file = [this](const std::string& id) {
    const auto found = known_.find(review_hash(id));
    return found == known_.end() || found->second.line == 0 ? nullptr : &found->second;
  };
  const std::string target = collection_target(options_.collection) + "/records?limit=1000";
  return each_item(run_, target + query, "records", "", [&](const json::Value& stored) {
    const json::Value* entry = stored.find("value");
    if (entry == nullptr || number_at(stored, "revision") > newest_) return true;
    const std::string id = text_of(stored, "key"), original = text_of(*entry, "reverses");
    if (Known* known = in_file(id)) {
      known->is_stored = true;
      const std::uint64_t seen = std::exchange(known->content, 0);  // A line is compared only once.
      if (seen != 0 && seen != review_hash(json::canonical_text(*entry)))
        note_conflict(known->line, id,
                      "another stored entry has this ID. To replace it, reverse it, and import "
                      "only this line with a new ID",
                      known);
      return true;
    }
    note_entry(id, *entry, {});
    const char* what = "a reversal has undone this entry. To post it again, use a new ID";
    if (const Known* undone = query.empty() ? in_file(original) : nullptr)
      findings_.add(what, at_import_line(undone->line, original, what), undone->line);
    return true;
  });
}

// Returns true if some lines are stored already, and a scan for their reversals is affordable.
bool ImportReview::may_search_reversals() const {
  return options_.declaration.ledger && !has_searched_ &&
         count(Fate::matches) + count(Fate::unchanged) != 0 &&
         records_ <= entries_searched_min + known_.size() * records_per_read;
}

// An entry does not refer to its reversal, so only a scan finds that. The index of the reasons
// shows whether a scan is needed.
Result<void> ImportReview::check_ledger(ImportFindings& rejections, std::uint64_t first_line) {
  if (!options_.declaration.ledger) return {};
  rejections_ = &rejections;
  first_line_ = first_line;
  const auto& indexes = options_.declaration.indexes;
  const auto index = std::ranges::find(indexes, "/data/reason", &record::IndexDeclaration::pointer);
  const bool has_no_second_opening =
      openings_.empty() ||
      (index != indexes.end() && read_entries("&value=opening&index=" + index->name) &&
       second_openings().empty());
  if (!has_no_second_opening || !stored_zeros_.empty() || may_search_reversals()) {
    has_searched_ = true;
    TRY(read_entries(""));
  }
  note_contradictions();
  rejections_ = nullptr;
  return {};
}

// Returns the new lines whose position already has an opening that is not reversed. The lines of
// the file that state the same time are one count, for example of several pallets.
std::vector<ImportReview::Opening> ImportReview::second_openings() {
  std::erase_if(openings_, [this](const Opening& one) { return reversed_.contains(one.id); });
  // A line of an earlier run posts nothing now, even if that run has rejected it.
  for (Opening& one : openings_)
    if (one.line != 0 && !one.is_zero)
      one.is_new = !known_[one.id].is_stored && known_[one.id].fate >= Fate::planned;
  // The openings of a position that the file lacks come first, and the new ones last.
  std::sort(openings_.begin(), openings_.end());
  std::vector<Opening> seconds;
  bool has_stored = false;  // True if the current position has an opening that the file lacks.
  const Opening* first = nullptr;
  for (const Opening& one : openings_) {
    const bool is_first = first == nullptr || first->position != one.position;
    if (is_first && !one.is_zero) first = &one;
    has_stored = one.line == 0 || (has_stored && !is_first);
    if (is_first || one.line == 0) continue;
    const bool is_other_count = has_stored || first->time != one.time;
    if (one.is_zero ? has_stored : is_other_count && one.is_new) seconds.push_back(one);
  }
  std::ranges::sort(seconds, {}, &Opening::line);
  return seconds;
}

// Rejects the lines that would leave a stock other than the one that they state.
void ImportReview::note_contradictions() {
  const char* zero =
      "the quantity is 0, but a stored entry for this line still counts. If that entry is wrong, "
      "reverse it. Otherwise, delete this line";
  const char* second =
      "its stock position already has an opening, and both would count. To replace that opening, "
      "reverse its entry. To add to it, give this line another reason";
  for (const auto& [line, id] : std::exchange(stored_zeros_, {}))
    if (!reversed_.contains(id) && known_[id].line == 0) note_conflict(line, "", zero, nullptr);
  for (const Opening& one : second_openings())
    note_conflict(one.line, "", one.is_zero ? zero : second,
                  one.is_zero ? nullptr : &known_[one.id]);
  openings_.clear();
}

void ImportReview::print_notices() {
  if (may_search_reversals()) {
    has_searched_ = true;
    if (const auto read = read_entries(""); !read)
      findings_.add("search", "the lines were not checked for reversals: " + read.error().message);
  }
  for (const auto& group : std::exchange(findings_.groups, {})) print_notice(run_, group.summary());
  for (const auto& [change, found] : std::exchange(replaced_, {})) {
    std::string notice = fmt::format("the file {} in {}, most recently written first:", change,
                                     count_text(found.count, "stored record"));
    for (const auto& example : found.newest) notice += "\n  " + example.second;
    if (found.count > found.newest.size()) notice += "\n  and more";
    if (change.starts_with("erases") && !options_.merge) notice += "\n  To keep it, use --merge";
    print_notice(run_, notice);
  }
}

void ImportReview::print_differing() const {
  ImportFindings found;
  const std::string advice =
      options_.ledger ? "reverse the wrong entry, give the line a new ID, and " : "";
  for (const std::uint64_t line : lines_with(Fate::differs, Fate::edited))
    found.add("",
              fmt::format("the collection does not match line {} of an earlier run. To write it "
                          "again, {}use --restart",
                          line, advice),
              line);
  if (!found.groups.empty()) print_notice(run_, found.groups[0].summary());
}

}  // namespace mainstay::tool
