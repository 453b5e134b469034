#include "runtime/integration/hub/purge/purge.hpp"

#include <algorithm>
#include <functional>
#include <set>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/relations.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/purge/actor_mail.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/author_json.hpp"
#include "runtime/record/erasure.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// A page ends when it has reached one of these. Each record takes two actions.
constexpr std::size_t purge_actions_max = 240;
constexpr std::size_t purge_bytes_max = 512 * limits::kib;
constexpr std::size_t purge_scanned_max = 1'000;

struct Ownership {
  const char* owners;
  const char* facts;
  const char* by;  // The field that has the number in both collections.
};
constexpr Ownership ownerships[] = {{"orders", "shipments", "order"},
                                    {"orders", "order_responses", "order"},
                                    {"purchase_orders", "receipts", "order"},
                                    {"production_orders", "production_reports", "order"},
                                    {"lot_status", "quality_results", "lot"}};

bool has_status(const Value& value, std::initializer_list<std::string_view> statuses) {
  return std::ranges::find(statuses, std::string_view{text_of(value, "status")}) != statuses.end();
}

bool is_finished_document(const std::string& collection, const Value& value) {
  if (collection == "shipments") return has_status(value, {"shipped", "delivered", "cancelled"});
  if (collection == "receipts") return has_status(value, {"received", "put_away", "cancelled"});
  if (collection == "lot_status") return has_status(value, {"released"});
  if (collection == "production_orders")
    return has_status(value, {"completed", "closed", "aborted"}) ||
           json::flag_at(value, "finished");
  if (collection != "orders" && collection != "purchase_orders") return true;
  const auto is_closed = [](const Value& part) {
    return has_status(part, {"closed", "cancelled"});
  };
  const json::Array& lines = json::items_at(value, "lines");
  return is_closed(value) || (!lines.empty() && std::ranges::all_of(lines, is_closed));
}

// Rules out most documents without parsing them: those whose header has their only order number.
bool may_list_other_orders(std::string_view stored) {
  constexpr std::string_view field = "\"order\"";
  const std::size_t first = stored.find(field);
  if (first == stored.npos) return false;
  const std::size_t end = stored.find('"', stored.find('"', first + field.size()) + 1);
  const std::string_view named = stored.substr(first, end + 1 - first);
  std::size_t last = first;
  for (std::size_t at = first; at != stored.npos; at = stored.find(field, at + 1)) {
    if (!stored.substr(at).starts_with(named)) return true;
    last = at;
  }
  return stored.find('[') < first && last < stored.rfind(']');
}

