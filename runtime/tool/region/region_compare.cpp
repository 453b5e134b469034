// The command `mainstay region compare` checks that two regions hold the same data while both keep
// accepting writes. An "item" is a collection's declaration, a record, a ledger entry or a ledger
// balance. The command works in two phases:
//
//   1. It lists all items in both regions. Each item that differs becomes a "candidate".
//   2. It rechecks the candidates in "rounds". A round waits until replication has caught up, and
//      then reads each candidate again in both regions.
//
// A candidate that agrees in some round is dropped. A candidate that stays different and unchanged
// is reported as a difference. A candidate that is left after the last round is reported as
// "changing".
//
// A Side is the connection to one region, and a RegionPair holds both sides. RegionPair::catch_up()
// waits until each region has merged the other's earlier writes.
#include "runtime/tool/region/region_compare.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <ostream>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

constexpr int recheck_rounds_max = 8;
// An item that differs between the regions is read again in several rounds. A round is "quiet" if
// the item has not changed in either region since it was last read. A difference is reported after
// this many quiet rounds in a row. One is not enough, because a short-lived item could have been
// created and be about to be deleted.
constexpr int quiet_rounds_needed = 2;
// The items that differ are read again in batches of this size, because each item takes two
// requests. The comparison stops after the batch in which the number of confirmed differences
// reaches `listed_differences_max`.
constexpr std::size_t recheck_batch_size = 2'000;
constexpr std::size_t listed_differences_max = 1'000;

// Describes the API's list of one kind of item. `name` is the kind's name in the output. `list` is
// the JSON array of the items, and the last two members name fields of an item. Balances have no
// key field.
struct ListedKind {
  std::string_view name, list, key_field, value_field;
};
constexpr ListedKind listed_declarations{"declaration", "collections", "name", "declaration"};
constexpr ListedKind listed_records{"record", "records", "key", "value"};
constexpr ListedKind listed_entries{"entry", "entries", "id", "entry"};
constexpr ListedKind listed_balances{"balance", "balances", "", "quantity"};

// One observation of an item in one region. Each region has its own revisions, so only `value` can
// be compared between regions.
struct ItemState {
  Hash128 value{};
  std::uint64_t revision = 0;
  bool is_ledger = false;  // This is set only for a declaration.

  bool operator==(const ItemState&) const = default;
};
// The observations of the local region and of its peer, in that order. An empty element means that
// the region lacks the item.
using ItemStates = std::array<std::optional<ItemState>, 2>;

// Returns true if both regions have the same value, or if both lack the item.
bool item_states_agree(const ItemStates& seen) {
  return seen[0] && seen[1] ? seen[0]->value == seen[1]->value : !seen[0] && !seen[1];
}

ItemState item_state_of(const ListedKind& kind, const json::Value& item) {
  const json::Value* value = item.find(kind.value_field);
  return {xxh3_128(value == nullptr ? std::string{} : json::canonical_text(*value)),
          number_at(item, "revision"),
          &kind == &listed_declarations && value != nullptr && text_of(*value, "kind") == "ledger"};
}

// Returns the key that identifies the item in both regions. For a balance, the key is the JSON text
// of its dimensions, such as its account.
std::string listed_key_of(const ListedKind& kind, const json::Value& item) {
  if (!kind.key_field.empty()) return text_of(item, kind.key_field);
  json::Value dimensions = item;
  dimensions.erase("quantity");
  dimensions.erase("revision");
  return json::to_text(dimensions);
}

// An item that differed when it was listed. The cause may only be replication lag, so it must be
// checked again.
struct Candidate {
  const ListedKind* kind = nullptr;
  std::string collection, key;
  ItemStates seen;
  int quiet_rounds = 0;
  // True if this item is a declaration, and the collection's contents have not been compared yet.
  // That happens if one region lacks the collection, or if it is a ledger in only one region.
  bool has_unlisted_contents = false;
};

std::string listing_target(const ListedKind& kind, const std::string& collection) {
  return collection_target(collection) + "/" + std::string{kind.list};
}

