// Stored records are fetched in two ways. At first, look_up() sends one request for each key. When
// those requests have cost as much as listing the collection, read_all() copies all records into a
// temporary file, which serves the later lookups. With 50,000 records, that happens after 500
// lookups.
//
// Most sets and maps hold a 64-bit hash of a key, written xxh3_128(key)[0], instead of the key.
// `item.stored` is the record as the API lists it, with its content under "value", or under "entry"
// for a ledger.
#include "runtime/tool/records/import_review.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/http/target.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// One request for a single record costs about as much as listing this many records.
constexpr std::uint64_t records_per_read = 100;
// print_reversed() scans a whole ledger for reversals. It may skip a larger ledger, but never one
// with at most this many entries.
constexpr std::uint64_t entries_searched_min = 200'000;
constexpr std::size_t reviewed_lines_named_max = 20, reviewed_fields_max = 200;
constexpr std::size_t reviewed_value_bytes_max = 40;

std::string keyed_line(std::uint64_t line, const std::string& key) {
  return fmt::format("line {} ({})", line, on_one_line(key));
}

std::string keyed_lines(const std::map<std::string, std::uint64_t>& lines) {
  std::string all;
  std::size_t named = 0;
  for (const auto& [key, line] : lines) {
    if (++named > reviewed_lines_named_max) return all + " and more";
    all.append(named == 1 ? "" : ", ").append(keyed_line(line, key));
  }
  return all;
}

// Formats a value for a notice. A long value is shortened to the part around its first difference
// from `other`.
std::string reviewed_value(const json::Value& value, const json::Value* other) {
  std::string whole = json::to_text(value);
  const std::string compared = other == nullptr ? "" : json::to_text(*other);
  const auto same =
      static_cast<std::size_t>(std::ranges::mismatch(whole, compared).in1 - whole.begin());
  if (same > reviewed_value_bytes_max * 3 / 4)
    whole.replace(0, beginning_of(whole, same - reviewed_value_bytes_max / 2).size(), "…");
  if (whole.size() <= reviewed_value_bytes_max) return whole;
  return beginning_of(whole, reviewed_value_bytes_max) + "…";
}

}  // namespace

ImportReview::ImportReview(Run& run, const ImportOptions& options, const json::Value& collection)
    : run_{run},
      options_{options},
      records_{number_at(collection, "records")},
      tombstones_{options.ledger ? 0 : number_at(collection, "tombstones")} {}

// Lists the stored records that match `query`, and calls `take` for each until it returns false.
Result<bool> ImportReview::each_stored(const std::string& query,
                                       const std::function<bool(const json::Value&)>& take) {
  const std::string list = options_.ledger ? "entries" : "records";
  auto more = each_item(run_, collection_target(options_.collection) + "/" + list + "?" + query,
                        list, "", take);
  if (more || more.error().code != Errc::internal) return more;
  // A list response wraps each value in further levels, so a deeply nested value can exceed the
  // depth limit of the JSON parser. That must not stop the import.
  if (!std::exchange(is_incomplete_, true))
    print_notice(run_, "some stored values cannot be read, so they are not compared with the file");
  return false;
}

// Adds `key` to `deleted_` if the record was deleted. With an empty key, it adds all deletions that
// the cluster still stores.
Result<void> ImportReview::read_deleted(const std::string& key) {
  if (tombstones_ == 0) return {};
  const std::string query =
      key.empty() ? "limit=1000" : "limit=1&prefix=" + http::percent_encode(key);
  const auto read = each_stored(query + "&deleted=true", [&](const json::Value& stored) {
    deleted_.insert(xxh3_128(text_of(stored, "key"))[0]);
    return key.empty();
  });
  // The nodes of old releases cannot list deletions.
  if (!read && read.error().code != Errc::invalid_argument) return Failure{read.error()};
  return {};
}

// Copies all stored records into a temporary file. If that file cannot be written, look_up()
// continues to request single records.
Result<void> ImportReview::read_all() {
  has_all_ = true;
  TRY(each_stored("limit=1000", [this](const json::Value& stored) {
    const std::string bytes = json::to_text(stored);
    extents_[xxh3_128(text_of(stored, options_.ledger ? "id" : "key"))[0]] = {spool_.size(),
                                                                              bytes.size()};
    has_all_ = spool_.append(bytes).has_value();
    return has_all_;
  }));
  if (!has_all_) spool_ = workbook::Spool{};
  return read_deleted("");
}

Result<void> ImportReview::look_up(ImportItem& item) {
  if (!record::check_record_key(item.key)) return {};
  // When the single requests have cost as much as a full listing, all records are loaded.
  if (reads_++ == (records_ + tombstones_) / records_per_read) TRY(read_all());
  if (!has_all_) {
    TRY(each_stored("limit=1&prefix=" + http::percent_encode(item.key),
                    [&](const json::Value& stored) {
                      if (text_of(stored, options_.ledger ? "id" : "key") == item.key)
                        item.stored = stored;
                      return false;
                    }));
    if (item.stored.is(json::Type::null)) TRY(read_deleted(item.key));
  } else if (const auto extent = extents_.find(xxh3_128(item.key)[0]); extent != extents_.end()) {
    TRY_ASSIGN(const std::string bytes, spool_.read(extent->second.first, extent->second.second));
    TRY_ASSIGN(item.stored, json::parse(bytes));
  }
  return {};
}