class PurgePlanner {
 public:
  PurgePlanner(const record::StateReader& view, const OpenWork& work,
               const PurgeSelection& selection)
      : view_{view}, work_{work}, selection_{selection}, times_{record::read_time_state(view)} {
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
          page_.next = key;
          if (!stored.tombstone)
            consider({selection_.collection, page_.next, stored}, std::move(mail));
          return true;
        });
    page_.is_last = page_.is_last && !is_full();
    if (page_.is_last || selection_.only_counts)
      page_.refused.insert(page_.refused.end(), waiting_facts_.begin(), waiting_facts_.end());
    return std::move(page_);
  }

 private:
  bool is_full() const {
    return is_closed_ || page_.command.actions.size() >= purge_actions_max ||
           bytes_ >= purge_bytes_max;
  }
  bool is_old(const RecordVersion& version) const {
    return WallTime{Millis{times_.time_of(version.record)}} < selection_.before;
  }
  bool is_done(const RecordVersion& version) const {
    // Master data is in use however old it is, so its age alone does not select it.
    for (const char* master : {"items", "locations", "parties"})
      if (version.collection == master && selection_.key.empty() && !selection_.where)
        return selection_.any_status;
    return selection_.any_status || is_finished_document(version.collection, version.value()) ||
           (version.collection == "orders" && has_shipped(version));
  }
  // The stored lines show the progress only while an adapter exports the orders.
  bool has_shipped(const RecordVersion& version) const {
    Value order = without_derived("orders", version.value());
    const std::string number = text_of(order, "order");
    if (number.empty() || has_status(order, {"draft"}) || copy_of_order(view_, version.key, order))
      return false;
    const auto original = original_with(version);
    const std::string alias = alias_of(original);
    const auto rename = [&](Value& part) {
      if (!alias.empty() && text_of(part, "order") == alias)
        part.set("order", Value::string(number));
    };
    Facts shipments;
    std::set<std::string> seen;
    for (const std::string& named : {number, alias})
      each_fact(named, [&](const RecordVersion& fact) {
        if (fact.collection != "shipments" || !seen.insert(fact.key).second) return true;
        Value value = fact.value();
        if (original_of(view_, fact.collection, fact.key, value)) return true;
        rename(value);
        if (!json::items_at(value, "lines").empty())
          std::ranges::for_each(value.find("lines")->items(), rename);
        shipments.push_back(
            {fact.key, value, fact_time(value, fact.record), fact.record.created_revision});
        return true;
      });
    ItemUnits units{view_, version.key};
    Uncounted uncounted;
    return fill_lines(order, shipments, units, uncounted) && uncounted.empty() &&
           staying("orders", "order", number, {version.key, original ? original->key : ""})
               .empty() &&
           std::ranges::all_of(json::items_at(order, "lines"), [](const Value& line) {
             const auto open = Decimal::parse(text_of(line, "open"));
             return open && open->is_zero() && !text_of(line, "quantity").empty();
           });
  }
  // A warehouse may name the shop's number instead of the ERP's. Returns "" if that is not unique.
  std::string alias_of(const std::optional<RecordVersion>& original) const {
    const std::string number = original ? text_of(original->value(), "order") : "";
    return !number.empty() && staying("orders", "order", number, {original->key}).empty() ? number
                                                                                          : "";
  }
  // A shop's order is finished when the ERP's copy is.
  bool has_finished_copy(const RecordVersion& version) const {
    if (version.collection != "orders" || text_of(version.value(), "order").empty()) return false;
    const auto copy = copy_of_order(view_, version.key, version.value());
    const auto stored = copy ? version_at(view_, version.collection, copy->key) : std::nullopt;
    return stored && is_old(*stored) && is_done(*stored);
  }
  // Without its copy, a shop's order would count as open again, so both go together.
  std::optional<RecordVersion> original_with(const RecordVersion& version) const {
    if (version.collection != "orders") return std::nullopt;
    const auto original = original_of(view_, version.collection, version.key, version.value());
    return original ? version_at(view_, version.collection, original->key) : std::nullopt;
  }
  std::string rest_key(const std::string& number) const {
    return "%rest/" + selection_.collection + "/" + key_part(number);
  }

  // Returns the key of a record with this number that stays, apart from `except`, or "".
  std::string staying(const std::string& collection, const char* by, const std::string& number,
                      const std::set<std::string>& except = {}) const {
    std::string found;
    scan_by(view_, collection, by, number, "",
            [&](std::string_view key, const Value&, const record::Record&) {
              if (!except.contains(std::string{key}) &&
                  !going_.contains({collection, std::string{key}}))
                found = key;
              return found.empty();
            });
    return found;
  }

  // A shipment for several orders stays until the last of them goes.
  std::string obstacle_to(const RecordVersion& version, const std::string& number) const {
    for (const Ownership& ownership : ownerships) {
      if (ownership.facts != version.collection) continue;
      const Value value = version.value();
      std::vector<std::string> numbers = texts_at(value, "/lines/*/order");
      numbers.push_back(text_of(value, ownership.by));
      for (const std::string& named : numbers)
        if (const auto owner = staying(ownership.owners, ownership.by, named); !owner.empty())
          return fmt::format("it belongs to {}/{}. Purge that record instead", ownership.owners,
                             owner);
    }
    return work_.about(version, number);
  }

  // The keys of the facts by the orders that only their lines name. No index holds these, and
  // hub-references has them only while an adapter exports the orders.
  const std::multimap<std::string, std::string>& listed_in(const std::string& facts) const {
    const auto known = listed_.try_emplace(facts);
    auto& keys = known.first->second;
    if (known.second &&
        (facts == "receipts" || (facts == "shipments" && !is_exported(view_, "orders"))))
      view_.scan_records(facts, "", "", [&](std::string_view key, const record::Record& stored) {
        if (stored.tombstone || !may_list_other_orders(stored.value.view())) return true;
        const Value value = json::parse(stored.value.view()).value_or(Value{});
        for (const std::string& number : texts_at(value, "/lines/*/order"))
          if (number != text_of(value, "order")) keys.emplace(number, key);
        return true;
      });
    return keys;
  }

  // Returns false if `visit` has ended the search.
  bool each_fact(const std::string& number,
                 const std::function<bool(const RecordVersion&)>& visit) const {
    bool goes_on = true;
    if (number.empty()) return true;
    for (const std::string& facts : fact_collections(selection_.collection)) {
      scan_by(view_, facts, by_, number, "",
              [&](std::string_view key, const Value&, const record::Record& stored) {
                return goes_on = goes_on && visit({facts, std::string{key}, stored});
              });
      const auto visit_key = [&](const std::string& key) {
        const auto fact = version_at(view_, facts, key);
        return goes_on = goes_on && (!fact || fact->record.tombstone || visit(*fact));
      };
      scan_rows(view_, hub::references, facts + "/" + key_part(number) + "/",
                [&](std::string_view, const Value& row) { return visit_key(text_of(row, "key")); });
      for (auto [at, end] = listed_in(facts).equal_range(number); at != end; ++at)
        visit_key(at->second);
    }
    return goes_on;
  }

  void consider(const RecordVersion& version, ActorMail::Removal mail) {
    ++page_.scanned;
    if (!is_old(version)) return;
    if (selection_.where && !selection_.where(version.record.value.view())) return;
    const bool is_superseded = has_finished_copy(version);
    if (going_.contains({version.collection, version.key}) ||
        (is_superseded && selection_.key.empty() && !selection_.where))
      return;
    const auto original = original_with(version);
    const std::string number = by_ != nullptr ? text_of(version.value(), by_) : "";
    const std::string alias = alias_of(original);
    std::string reason = obstacle_to(version, number);
    if (!mail.is_complete)
      reason = "it has too much mail for one commit. Use `mainstay actor delete`";
    bool has_facts = false;
    const auto is_ready = [&](const RecordVersion& fact) {
      ++read_;
      const bool is_fact = fact.collection != version.collection;
      has_facts = has_facts || is_fact;
      if (const std::string open = work_.about(fact, ""); reason.empty() && !open.empty())
        reason = fmt::format("{}/{} belongs to it, and {}", fact.collection, fact.key, open);
      return is_old(fact) && (!is_fact || is_done(fact));
    };
    if (!(is_superseded || is_done(version)) || !each_fact(number, is_ready) ||
        !each_fact(alias, is_ready) || (original && !is_ready(*original))) {
      ++page_.unfinished;
      return;
    }
    // The other record would inherit the facts.
    if (reason.empty() && has_facts)
      if (const auto twin = staying(version.collection, by_, number,
                                    {version.key, original ? original->key : ""});
          !twin.empty())
        reason = "the record " + twin + " has the same number, so their facts cannot be told apart";
    if (!reason.empty()) {
      page_.refused.emplace_back(version.key, std::move(reason));
      return;
    }
    take(version);
    take_mail(std::move(mail));
    if (original) take(*original);
    for (const std::string& named : {number, alias})
      if (!take_facts(named, UINT64_MAX))
        page_.command.actions.push_back(
            put_action(hub::purged, rest_key(named),
                       Value::object({{"number", Value::string(named)},
                                      {"key", Value::string(version.key)}})));
  }

  // Returns whether the page had room for all facts up to this revision.
  bool take_facts(const std::string& number, record::Revision newest) {
    return each_fact(number, [&](const RecordVersion& fact) {
      if (is_full()) return false;
      if (fact.record.revision <= newest && obstacle_to(fact, "").empty()) take(fact);
      return true;
    });
  }

  void continue_with_rest() {
    view_.scan_records(
        hub::purged, rest_key(""), "", [this](std::string_view key, const record::Record& row) {
          if (row.tombstone) return true;
          const Value rest = json::parse(row.value.view()).value_or(Value{});
          const std::string owner = text_of(rest, "key"), number = text_of(rest, "number");
          // The archive of a single record may be thrown away, so it gets no other record's facts.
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
    if (selection_.only_counts) return;
    bytes_ += mail.bytes;
    is_closed_ = mail.affects_others;
    record::append(page_.command, std::move(mail.command));
  }

  void take(const RecordVersion& version) {
    if (!going_.emplace(version.collection, version.key).second) return;
    PurgePage::Part& part = page_.parts[version.collection];
    ++part.records;
    if (selection_.only_counts) return;
    std::string author;
    record::append_author(author, with_name(view_, version.record));
    // Earlier releases import a line correctly only if it has these four fields.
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
  const record::TimeState times_;
  const char* by_ = nullptr;  // Null if the collection has no facts.
  ActorMail mail_{view_, selection_.collection};
  mutable std::map<std::string, std::multimap<std::string, std::string>> listed_;
  bool is_closed_ = false;
  PurgePage page_;
  std::set<std::pair<std::string, std::string>> going_;
  std::vector<std::pair<std::string, std::string>> waiting_facts_;  // Every page finds them again.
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
                     const PurgeSelection& selection) {
  return PurgePlanner{view, work, selection}.plan();
}

}  // namespace mainstay::integration
