// PurgePlanner::consider() decides about each scanned record. The record is purged with its Group,
// and only if all parts are old, finished and free of open work. `OpenWork` names unfinished work
// about a record, and `OrderLinks` finds references that no stored index covers. If the record is
// an actor's state, `ActorMail` removes its timers and messages. Terms:
//
//   number          the business number by which facts refer to a record, such as an order number
//   original, copy  an order from one system, such as a web shop, and the ERP's order made from it
//   rival           another record with the same number
//   rest            the facts of a purged record that did not fit into its commit
#include "runtime/integration/hub/purge/purge.hpp"

#include <algorithm>
#include <functional>
#include <set>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/actor_mail.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/lots.hpp"
#include "runtime/integration/canonical/order_lines.hpp"
#include "runtime/integration/canonical/relations.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/purge/finished_status.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

using cluster::ActorMail;
using json::Value;

namespace {

// A page ends at the first of these limits. Each record takes two actions, its deletion and its
// mark.
constexpr std::size_t purge_actions_max = 240;
constexpr std::size_t purge_bytes_max = 512 * limits::kib;
constexpr std::size_t purge_scanned_max = 1'000;

struct Ownership {
  const char* owners;
  const char* facts;
  const char* by;  // The field that holds the number in both collections.
};
constexpr Ownership ownerships[] = {{"orders", "shipments", "order"},
                                    {"orders", "order_responses", "order"},
                                    {"purchase_orders", "receipts", "order"},
                                    {"production_orders", "production_reports", "order"},
                                    {"lot_status", "quality_results", "lot"}};

// What the shipments and stock moves say about an order. `reopened` means that the shipments are
// complete, but goods have come back or did not leave.
enum class OrderDelivery : std::uint8_t { incomplete, complete, reopened };

class PurgePlanner {
 public:
  PurgePlanner(const record::StateReader& view, const OpenWork& work,
               const PurgeSelection& selection, OrderLinks& links)
      : view_{view},
        work_{work},
        selection_{selection},
        links_{links},
        times_{record::read_time_state(view)} {
    for (const Ownership& ownership : ownerships)
      if (ownership.owners == selection.collection) by_ = ownership.by;
  }

  PurgePage plan() && {
    page_.next = selection_.after;
    if (!selection_.only_counts || selection_.after.empty()) continue_with_rest();
    view_.scan_records(
        selection_.collection, selection_.key, selection_.after,
        [this](std::string_view key, const record::Record& stored) {
          if (!selection_.key.empty() && key != selection_.key) return false;
          if (is_full() || ++read_ > purge_scanned_max) return page_.is_last = false;
          ActorMail::Removal mail = mail_.remove(std::string{key});
          if (page_.command.actions.size() + mail.command.actions.size() > purge_actions_max)
            return page_.is_last = false;
          if (!stored.tombstone &&
              !consider({selection_.collection, std::string{key}, stored}, std::move(mail)))
            return page_.is_last = false;
          page_.next = key;
          page_.scanned += stored.tombstone ? 0 : 1;
          return true;
        });
    page_.is_last = page_.is_last && !is_full();
    if (page_.is_last || selection_.only_counts)
      page_.refused.insert(page_.refused.end(), waiting_facts_.begin(), waiting_facts_.end());
    return std::move(page_);
  }

 private:
  using Versions = std::vector<RecordVersion>;
  // Records that must be purged in one commit, and the numbers by which their facts refer to them.
  struct Group {
    Versions records;
    std::set<std::string> numbers;
    // Facts that are listed individually, because a remaining record has the same number.
    Versions facts;
    std::string obstacle;
  };