void ImportReview::compare(const ImportItem& item, const std::string& field,
                           const json::Value* before, const json::Value* after) {
  const bool has_both = before != nullptr && after != nullptr;
  if (has_both && *after == *before) return;
  const bool becomes_text = has_both && after->is(json::Type::string) &&
                            !before->is(json::Type::string) && !before->is(json::Type::null);
  // A field that becomes text is reported as `retypes`. It is also reported as `changes`, unless
  // the text spells the old value, as "12" does for 12.
  const bool is_same = becomes_text && after->text() == json::to_text(*before);
  const auto add = [&](Effect effect) {
    std::pair topic{field, effect};
    if (replaced_.size() >= reviewed_fields_max && !replaced_.contains(topic))
      topic.first = "another field";
    auto& [count, newest] = replaced_[topic];
    ++count;
    newest.emplace(number_at(item.stored, "revision"),
                   fmt::format("{}: {} -> {}", keyed_line(item.line, item.key),
                               before == nullptr ? "nothing" : reviewed_value(*before, after),
                               after == nullptr ? "nothing" : reviewed_value(*after, before)));
    if (newest.size() > (effect == Effect::retypes ? 1 : reviewed_lines_named_max))
      newest.erase(std::prev(newest.end()));
  };
  if (becomes_text) add(Effect::retypes);
  if (!is_same) add(after == nullptr ? Effect::erases : has_both ? Effect::changes : Effect::adds);
}

void ImportReview::written(const ImportItem& item) {
  differing_.erase(item.key);
  if (json::find(item.write, "/post/entry/reverses") != nullptr) reversals_.insert(item.key);
  const json::Value* before = item.stored.find("value");
  if (before == nullptr && deleted_.contains(xxh3_128(item.key)[0])) revived_[item.key] = item.line;
  if (before == nullptr) return;
  if (!before->is(json::Type::object)) return compare(item, "the value", before, &item.value());
  for (const auto& [name, field] : before->members())
    compare(item, fmt::format("the field '{}'", on_one_line(name)), &field,
            item.value().find(name));
  if (!item.value().is(json::Type::object)) return;
  for (const auto& [name, field] : item.value().members())
    if (before->find(name) == nullptr && field != text(""))
      compare(item, fmt::format("the field '{}'", on_one_line(name)), nullptr, &field);
}

bool ImportReview::matches_stored(const ImportItem& item) const {
  const json::Value* stored = item.stored.find(options_.ledger ? "entry" : "value");
  if (stored == nullptr) return false;
  if (!options_.ledger) return *stored == item.value();
  // A ledger entry is compared in normalized form. Without a known declaration, that is not
  // possible, and the entry counts as matching.
  if (!options_.declaration.ledger) return true;
  const auto entry = record::parse_entry(*options_.declaration.ledger, item.key,
                                         json::to_text(*json::find(item.write, "/post/entry")));
  return entry && json::parse(record::to_json(*entry)).value_or(json::Value{}) == *stored;
}

void ImportReview::passed(const ImportItem& item) {
  ++passed_;
  if (!matches_stored(item))
    differing_[item.key] = item.line;
  else if (options_.ledger)
    present(item);
  else
    differing_.erase(item.key);
}

void ImportReview::present(const ImportItem& item) {
  written(item);
  present_.emplace(xxh3_128(item.key)[0], item.line);
}

// Warns about lines whose entries were already in the ledger but have been reversed since. An entry
// does not refer to its reversal, so this scans the whole ledger.
Result<void> ImportReview::print_reversed() {
  if (present_.empty()) return {};
  if (records_ > entries_searched_min + present_.size() * records_per_read)
    return fail(Errc::too_large, "the ledger is too large to search");
  std::map<std::string, std::uint64_t> lines;
  TRY(each_stored("limit=1000", [&](const json::Value& stored) {
    const json::Value* original = json::find(stored, "/entry/reverses");
    if (original == nullptr || reversals_.contains(text_of(stored, "id"))) return true;
    if (const auto line = present_.find(xxh3_128(original->text())[0]); line != present_.end())
      lines[original->text()] = line->second;
    return true;
  }));
  if (!lines.empty())
    print_notice(run_, fmt::format("a reversal has undone {} that the ledger already had: {}. To "
                                   "post such a line again, give it a new ID",
                                   count_text(lines.size(), "line"), keyed_lines(lines)));
  return {};
}

void ImportReview::print_notices() {
  for (const auto& [topic, replacements] : replaced_) {
    const auto& [field, effect] = topic;
    const std::string records = count_text(replacements.count, "stored record");
    std::string notice =
        effect == Effect::retypes
            ? fmt::format(
                  "the file turns {} into text in {}. To keep the type of a column, name it in "
                  "--as-json, and add --restart",
                  field, records)
            : fmt::format("the file {} {} in {}, most recently written first:",
                          effect == Effect::erases ? "erases"
                          : effect == Effect::adds ? "adds"
                                                   : "changes",
                          field, records);
    for (const auto& one : replacements.newest) notice.append("\n  ").append(one.second);
    if (replacements.count > replacements.newest.size()) notice += "\n  and more";
    print_notice(run_, notice);
  }
  if (!revived_.empty())
    print_notice(run_,
                 fmt::format("the file brings back {}: {}",
                             count_text(revived_.size(), "deleted record"), keyed_lines(revived_)));
  if (!differing_.empty())
    print_notice(
        run_,
        fmt::format("the collection does not match {} of an earlier run: {}. The data or the "
                    "options have changed since, or the line was refused. {}",
                    count_text(differing_.size(), "line"), keyed_lines(differing_),
                    options_.ledger
                        ? "Reverse each wrong entry and give its line a new ID. Then use --restart"
                        : "Use --restart to write the file's contents"));
  if (const auto checked = print_reversed(); !checked)
    print_notice(run_, "the entries that were there already were not checked for reversals: " +
                           checked.error().message);
}

}  // namespace mainstay::tool