// Returns the query parameters that select a balance or its entries.
Result<std::string> balance_filter(const Candidate& item) {
  TRY_ASSIGN(const json::Value dimensions, json::parse(item.key));
  std::string filter;
  for (const auto& [field, value] : dimensions.members()) {
    const std::string name = field.starts_with("dimensions[") ? field : "dimensions[" + field + "]";
    filter += "&" + http::percent_encode(name) + "=" + http::percent_encode(value.text());
  }
  return filter;
}

// Returns the URL that reads the item again. Except for a declaration, this is a list whose first
// element is the item, if the item exists.
Result<std::string> lookup_target(const Candidate& item) {
  if (item.kind == &listed_declarations) return collection_target(item.collection);
  std::string target = listing_target(*item.kind, item.collection) + "?limit=1";
  if (item.kind != &listed_balances) return target + "&prefix=" + http::percent_encode(item.key);
  TRY_ASSIGN(const std::string filter, balance_filter(item));
  return target + filter;
}

Result<std::optional<ItemState>> look_up_again(const Side& side, const Candidate& item) {
  TRY_ASSIGN(const std::string target, lookup_target(item));
  const auto page = side.run->get(target);
  if (!page && page.error().code == Errc::not_found) return std::optional<ItemState>{};
  if (!page) return Failure{page.error()};
  if (item.kind == &listed_declarations) return std::optional{item_state_of(*item.kind, *page)};
  for (const json::Value& found : items_at(*page, item.kind->list))
    if (listed_key_of(*item.kind, found) == item.key)
      return std::optional{item_state_of(*item.kind, found)};
  return std::optional<ItemState>{};
}

// Returns true if a record differed only because the region `side` was lagging. For example,
// `item.seen` has the value A for this region and B for the other. The result is true if this
// region's history shows a version with the value B after that observation. `own` is the index of
// `side` in `item.seen`.
Result<bool> has_followed(const Side& side, const Candidate& item, std::size_t own) {
  const std::optional<ItemState>& wanted = item.seen.at(1 - own);
  const std::uint64_t since = item.seen.at(own).value_or(ItemState{}).revision;
  const std::string history = record_target(item.collection, item.key) + "/history?limit=1000";
  for (std::string target = history;;) {
    TRY_ASSIGN(const json::Value page, side.run->get(target));
    for (const json::Value& version : items_at(page, "versions")) {
      const ItemState seen = item_state_of(listed_records, version);
      if (seen.revision <= since) return false;
      // An empty `wanted` means that the other region lacked the record, so a deletion matches it.
      if (wanted ? seen.value == wanted->value : text_of(version, "type") == "delete") return true;
    }
    if (number_at(page, "next") == 0) return false;
    target = fmt::format("{}&before={}", history, number_at(page, "next"));
  }
}

// Returns true if a balance equals the sum of its ledger entries in the region `side`. The balance
// is read at some unknown revision between `first` and `last`, so the sum at any of these revisions
// counts as a match.
Result<bool> matches_its_entries(const Side& side, const Candidate& item) {
  TRY_ASSIGN(const std::string filter, balance_filter(item));
  TRY_ASSIGN(const std::uint64_t first, newest_revision(*side.run));
  TRY_ASSIGN(const auto seen, look_up_again(side, item));
  TRY_ASSIGN(const std::uint64_t last, newest_revision(*side.run));
  // `changes` maps each revision to the amount by which its entries changed the balance. The
  // entries of all earlier revisions are counted under the revision `first`. A running sum over the
  // map then gives the balance at each revision from `first` on.
  std::map<std::uint64_t, Decimal> changes{{first, {}}};
  const auto add = [&changes, first](const json::Value& entry) -> Result<void> {
    Decimal& total = changes[std::max(first, number_at(entry, "revision"))];
    TRY_ASSIGN(const Decimal change, Decimal::parse(text_of(entry, "change")));
    TRY_ASSIGN(total, total.plus(change));
    return {};
  };
  Result<void> added;
  TRY(each_item(*side.run, listing_target(listed_entries, item.collection) + "?limit=1000" + filter,
                "entries", "", [&](const json::Value& entry) {
                  added = add(entry);
                  return added.has_value();
                }));
  TRY(added);
  Decimal sum;
  for (const auto& [revision, change] : changes) {
    if (revision > last) break;
    TRY_ASSIGN(sum, sum.plus(change));
    const json::Value balance = json::Value::object({{"quantity", text(sum.to_string())}});
    if (seen ? seen->value == item_state_of(listed_balances, balance).value : sum.is_zero())
      return true;
  }
  return false;
}