  bool is_full() const {
    return is_closed_ || page_.command.actions.size() >= purge_actions_max ||
           bytes_ >= purge_bytes_max;
  }
  bool is_old(const RecordVersion& version) const {
    return WallTime{Millis{times_.time_of(version.record)}} < selection_.before;
  }
  bool is_selected(const RecordVersion& version) const {
    return (selection_.key.empty() || selection_.key == version.key) && is_old(version) &&
           (!selection_.where || selection_.where(version.record.value.view()));
  }
  // Returns whether the record is finished.
  bool is_done(const RecordVersion& version) const {
    // Master data stays in use however old it is, so its age alone does not select it.
    for (const char* master : {"items", "locations", "parties"})
      if (version.collection == master && selection_.key.empty() && !selection_.where)
        return selection_.any_status;
    if (selection_.any_status) return true;
    const Value value = version.value();
    const bool is_finished = is_finished_document(version.collection, value);
    if (version.collection != "orders" || has_status(value, {"closed", "cancelled"}))
      return is_finished;
    const OrderDelivery delivery = delivery_of(version, value);
    if (is_finished) return delivery != OrderDelivery::reopened;
    return delivery == OrderDelivery::complete && !has_status(value, {"draft", "exception"});
  }
  // Computes the order's progress, because the stored lines show it only while an adapter exports
  // the orders, and never count the stock moves.
  OrderDelivery delivery_of(const RecordVersion& version, const Value& stored) const {
    Value order = without_derived("orders", stored);
    const std::string number = text_of(order, "order");
    Group group;
    if (number.empty() || copy_of(version) || !add_to(group, version))
      return OrderDelivery::incomplete;
    const std::string alias = alias_of(original_with(version));
    Facts shipments, responses;
    std::set<std::string> seen;
    each_fact(group, [&](const RecordVersion& fact) {
      Value value = fact.value();
      if (fact.collection == "order_responses" && text_of(value, "order") == number)
        responses.push_back({fact.key, value});
      if (fact.collection != "shipments" || !seen.insert(fact.key).second) return true;
      if (original_of(view_, fact.collection, fact.key, value)) return true;
      rename_order(value, alias, number);
      shipments.push_back(
          {fact.key, value, fact_time(value, fact.record), fact.record.created_revision});
      return true;
    });
    ItemUnits units{view_, version.key};
    Uncounted uncounted;
    apply_responses(order, responses);
    fill_lines(order, shipments, units, uncounted);
    const json::Array& lines = json::items_at(order, "lines");
    const auto lacks_quantity = [](const Value& line) { return line.find("quantity") == nullptr; };
    if (!uncounted.empty() || lines.empty() || awaits_deliveries(stored, order) ||
        std::ranges::any_of(lines, lacks_quantity))
      return OrderDelivery::incomplete;
    const bool is_applied =
        !selection_.apply_moves ||
        selection_.apply_moves(view_, version.key, order, shipments, rivals_of(version).empty());
    return is_applied && !awaits_deliveries(stored, order) ? OrderDelivery::complete
                                                           : OrderDelivery::reopened;
  }
  // Returns the number of the original order, which a warehouse may use instead of the number of
  // the ERP's copy. Returns "" if that number is not unique.
  std::string alias_of(const std::optional<RecordVersion>& original) const {
    const std::string number = original ? text_of(original->value(), "order") : "";
    return !number.empty() && remaining_records("orders", "order", number, {original->key}).empty()
               ? number
               : "";
  }
  // Returns the ERP's copy of this order, if it has one.
  std::optional<RecordVersion> copy_of(const RecordVersion& version) const {
    if (version.collection != "orders") return std::nullopt;
    const Value order = version.value();
    const std::string number = text_of(order, "order");
    if (number.empty()) return std::nullopt;
    if (const auto copy = copy_of_order(view_, version.key, order))
      return version_at(view_, version.collection, copy->key);
    for (const std::string& name : {version.key, number})
      for (const std::string& key : links_.keys(view_, version.collection, name)) {
        auto copy = version_at(view_, version.collection, key);
        if (!copy || copy->record.tombstone) continue;
        if (const auto original = original_with(*copy); original && original->key == version.key)
          return copy;
      }
    return std::nullopt;
  }
  // Returns the order, such as a web shop's, of which this order is the ERP's copy. Both are purged
  // together, because the original would count as open again without its copy.
  std::optional<RecordVersion> original_with(const RecordVersion& version) const {
    if (version.collection != "orders") return std::nullopt;
    const auto original = original_of(view_, version.collection, version.key, version.value());
    return original ? version_at(view_, version.collection, original->key) : std::nullopt;
  }
  std::string rest_key(const std::string& number) const {
    return "%rest/" + selection_.collection + "/" + key_part(number);
  }

