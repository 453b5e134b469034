// Stored records are fetched in two ways. At first, look_up() sends one request for each key. When
// those requests have cost as much as listing the collection, all records are copied into the
// spool, which serves the later lookups. With 50,000 records, that happens after 500 lookups.
#include "runtime/tool/records/import_review.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/http/target.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// One request for a single record costs about as much as listing this many records.
constexpr std::uint64_t records_per_read = 100;
// search_ledger() may skip a large ledger, but never one with at most this many entries.
constexpr std::uint64_t entries_searched_min = 200'000;
// Each notice about a field needs one bit of Known::seen, and the last is for all further fields.
constexpr std::size_t reviewed_fields_max = 63;

std::uint64_t review_hash(std::string_view key) {
  return xxh3_128(key)[0];
}

// Returns a hash of the ID without the text of its free parts. If one --key has made the IDs of two
// openings with the same position and time, they have the same form.
std::uint32_t form_of_id(std::string_view id, std::uint64_t free_parts) {
  std::string form;
  for (const char one : id) {
    if (one == '/') free_parts >>= 1;
    if (one == '/' || (free_parts & 1) == 0) form += one;
  }
  return static_cast<std::uint32_t>(review_hash(form));
}

}  // namespace

ImportReview::ImportReview(Run& run, const ImportOptions& options, const json::Value& collection,
                           std::uint64_t newest, std::uint64_t free_key_parts)
    : run_{run},
      options_{options},
      records_{number_at(collection, "records")},
      tombstones_{options.ledger ? 0 : number_at(collection, "tombstones")},
      newest_{newest},
      free_key_parts_{free_key_parts} {}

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
  const auto read = each_item(run_, target + "&deleted=true", "records", "", take);
  // The nodes of old releases cannot list deletions.
  if (!read && read.error().code != Errc::invalid_argument) return Failure{read.error()};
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
  if (known.line != 0) {
    ++repeated_;
    findings_.add("repeated",
                  fmt::format("line {} has a duplicate key, '{}', and {}. If the key has "
                              "several columns, name them all, as in --key item,bin",
                              item.line, item.key,
                              options_.ledger  ? "only the first line is posted"
                              : options_.merge ? "its lines are merged"
                                               : "only the last line counts"),
                  item.line);
  }
  known.line = static_cast<std::uint32_t>(item.line);
  if (options_.declaration.ledger) note_entry(item);
  return known;
}

Result<void> ImportReview::add(ImportItem& item) {
  const Known before = known_[review_hash(item.key)];
  if (options_.ledger && before.seen != 0 && before.seen != review_hash(item.text))
    return fail(Errc::conflict, fmt::format("another entry has the same ID, on line {}. Give each "
                                            "its own ID, or name more columns in --key",
                                            before.line));
  Known& known = see(item);
  if (before.fate < Fate::planned) known.fate = item.is_unchanged ? Fate::unchanged : Fate::planned;
  if (options_.ledger) item.is_unchanged = std::exchange(known.seen, review_hash(item.text)) != 0;
  if (options_.ledger || item.is_unchanged) return {};
  if (known.is_stored) compare(item);
  if (known.is_deleted && before.fate < Fate::planned)
    findings_.add("deleted",
                  at_import_line(item.line, item.key, "the file brings back a deleted record"),
                  item.line);
  // A later line with this key is compared with this one. A new record can do without that.
  if (item.stored || options_.merge)
    known.value = spool_.add({std::to_string(item.stored_revision), item.text});
  return {};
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
  Fate& fate = see(item).fate = is_equal ? Fate::matches : Fate::differs;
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
    const Replacements first{std::uint64_t{1} << std::min(replaced_.size(), reviewed_fields_max)};
    auto& [bit, count, newest] = replaced_.try_emplace(change, first).first->second;
    std::uint64_t& seen = known_[review_hash(item.key)].seen;
    if ((std::exchange(seen, seen | bit) & bit) == 0) ++count;
    const std::string was = before == nullptr ? "nothing" : json::to_text(*before);
    const std::string is = after == nullptr ? "nothing" : json::to_text(*after);
    const auto both = shortened_at_difference(was, is) + " -> " + shortened_at_difference(is, was);
    newest.emplace(item.stored_revision, at_import_line(item.line, item.key, both));
    if (newest.size() > import_lines_named_max) newest.erase(std::prev(newest.end()));
  };
  const bool becomes_text = has_both && after->is(json::Type::string) &&
                            !before->is(json::Type::string) && !before->is(json::Type::null);
  if (becomes_text) add("turns " + field + " into text");
  // A text that spells the old value, as "12" does for 12, is no further change.
  if (!becomes_text || after->text() != json::to_text(*before))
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
  return note_entry(
      item.key, item.value,
      {.line = item.line, .is_zero = item.is_zero, .has_composite_key = item.has_composite_key});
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
  opening.form = form_of_id(id, free_key_parts_);
  opening.time = review_hash(text_of(*data, "time"));
  openings_.push_back(opening);
  return true;
}