// The replicated collections of one region, by name.
using DeclaredCollections = std::map<std::string, json::Value>;

Result<DeclaredCollections> replicated_collections(const Side& side,
                                                   const std::vector<std::string>& wanted) {
  DeclaredCollections found;
  TRY(each_item(*side.run, "/v1/collections?limit=1000", "collections", "",
                [&](const json::Value& item) {
                  const std::string name = text_of(item, "name");
                  if (record::is_replicated(name) &&
                      (wanted.empty() || std::ranges::count(wanted, name) != 0))
                    found.emplace(name, item);
                  return true;
                }));
  return found;
}

// Fails unless the token may read all collections. The API's list would silently omit the
// unreadable ones.
Result<void> check_lists_all_collections(const Side& side) {
  TRY_ASSIGN(const json::Value identity, side.run->get("/v1/identity"));
  if (json::find(identity, "collections", json::Type::array) == nullptr) return {};
  for (const json::Value& grant : items_at(identity, "collections"))
    if (grant.text() == "*") return {};
  return fail(Errc::forbidden,
              fmt::format("the comparison would be partial, because token '{}' may not read all "
                          "collections in region {}. Use a token that is not limited to some "
                          "collections, or name them: `mainstay region compare COLLECTION...`",
                          text_of(identity, "name"), side.name));
}

// Returns true if the collection exists in both regions, and is a ledger in both or in neither.
bool have_comparable_contents(const ItemStates& declared) {
  return declared[0] && declared[1] && declared[0]->is_ledger == declared[1]->is_ledger;
}

// Runs the two phases of one comparison. Side 0 is the local region, and side 1 is its peer.
class RegionComparer {
 public:
  explicit RegionComparer(const RegionPair& pair)
      : pair_{pair}, sides_{&pair.here(), &pair.there()} {}

  Result<RegionComparison> run(const std::vector<std::string>& wanted) {
    if (wanted.empty())
      for (const Side* side : sides_) TRY(check_lists_all_collections(*side));
    TRY(list_all(wanted));
    while (!candidates_.empty() && result_.differences.size() < listed_differences_max) {
      const auto end = candidates_.begin() + static_cast<std::ptrdiff_t>(
                                                 std::min(recheck_batch_size, candidates_.size()));
      std::vector<Candidate> batch(candidates_.begin(), end);
      candidates_.erase(candidates_.begin(), end);
      TRY(recheck(std::move(batch)));  // This call may add candidates.
    }
    result_.unchecked = candidates_.size();
    return std::move(result_);
  }

 private:
  // Lists all items in both regions, and adds the items that differ to `candidates_`. It compares
  // the declarations, and then the contents of each collection.
  Result<void> list_all(const std::vector<std::string>& wanted) {
    std::array<DeclaredCollections, 2> declared;
    std::map<std::string, ItemStates> declarations;
    for (std::size_t side = 0; side < 2; ++side) {
      TRY_ASSIGN(declared.at(side), replicated_collections(*sides_.at(side), wanted));
      for (const auto& [name, item] : declared.at(side))
        declarations[name].at(side) = item_state_of(listed_declarations, item);
    }
    for (const std::string& name : wanted)
      if (!declarations.contains(name))
        return fail(Errc::not_found, "cannot compare '" + name +
                                         "': neither region has a replicated collection with this "
                                         "name that your token may read");
    result_.collections = declarations.size();
    for (const auto& [name, seen] : declarations) {
      if (!item_states_agree(seen))
        candidates_.push_back(
            {&listed_declarations, name, "", seen, 0, !have_comparable_contents(seen)});
      TRY(list_contents(name, seen));
    }
    return {};
  }