  // Returns the records whose field `by` is `number`, without `except` and those already purged.
  Versions remaining_records(const std::string& collection, const char* by,
                             const std::string& number,
                             const std::set<std::string>& except = {}) const {
    Versions found;
    scan_by(view_, collection, by, number, "",
            [&](std::string_view key, const Value&, const record::Record& stored) {
              if (!except.contains(std::string{key}) &&
                  !purged_.contains({collection, std::string{key}}))
                found.push_back({collection, std::string{key}, stored});
              return true;
            });
    return found;
  }

  // Returns why the record cannot be purged yet, or "". A shipment for several orders is kept until
  // the last of them is purged.
  std::string obstacle_to(const RecordVersion& version, const std::string& number) const {
    for (const Ownership& ownership : ownerships) {
      if (ownership.facts != version.collection) continue;
      const Value value = version.value();
      std::vector<std::string> numbers = texts_at(value, "/lines/*/order");
      numbers.push_back(text_of(value, ownership.by));
      std::erase(numbers, number);
      for (const std::string& named : numbers)
        if (const auto owners = remaining_records(ownership.owners, ownership.by, named);
            !owners.empty())
          return fmt::format("it belongs to {}/{}. Purge that record instead", ownership.owners,
                             owners.front().key);
    }
    return work_.about(version, number);
  }

  // Calls `visit` for each fact with this number that is not purged yet. A fact is a record that
  // refers to an order or lot, such as a shipment. The second overload visits all facts of a group.
  // Both return false if `visit` has stopped the search.
  using Visit = std::function<bool(const RecordVersion&)>;
  bool each_fact(const std::string& number, const Visit& visit) const {
    bool goes_on = true;
    if (number.empty()) return true;
    const auto examine = [&](const RecordVersion& fact) {
      return goes_on = goes_on && (purged_.contains({fact.collection, fact.key}) || visit(fact));
    };
    for (const std::string& facts : fact_collections(selection_.collection)) {
      scan_by(view_, facts, by_, number, "",
              [&](std::string_view key, const Value&, const record::Record& stored) {
                return examine({facts, std::string{key}, stored});
              });
      for (const std::string& key : links_.keys(view_, facts, number))
        if (const auto fact = version_at(view_, facts, key);
            fact && std::ranges::count(texts_at(fact->value(), "/lines/*/order"), number) != 0)
          examine(*fact);
    }
    return goes_on;
  }
  bool each_fact(const Group& group, const Visit& visit) const {
    return std::ranges::all_of(group.facts, visit) &&
           std::ranges::all_of(group.numbers,
                               [&](const std::string& one) { return each_fact(one, visit); });
  }

  std::string number_of(const RecordVersion& version) const {
    return by_ != nullptr ? text_of(version.value(), by_) : "";
  }
  // Returns the rivals, which are the other records with the same number. An order that the ERP has
  // copied is not a rival, because its facts belong to the copy.
  Versions rivals_of(const RecordVersion& version) const {
    const std::string number = number_of(version);
    if (number.empty()) return {};
    Versions rivals = remaining_records(version.collection, by_, number, {version.key});
    std::erase_if(rivals, [this](const RecordVersion& one) { return copy_of(one).has_value(); });
    return rivals;
  }