// Rejects the line, or else adds a notice. `id` may be empty, and `known` is null for a line that
// posts nothing.
void ImportReview::note_conflict(std::uint64_t line, const std::string& id, const std::string& why,
                                 Known* known) {
  const std::string message =
      id.empty() ? fmt::format("line {}: {}", line, why) : at_import_line(line, id, why);
  if (rejections_ == nullptr) {
    findings_.add(why, message, line);
    return;
  }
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
      const std::uint64_t seen = std::exchange(known->seen, 0);  // A line is compared only once.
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

// Reads the stored openings and reversals that concern the file. An entry does not refer to its
// reversal, so only a scan finds that. The index of the reasons shows whether a scan is needed.
Result<bool> ImportReview::search_ledger() {
  const auto& indexes = options_.declaration.indexes;
  const auto index = std::ranges::find(indexes, "/data/reason", &record::IndexDeclaration::pointer);
  const bool has_no_second_opening =
      openings_.empty() ||
      (index != indexes.end() && read_entries("&value=opening&index=" + index->name) &&
       second_openings().empty());
  const bool has_stored_lines =
      !stored_zeros_.empty() || count(Fate::matches) + count(Fate::unchanged) != 0;
  if (has_no_second_opening && !has_stored_lines) return false;
  has_searched_ = true;
  if (records_ > entries_searched_min + known_.size() * records_per_read)
    return fail(Errc::too_large, "the ledger is too large to search");
  return read_entries("");
}

// Returns the new lines whose position already has an opening that is not reversed. The lines of
// the file that state the same time are one count, for example of several pallets.
std::vector<ImportReview::Opening> ImportReview::second_openings() {
  std::erase_if(openings_, [this](const Opening& one) { return reversed_.contains(one.id); });
  // The stored openings of a position come first, because their line is 0.
  std::sort(openings_.begin(), openings_.end());
  std::vector<Opening> seconds;
  // The forms of the current position's stored openings, by their times.
  std::map<std::uint64_t, std::set<std::uint32_t>> stored;
  // A line of an earlier run posts nothing now, even if that run has rejected it.
  const auto is_new = [](const Known& known) {
    return !known.is_stored && known.fate >= Fate::planned;
  };
  const Opening* first = nullptr;
  for (Opening& one : openings_) {
    const bool is_first = first == nullptr || first->position != one.position;
    if (is_first && !one.is_zero) first = &one;
    if (is_first) stored.clear();
    if (one.line == 0) stored[one.time].insert(one.form);
    if (is_first || one.line == 0) continue;
    if (const auto forms = stored.find(one.time); forms != stored.end())
      one.repeats_stored = forms->second != std::set{one.form};
    const bool is_other_count = !stored.empty() || first->time != one.time;
    if (one.is_zero ? !stored.empty() : is_other_count && is_new(known_[one.id]))
      seconds.push_back(one);
  }
  std::ranges::sort(seconds, {}, &Opening::line);
  return seconds;
}

// Reports the lines that would leave a stock other than the one that they state. The stock names a
// position whose openings have different times, so that case needs only a notice. Without
// `knows_reversals`, the stored entries may have been reversed, so no line is rejected.
void ImportReview::note_contradictions(bool knows_reversals) {
  const char* zero =
      "the quantity is 0, but a stored entry for this line still counts. If that entry is wrong, "
      "reverse it. Otherwise, delete this line";
  for (const auto& [line, id] : std::exchange(stored_zeros_, {}))
    if (knows_reversals && !reversed_.contains(id) && known_[id].line == 0)
      note_conflict(line, "", zero, nullptr);
  for (const Opening& one : second_openings()) {
    if (one.is_zero) {
      if (knows_reversals) note_conflict(one.line, "", zero, nullptr);
    } else if (knows_reversals && one.repeats_stored && one.has_composite_key) {
      note_conflict(
          one.line, "",
          "its position has an opening of this time under another ID. Use the --key of "
          "the earlier import. To add to that opening, give the line an ID in a single column",
          &known_[one.id]);
    } else {
      findings_.add("opening",
                    fmt::format("line {} adds a second opening to its stock position, and both "
                                "count. To replace an opening, reverse its entry",
                                one.line),
                    one.line);
    }
  }
  openings_.clear();
}

void ImportReview::print_notices(ImportFindings* rejections) {
  rejections_ = rejections;
  const bool may_search = options_.declaration.ledger && !has_searched_;
  const Result<bool> read = may_search ? search_ledger() : false;
  if (!read)
    findings_.add("search", "the lines were not checked for earlier openings and reversals: " +
                                read.error().message);
  note_contradictions(read.has_value());
  for (const auto& group : std::exchange(findings_.groups, {})) print_notice(run_, group.summary());
  for (const auto& [change, found] : std::exchange(replaced_, {})) {
    std::string notice = fmt::format("the file {} in {}, most recently written first:", change,
                                     count_text(found.count, "stored record"));
    for (const auto& example : found.newest) notice += "\n  " + example.second;
    if (found.count > found.newest.size()) notice += "\n  and more";
    if (change.starts_with("turns")) notice += "\n  To keep the type, name the column in --as-json";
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