  // Compares the records of a collection, or the entries and balances of a ledger. `declared` holds
  // the collection's declaration in both regions.
  Result<void> list_contents(const std::string& collection, const ItemStates& declared) {
    if (!have_comparable_contents(declared)) return {};
    if (!declared[0].value_or(ItemState{}).is_ledger) return list_both(listed_records, collection);
    TRY(list_both(listed_entries, collection));
    return list_both(listed_balances, collection);
  }

  // Compares the two regions' lists of one kind of item, such as records, and adds the items that
  // differ to `candidates_`. The lists are read alternately, so that only about one page of
  // unmatched items is kept in memory.
  Result<void> list_both(const ListedKind& kind, const std::string& collection) {
    std::map<std::string, ItemStates> unmatched;
    // The paging cursor of each region. It is "" before the first page, and nullopt after the last.
    std::array<std::optional<std::string>, 2> after{std::string{}, std::string{}};
    std::array<std::uint64_t, 2> counts{};
    while (after[0] || after[1]) {
      // Of the regions that have more pages, read the one that has delivered fewer items.
      const std::size_t side = after[0] && (!after[1] || counts[0] <= counts[1]) ? 0 : 1;
      std::optional<std::string>& cursor = after.at(side);
      std::string target = listing_target(kind, collection) + "?limit=1000";
      if (!cursor->empty()) target += "&after=" + http::percent_encode(*cursor);
      TRY_ASSIGN(const json::Value page, sides_.at(side)->run->get(target));
      for (const json::Value& item : items_at(page, kind.list)) {
        const auto [at, is_new] = unmatched.try_emplace(listed_key_of(kind, item));
        at->second.at(side) = item_state_of(kind, item);
        if (item_states_agree(at->second)) unmatched.erase(at);
        result_.items += is_new ? 1 : 0;
        ++counts.at(side);
      }
      cursor = text_of(page, "next");
      if (cursor->empty()) cursor.reset();
    }
    for (const auto& [key, seen] : unmatched) candidates_.push_back({&kind, collection, key, seen});
    return {};
  }

  // Checks the candidates again for several rounds. An item that stays different and unchanged
  // after both regions have caught up will not converge by itself, so it is reported.
  Result<void> recheck(std::vector<Candidate> batch) {
    for (int round = 0; round < recheck_rounds_max && !batch.empty(); ++round) {
      TRY(pair_.catch_up());
      std::vector<Candidate> open;
      for (Candidate& item : batch) {
        ItemStates seen;
        TRY_ASSIGN(seen[0], look_up_again(*sides_[0], item));
        TRY_ASSIGN(seen[1], look_up_again(*sides_[1], item));
        if (item_states_agree(seen)) {
          if (item.has_unlisted_contents) TRY(list_contents(item.collection, seen));
          continue;
        }
        TRY_ASSIGN(const bool is_in_step, changes_in_step(item, seen, round));
        if (is_in_step) continue;
        item.quiet_rounds = seen == item.seen ? item.quiet_rounds + 1 : 0;
        item.seen = seen;
        if (item.quiet_rounds == quiet_rounds_needed)
          result_.differences.push_back(difference_of(item));
        else
          open.push_back(std::move(item));
      }
      batch = std::move(open);
    }
    for (const Candidate& item : batch) result_.changing.push_back(difference_of(item));
    return {};
  }

  // Returns true if the regions agree about a frequently written item, although its values differ
  // in every observation. `now` is the latest observation.
  //
  // A record agrees if it has changed in both regions, and one region has since taken the value
  // that the other had. A balance agrees if it equals the sum of its entries in each region,
  // because the entries are compared separately. That test reads the ledger's entries again, so it
  // is made only in the last round.
  Result<bool> changes_in_step(const Candidate& item, const ItemStates& now, int round) const {
    if (item.kind == &listed_balances && round == recheck_rounds_max - 1) {
      TRY_ASSIGN(const bool matches_here, matches_its_entries(*sides_[0], item));
      return matches_here ? matches_its_entries(*sides_[1], item) : false;
    }
    if (item.kind != &listed_records || now[0] == item.seen[0] || now[1] == item.seen[1])
      return false;
    TRY_ASSIGN(const bool has_followed_here, has_followed(*sides_[0], item, 0));
    return has_followed_here ? true : has_followed(*sides_[1], item, 1);
  }