  // Adds the record, its original and their facts to the group. If no other record has the number,
  // the number stands for all its facts. Otherwise keep_own_facts() picks this record's facts.
  // Returns false if some of them may belong to a rival.
  bool add_to(Group& group, const RecordVersion& version) const {
    const auto original = original_with(version);
    const std::string number = number_of(version);
    group.records.push_back(version);
    if (original) group.records.push_back(*original);
    group.numbers.insert(alias_of(original));
    if (number.empty()) return true;
    const std::set<std::string> own_keys{version.key, original ? original->key : ""};
    const auto states_no_other_key = [&own_keys](const RecordVersion& fact) {
      const std::string key = order_key_of(fact.value());
      return key.empty() || own_keys.contains(key);
    };
    if (remaining_records(version.collection, by_, number, own_keys).empty() &&
        each_fact(number, states_no_other_key)) {
      group.numbers.insert(number);
      return true;
    }
    if (copy_of(version)) return true;
    // The statuses of one lot number depend on each other, so they are purged together.
    if (version.collection == "lot_status") return false;
    const auto as_fact = [](const RecordVersion& one) {
      return Fact{one.key, one.value(), {}, one.record.created_revision};
    };
    Facts rivals;
    for (const RecordVersion& rival : rivals_of(version)) rivals.push_back(as_fact(rival));
    const Fact owner = as_fact(version);
    return each_fact(number, [&](const RecordVersion& fact) {
      Facts own{as_fact(fact)};
      if (!keep_own_facts(owner, rivals, own)) return false;
      if (!own.empty()) group.facts.push_back(fact);
      return true;
    });
  }

  // Builds the group of records and facts that must be purged together with this record. A rival is
  // another record with the same number. If the record's facts cannot be told from a rival's, a
  // fact that stayed would afterwards count for the rival. The group then includes all rivals, or
  // gets an obstacle if a rival must stay. An empty group means that a dry run has already counted
  // the record.
  Group group_of(const RecordVersion& version) const {
    const std::string number = number_of(version);
    const auto can_go = [&](const RecordVersion& fact) {
      return obstacle_to(fact, number).empty();
    };
    Group group;
    if (add_to(group, version) && fits(group, 0) && std::ranges::all_of(group.facts, can_go))
      return group;
    for (const RecordVersion& same_number :
         remaining_records(version.collection, by_, number, {version.key})) {
      if (std::ranges::count(group.records, same_number.key, &RecordVersion::key) != 0) continue;
      if (!is_selected(same_number) || !is_done(same_number) || copy_of(same_number) ||
          !fits(group, 0, false))
        group.obstacle = "the record " + same_number.key +
                         " has the same number, so their facts cannot be told apart";
      else
        add_to(group, same_number);
      // A dry run deletes nothing, so it would count the group once for each record with this
      // number. Only the record with the lowest key counts it.
      if (selection_.only_counts && group.obstacle.empty() && same_number.key < version.key)
        return {};
    }
    group.facts.clear();
    group.numbers.insert(number);
    return group;
  }
  // Returns whether the group fits into a commit that already has this many actions.
  static bool fits(const Group& group, std::size_t actions, bool with_facts = true) {
    return actions + 2 * (group.records.size() + (with_facts ? group.facts.size() : 0)) +
               group.numbers.size() <=
           purge_actions_max;
  }

  // Returns whether all parts of the group are old and finished. Any open work is stored in
  // `group.obstacle`.
  bool is_ready(Group& group) {
    const bool is_over = has_status(group.records.front().value(), {"closed", "cancelled"});
    const auto check = [&](const RecordVersion& part) {
      ++read_;
      if (const std::string open = work_.about(part, ""); group.obstacle.empty() && !open.empty())
        group.obstacle =
            fmt::format("{}/{} belongs to it, and {}", part.collection, part.key, open);
      // A shipping request stays in its initial status if another system's document fulfills it. It
      // therefore counts as finished once its order is closed or cancelled.
      return is_old(part) && (part.collection == selection_.collection || is_done(part) ||
                              (is_over && has_status(part.value(), {"requested", "expected"})));
    };
    return each_fact(group, check) &&
           std::all_of(group.records.begin() + 1, group.records.end(), check);
  }

  // Returns whether any stock remains. The units are converted, because goods can leave in a
  // different unit than they arrived in.
  bool has_remaining_stock(const std::string& item, const Amounts& amounts) const {
    if (std::ranges::all_of(amounts, [](const auto& one) { return one.second <= Decimal{}; }))
      return false;
    ItemUnits units{view_, ""};
    const auto net = units.sum(item, amounts, amounts.begin()->first);
    return !net || *net > Decimal{} || units.has_several_factors(item);
  }

