#include "runtime/integration/hub/purge/order_links.hpp"

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/relations.hpp"

namespace mainstay::integration {

namespace {

// Returns whether the JSON text may name an order that is not in its header. This text search rules
// out most documents without parsing them.
bool may_list_other_orders(std::string_view stored) {
  constexpr std::string_view field = "\"order\"";
  const std::size_t first = stored.find(field);
  if (first == stored.npos) return false;
  const std::size_t end = stored.find('"', stored.find('"', first + field.size()) + 1);
  // `named` is the first occurrence with its value, such as "order":"SO-1".
  const std::string_view named = stored.substr(first, end + 1 - first);
  std::size_t last = first;
  for (std::size_t at = first; at != stored.npos; at = stored.find(field, at + 1)) {
    if (!stored.substr(at).starts_with(named)) return true;
    last = at;
  }
  // Every "order" field in the text has the same value. If all of them lie inside an array, the
  // header may name no order, so the lines may name one that the header does not.
  return stored.find('[') < first && last < stored.rfind(']');
}

}  // namespace

void OrderLinks::Links::add(const record::StateReader& view, const std::string& collection,
                            std::string_view key, std::string_view stored) {
  if (!(collection == "orders" ? may_be_copy(stored) : may_list_other_orders(stored))) return;
  const json::Value value = json::parse(stored).value_or(json::Value{});
  if (collection != "orders") {
    for (const std::string& number : texts_at(value, "/lines/*/order"))
      if (number != text_of(value, "order")) keys[number].emplace(key);
    return;
  }
  for (const std::string& name : texts_at(value, "/extension/copy_of")) {
    const auto original = original_of(view, collection, key, value);
    // A copy whose `customer_reference` is the original's number is found without this index.
    if (!original || text_of(original->value, "order") != text_of(value, "customer_reference"))
      keys[original ? original->key : name].emplace(key);
  }
}

void OrderLinks::Links::catch_up(const record::StateReader& view, const std::string& collection) {
  constexpr record::Revision followed_max = 100'000;
  const record::Counters now = view.counters();
  if (seen == now.revision) return;
  const auto take = [&](std::string_view key, const record::Record& stored) {
    if (!stored.tombstone) add(view, collection, key, stored.value.view());
    return true;
  };
  // Scans the collection if the change feed does not reach back to `seen`, or is too long to read.
  if (seen == 0 || seen < now.floor || seen > now.revision || now.revision - seen > followed_max) {
    keys.clear();
    view.scan_records(collection, "", "", take);
  } else {
    view.scan_commits(seen, [&](const record::Commit& commit) {
      for (const record::Change& change : commit.changes)
        if (change.collection == collection)
          if (const auto stored = view.find_record(collection, change.key))
            take(change.key, *stored);
      return true;
    });
  }
  seen = now.revision;
}

std::set<std::string> OrderLinks::keys(const record::StateReader& view,
                                       const std::string& collection, const std::string& name) {
  if (collection != "orders" && collection != "shipments" && collection != "receipts") return {};
  Links& links = collections_[collection];
  links.catch_up(view, collection);
  const auto found = links.keys.find(name);
  return found == links.keys.end() ? std::set<std::string>{} : found->second;
}

}  // namespace mainstay::integration