  RegionDifference difference_of(const Candidate& item) const {
    const bool both = item.seen[0] && item.seen[1];
    return {std::string{item.kind->name}, item.collection, item.key,
            // The last field, `only_in`, names the only region that has the item. It is "" if both
            // do.
            both ? "" : sides_.at(item.seen[0] ? 0 : 1)->name};
  }

  const RegionPair& pair_;
  const std::array<const Side*, 2> sides_;
  std::vector<Candidate> candidates_;
  RegionComparison result_;
};

json::Value region_differences_value(const std::vector<RegionDifference>& differences) {
  json::Array items;
  for (const RegionDifference& one : differences)
    items.push_back(json::Value::object(
        {{"kind", text(one.kind)},
         {"collection", text(one.collection)},
         {"key", text(one.key)},
         {"only_in", one.only_in.empty() ? json::Value{} : text(one.only_in)}}));
  return json::Value::array(std::move(items));
}

std::string region_comparison_text(const RegionPair& pair, const RegionComparison& result) {
  std::vector<Row> rows{{"COLLECTION", "KIND", "KEY", "DIFFERENCE"}};
  for (const RegionDifference& one : result.differences)
    rows.push_back({one.collection, one.kind, one.key,
                    one.only_in.empty() ? "the values differ" : "only in " + one.only_in});
  for (const RegionDifference& one : result.changing)
    rows.push_back({one.collection, one.kind, one.key, "unknown: it changed during every check"});
  std::string verdict = "hold the same data";
  if (!result.changing.empty()) verdict = "hold the same data, apart from items that keep changing";
  if (!result.differences.empty())
    verdict = fmt::format("differ in {}{}", result.unchecked == 0 ? "" : "at least ",
                          count_text(result.differences.size(), "item"));
  return fmt::format("{}regions {} and {} {} (compared {} in {})",
                     rows.size() > 1 ? table_text(rows) + "\n" : "", pair.here().name,
                     pair.there().name, verdict, count_text(result.items, "item"),
                     count_text(result.collections, "collection"));
}

struct RegionCompareOptions {
  PeerOptions peer;
  std::vector<std::string> collections;
};

Result<int> run_region_compare(Run& run, const RegionCompareOptions& options) {
  TRY_ASSIGN(const RegionPair pair, RegionPair::open(run, options.peer));
  TRY_ASSIGN(const RegionComparison result, compare_regions(pair, options.collections));
  const bool same = result.differences.empty() && result.changing.empty();
  print(run,
        json::Value::object({{"same", json::Value::boolean(same)},
                             {"collections", number(result.collections)},
                             {"items", number(result.items)},
                             {"differences", region_differences_value(result.differences)},
                             {"changing", region_differences_value(result.changing)},
                             {"unchecked", number(result.unchecked)}}),
        region_comparison_text(pair, result));
  if (result.differences.empty()) return same ? 0 : exit_code_of(Errc::busy);
  print_notice(run,
               "to repair a record, write or delete it again in the region that has the right "
               "version. If many items differ, run `mainstay region remove` and join again");
  return 1;
}

}  // namespace

Result<RegionComparison> compare_regions(const RegionPair& pair,
                                         const std::vector<std::string>& collections) {
  return RegionComparer{pair}.run(collections);
}

void add_region_compare_command(CLI::App& region, Run& run) {
  const auto options = std::make_shared<RegionCompareOptions>();
  CLI::App* command = region.add_subcommand(
      "compare",
      "Check that both regions hold the same data. The command reads all declarations, records and "
      "balances, and checks each difference again after replication has caught up. The exit code "
      "is 1 if the regions differ, and 5 if some items changed too often to be compared.");
  command->add_option("collection", options->collections,
                      "Names of the collections to compare. Default: all replicated collections, "
                      "which requires a token that may read all collections.");
  add_peer_options(command, options->peer);
  on(run, command, [&run, options] { return run_region_compare(run, *options); });
}

}  // namespace mainstay::tool