  // Returns whether the lot of this `lot_status` record still has stock anywhere.
  bool is_in_stock(const RecordVersion& status) {
    if (!selection_.holds_stock || selection_.any_status) return false;
    const std::string lot = number_of(status);
    return std::ranges::any_of(ledger_.items_of(lot), [&](const std::string& item) {
      // A balance's position is item, lot, location and unit, separated by NUL bytes.
      const std::string prefix = item + '\0' + lot + '\0';
      std::map<std::string, Amounts> locations;
      view_.scan_balances("stock_moves", prefix, "",
                          [&](std::string_view position, const record::Balance& balance) {
                            position.remove_prefix(prefix.size());
                            const std::string location{position.substr(0, position.find('\0'))};
                            position.remove_prefix(std::min(position.size(), location.size() + 1));
                            if (position.ends_with('\0')) position.remove_suffix(1);
                            if (selection_.holds_stock(location))
                              locations[location].emplace(position, balance.quantity);
                            return true;
                          });
      return std::ranges::any_of(
          locations, [&](const auto& one) { return has_remaining_stock(item, one.second); });
    });
  }

  // Adds the record to the page if it can be purged. Otherwise the record is skipped if it is not
  // selected, counted as unfinished (`wait()`), or listed as refused with its group's obstacle. All
  // these cases return true. Returns false only if the group does not fit into this page.
  bool consider(const RecordVersion& version, ActorMail::Removal mail) {
    if (!is_selected(version) || purged_.contains({version.collection, version.key})) return true;
    // An original order is finished when the ERP's copy is, and is purged with that copy.
    const auto copy = copy_of(version);
    const bool is_superseded = copy && is_old(*copy) && is_done(*copy);
    if (is_superseded && is_selected(*copy)) return true;
    const auto wait = [this] {
      ++page_.unfinished;
      return true;
    };
    if ((!is_superseded && !is_done(version)) || is_in_stock(version)) return wait();
    Group group = group_of(version);
    if (group.records.empty()) return true;
    if (std::string reason = obstacle_to(version, number_of(version)); !reason.empty())
      group.obstacle = std::move(reason);
    if (selection_.key.empty() && mail_.awaits_change(version.key))
      group.obstacle =
          "a followed change may be waiting for the actor. Let its kind catch up, or purge it with "
          "--key";
    if (mail.drops_work && selection_.key.empty())
      group.obstacle =
          "the actor has a waiting message or a dead letter, or expects an answer. Check it with "
          "`mainstay actor show`, or purge it with --key";
    if (!mail.is_complete)
      group.obstacle = "it has too much mail for one commit. Use `mainstay actor delete`";
    // The ERP's copy is still open, and needs this order's facts. The visitor stops at the first
    // fact, so `!each_fact()` means that there is one.
    if (copy && !has_status(copy->value(), {"closed", "cancelled"}) &&
        !each_fact(group, [](const RecordVersion&) { return false; })) {
      if (selection_.key.empty()) return wait();
      group.obstacle = "its shipments count for " + copy->key + ". Purge that record instead";
    }
    if (!is_ready(group)) return wait();
    if (!group.obstacle.empty()) {
      page_.refused.emplace_back(version.key, std::move(group.obstacle));
      return true;
    }
    if (!page_.command.actions.empty() && !fits(group, page_.command.actions.size())) return false;
    for (const Versions* parts : {&group.records, &group.facts})
      for (const RecordVersion& part : *parts) take(part);
    take_mail(std::move(mail));
    for (const std::string& named : group.numbers)
      if (!take_facts(named, UINT64_MAX))
        page_.command.actions.push_back(
            put_action(hub::purged, rest_key(named),
                       Value::object({{"number", Value::string(named)},
                                      {"key", Value::string(version.key)}})));
    return true;
  }

  // Purges the facts with this number up to the revision `newest`. Returns whether the page had
  // room for all of them.
  bool take_facts(const std::string& number, record::Revision newest) {
    return each_fact(number, [&](const RecordVersion& fact) {
      if (is_full()) return false;
      if (fact.record.revision <= newest && obstacle_to(fact, "").empty()) take(fact);
      return true;
    });
  }

  // Purges the facts that earlier pages had no room for, and removes the finished %rest rows.
  void continue_with_rest() {
    view_.scan_records(
        hub::purged, rest_key(""), "", [this](std::string_view key, const record::Record& row) {
          if (row.tombstone) return true;
          const Value rest = json::parse(row.value.view()).value_or(Value{});
          const std::string owner = text_of(rest, "key"), number = text_of(rest, "number");
          // A caller that purges a single record may discard the archive. The page must therefore
          // not include another record's facts, which would be lost.
          if (!selection_.key.empty() && selection_.key != owner) return true;
          if (!take_facts(number, row.revision)) return false;
          std::string reason;
          each_fact(number, [&](const RecordVersion& fact) {
            reason = work_.about(fact, "");
            if (!reason.empty())
              waiting_facts_.emplace_back(fact.collection + "/" + fact.key, reason);
            return reason.empty();
          });
          if (reason.empty() && !selection_.only_counts)
            record::append(page_.command,
                           record::guarded_remove(view_, hub::purged, std::string{key}));
          return !is_full();
        });
  }

  void take_mail(ActorMail::Removal mail) {
    page_.timers += mail.timers;
    if (selection_.only_counts) return;
    bytes_ += mail.bytes;
    is_closed_ = mail.affects_others;
    record::append(page_.command, std::move(mail.command));
  }

  // Adds the record's archive line, its deletion and its purge mark to the page.
  void take(const RecordVersion& version) {
    if (!purged_.emplace(version.collection, version.key).second) return;
    PurgePage::Part& part = page_.parts[version.collection];
    ++part.records;
    if (selection_.only_counts) return;
    std::string author;
    record::append_author(author, with_name(view_, version.record));
    // Earlier releases import a line correctly only if it has exactly the four fields below. The
    // author and time are therefore nested inside "revision".
    std::string revision = std::to_string(version.record.revision);
    if (!author.empty())
      revision = fmt::format(R"({{"number":{}{},"time":"{}"}})", revision, author,
                             time_text(WallTime{Millis{times_.time_of(version.record)}}));
    std::string line = fmt::format(R"({{"key":{},"version":{},"revision":{},"value":{}}})",
                                   json::to_text(Value::string(version.key)),
                                   version.record.version, revision, version.record.value.view());
    std::erase_if(line, [](char c) { return c == '\n' || c == '\r'; });
    bytes_ += line.size();
    part.lines += line + "\n";
    record::append(page_.command, record::guarded_remove(view_, version.collection, version.key));
    page_.command.actions.push_back(
        put_purge_mark(version.collection, version.key, version.value()));
  }

  const record::StateReader& view_;
  const OpenWork& work_;
  const PurgeSelection& selection_;
  OrderLinks& links_;
  const record::TimeState times_;
  const char* by_ = nullptr;  // Null if the collection has no facts.
  ActorMail mail_{view_, selection_.collection};
  LedgerLots ledger_{view_};
  // Set once the page changes other actors' mail, after which no further record may be added.
  bool is_closed_ = false;
  PurgePage page_;
  std::set<std::pair<std::string, std::string>> purged_;
  // Facts, such as shipments, whose record an earlier page has purged but that open work still
  // blocks. Each comes with the reason. Every page finds these facts again, so only the last page
  // reports them, except in a dry run.
  std::vector<std::pair<std::string, std::string>> waiting_facts_;
  std::size_t read_ = 0, bytes_ = 0;
};

}  // namespace

std::vector<std::string> fact_collections(const std::string& collection) {
  std::vector<std::string> names;
  for (const Ownership& ownership : ownerships)
    if (ownership.owners == collection) names.emplace_back(ownership.facts);
  return names;
}

PurgePage plan_purge(const record::StateReader& view, const OpenWork& work,
                     const PurgeSelection& selection, OrderLinks* links) {
  OrderLinks own;
  return PurgePlanner{view, work, selection, links != nullptr ? *links : own}.plan();
}

}  // namespace mainstay::integration
