// The query that lists sales orders with their delivery progress. The progress is computed from the
// shipments and order responses (an external system's confirmations of an order). An order's stored
// derived fields are not used, because they are current only while an adapter exports the orders.
//
// An order from another system, such as a web shop, can be stored twice. One record is the
// "original", and the other is its "copy" in the ERP. Only the copy is counted.
//
// The then*() functions of the base class schedule steps that run later. A "gap" marks the answer
// as incomplete, and gives the reason. A Fact is a record with its key and time.
#include <algorithm>
#include <unordered_map>

#include "runtime/answers/order_progress.hpp"
#include "runtime/answers/questions.hpp"
#include "runtime/answers/raw.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/order_lines.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::answers {

namespace {

using integration::amount_in;
using json::Value;

Value shipment_rows(const integration::Facts& shipments) {
  json::Array rows;
  for (const integration::Fact& one : shipments) {
    rows.push_back(Value::object({{"key", string_value(one.key)}}));
    for (const char* field : {"shipment", "status", "shipped_at"})
      rows.back().set(field, string_value(text_of(one.value, field)));
  }
  return Value::array(std::move(rows));
}

class Orders final : public Question {
 public:
  Orders(Asker who, OrderQuery query) : Question{std::move(who)}, query_{std::move(query)} {
    set_columns({"key", "order", "customer", "customer_reference", "ordered", "requested", "status",
                 "progress", "is_open", "percent", "line", "item", "unit", "quantity", "shipped",
                 "cancelled", "open"});
    then([this] {
      plan();
      return true;
    });
  }

 private:
  // Schedules the query's steps: index the shipments and responses by order number, collect the
  // keys of the candidate orders, evaluate each order with take(), and write the totals.
  void plan() {
    if (!query_.open.value_or(false) && !query_.overdue.value_or(false) &&
        !is_open(query_.progress))
      plan_purged();
    for (const char* collection : {"orders", "order_responses", "shipments"})
      plan_links(collection);
    for (const std::string* subject : {&query_.customer, &query_.item, &query_.key})
      if (!subject->empty()) subjects_.insert(*subject);
    finds_copies_ = index_of("orders", "customer_reference").has_value();
    if (const auto index = index_of("orders", "customer"); index && !query_.customer.empty()) {
      keys_ = keys_in("orders", *index, string_value(query_.customer));
      then_each(keys_, [this](const std::string& key) {
        if (const auto order = view().find_record("orders", key)) note_copy(key, *order);
      });
    } else {
      then_scan("orders", [this](std::string_view key, const record::Record& order) {
        if (!query_.customer.empty() &&
            Raw{order.value.view()}["customer"].text() != query_.customer)
          return;
        note_copy(key, order);
        keep(key.size());
        keys_.emplace_back(key);
      });
    }
    then_each(keys_, [this](const std::string& key) {
      if (key > query_.after && !has_more_ && (query_.key.empty() || key == query_.key)) take(key);
    });
    then([this] {
      set("count", Value::number(taken_));
      set("counts", counts_);
      set("overdue", Value::number(overdue_));
      set("next", has_more_ ? string_value(last_) : Value{});
      if (has_more_) add_gap({"limit", "These collections have more matches"}, "orders");
      plan_returns();
      then_check_sources({"orders", "shipments", "order_responses"}, subjects_);
      return true;
    });
  }

  bool may_be_in_period(const std::string& date) const {
    return date.empty() || (date >= query_.from && (query_.to.empty() || date <= query_.to));
  }
  // Adds a gap if a purged order may have matched the query.
  void plan_purged() {
    if (!query_.key.empty()) return check_purged_key("orders", query_.key);
    then_check_marks("orders", [this](const record::Record& mark) {
      return may_be_in_period(Raw{mark.value.view()}["ordered"].text());
    });
  }

  // Schedules a search for returns of the orders in `unconfirmed_`. After a full return, the ERP's
  // order looks as it did before the delivery. Only the stock ledger distinguishes this case from a
  // delivery that the ERP has not booked yet.
  void plan_returns() {
    if (unconfirmed_.empty() || !asker().may_see("stock_moves")) return;
    then_scan("stock_moves", [this](std::string_view, const record::Record& move) {
      if (move.value.view().find("return\"") == std::string_view::npos) return;
      const Raw data = Raw{move.value.view()}["data"];
      const char* field = data["order"].is_string() ? "order" : "shipment";
      const auto orders = unconfirmed_.find({field, data[field].text()});
      if (orders == unconfirmed_.end() || data["reason"].text() != "return") return;
      for (const std::string& key : orders->second)
        add_gap({"returned_orders",
                 "More may be open of these orders, because goods came back and the ERP counts "
                 "less as delivered"},
                key);
    });
  }

  // If the order is a copy that cannot be found through the index on `customer_reference`,
  // remembers it in `copies_`. To avoid parsing most orders, it first searches their text for the
  // last letters of the field names "copy_of" and "customer_reference".
  void note_copy(std::string_view key, const record::Record& record) {
    const std::string_view stored = record.value.view();
    if (stored.find("y_of\"") == stored.npos &&
        (finds_copies_ || stored.find("_reference\"") == stored.npos))
      return;
    const Raw order{stored};
    if (finds_copies_ &&
        order["extension"]["copy_of"].text().ends_with("/" + order["customer_reference"].text()))
      return;
    if (const auto original =
            integration::original_of(view(), "orders", key, read("orders", key))) {
      keep(key.size() + original->key.size());
      copies_.emplace(original->key, key);
    }
  }

  // Returns the key of the ERP's copy, which is counted instead of this order, or "" if there is
  // none.
  std::string counted_as(const std::string& key, const Value& order) {
    if (const auto known = copies_.find(key); known != copies_.end()) return known->second;
    const auto index = index_of("orders", "customer_reference");
    if (!index || keys_in("orders", *index, string_value(text_of(order, "order")), 1).empty())
      return "";
    spend(parse_cost_factor * row_cost);
    return integration::copy_of_order(view(), key, order).value_or(integration::Fact{}).key;
  }

  // Marks the progress as unknown if an order of another system looks like a copy of this order. A
  // clerk may have entered it in the ERP by hand, and then no outbound operation proves the link.
  void suspect_copy(const std::string& key, const Value& order, Progress& progress) {
    const auto index = index_of("orders", "customer_reference");
    const std::string customer = text_of(order, "customer");
    if (!index || customer.empty()) return;
    for (const std::string& at : keys_in("orders", *index, string_value(text_of(order, "order")))) {
      if (at.starts_with(key.substr(0, key.find('/') + 1))) continue;
      const Value other = read("orders", at);
      // The other order looks like a copy if it has the same customer or the same line quantities.
      // The quantities are compared because the ERP may have its own code for the customer.
      const auto amount = [](const Value& line) {
        return Decimal::parse(text_of(line, "quantity")).value_or(Decimal{});
      };
      const json::Array& lines = items_at(order, "lines");
      const bool has_same_quantities =
          !lines.empty() &&
          std::ranges::is_permutation(lines, items_at(other, "lines"), {}, amount, amount);
      if ((text_of(other, "customer") != customer && !has_same_quantities) ||
          integration::original_of(view(), "orders", at, other))
        continue;
      progress.is_known = false;
      progress.doubt = at + " may be its copy";
    }
  }

  // Schedules a scan that collects the references to orders that no index covers. Shipments are
  // always scanned, because each of their lines can name a different order.
  void plan_links(const std::string& collection) {
    if (!may_read(collection)) return;
    Links& links = links_[collection];
    links.is_indexed = index_of(collection, "order").has_value();
    if (links.is_indexed && collection != "shipments") return;
    then_scan(collection, [this, &links](std::string_view key, const record::Record& record) {
      const std::string_view stored = record.value.view();
      // An indexed shipment matters here only if one of its lines has a field `order`.
      if (links.is_indexed && stored.find("order\"", stored.find("lines\"")) == stored.npos) return;
      const std::string own = Raw{stored}["order"].text();
      const auto link = [&](const std::string& number) {
        keep(number.size() + key.size());
        links.keys.emplace(number, key);
      };
      if (!links.is_indexed) link(own);
      Raw{stored}["lines"].items([&](Raw line) {
        if (const std::string number = line["order"].text(); !number.empty() && number != own)
          link(number);
      });
    });
  }

  integration::Fact fact_of(std::string_view collection, const std::string& key,
                            Value value) const {
    const record::Record stored = view().find_record(collection, key).value_or(record::Record{});
    const WallTime time = integration::fact_time(value, stored);
    return {key, std::move(value), time, stored.created_revision};
  }

  // Returns the records of the collection that refer to the order `number`, except the record with
  // the key `except`.
  integration::Facts linked(const std::string& collection, const std::string& number,
                            const std::string& except = {}) {
    const auto links = links_.find(collection);
    if (links == links_.end() || number.empty()) return {};
    std::set<std::string> keys;
    for (auto [at, end] = links->second.keys.equal_range(number); at != end; ++at)
      keys.insert(at->second);
    if (const auto index = index_of(collection, "order"))
      for (std::string& key : keys_in(collection, *index, string_value(number)))
        keys.insert(std::move(key));
    else if (links->second.is_indexed)
      give_up({Errc::not_ready, "an index of '" + collection + "' was just changed. Retry"});
    keys.erase(except);
    integration::Facts facts;
    for (const std::string& key : keys)
      if (Value value = read(collection, key);
          collection == "shipments" || text_of(value, "order") == number)
        facts.push_back(fact_of(collection, key, std::move(value)));
    return facts;
  }

  // Returns whether the order passes the filters that do not depend on its progress.
  bool fits(const Value& order) const {
    const auto has = [](const Value& value, const char* name, const std::string& wanted) {
      return wanted.empty() || text_of(value, name) == wanted;
    };
    const auto has_item = [&](const Value& line) { return has(line, "item", query_.item); };
    return order.is(json::Type::object) && has(order, "customer", query_.customer) &&
           has(order, "status", query_.status) && may_be_in_period(text_of(order, "ordered")) &&
           (query_.item.empty() || std::ranges::any_of(items_at(order, "lines"), has_item));
  }

  // Adds the order's shipments to `progress`, except those that are the ERP's copies of other
  // shipments.
  void add_shipments(const std::string& number, Progress& progress) {
    for (integration::Fact& one : linked("shipments", number)) {
      if (const auto original = integration::original_of(view(), "shipments", one.key, one.value)) {
        if (!copy_agrees("shipments", *original, one, *units_))
          progress.differing.push_back(original->key);
        continue;
      }
      progress.shipments.push_back(std::move(one));
    }
  }

  // Adds the shipments that refer to the original order, and relabels them with the copy's number.
  // A warehouse may use the web shop's order number instead of the ERP's.
  void add_original(const integration::Fact& original, const integration::Fact& copy,
                    Progress& progress) {
    if (!copy_agrees("orders", original, copy, *units_)) progress.differing.push_back(original.key);
    const std::string number = text_of(original.value, "order");
    // If another order has the same number, the shipments may belong to that order.
    if (!linked("orders", number, original.key).empty()) return;
    add_shipments(number, progress);
    std::set<std::string> seen;
    std::erase_if(progress.shipments,
                  [&seen](const auto& one) { return !seen.insert(one.key).second; });
    const auto rename = [&](Value& part) {
      if (text_of(part, "order") == number)
        part.set("order", string_value(text_of(copy.value, "order")));
    };
    for (integration::Fact& shipment : progress.shipments) {
      rename(shipment.value);
      if (!items_at(shipment.value, "lines").empty())
        std::ranges::for_each(shipment.value.find("lines")->items(), rename);
    }
  }

  // Computes the delivery progress of the order `stored` from its shipments and order responses. If
  // the order is the ERP's copy, `original` is the order that it was copied from.
  Progress progress_of(const std::string& key, const Value& stored,
                       const std::optional<integration::Fact>& original) {
    const std::string number = text_of(stored, "order"), status = text_of(stored, "status");
    if (!units_) units_.emplace(view(), key, asker().may_see("items"));
    units_->use_view(view(), key);
    Progress progress;
    progress.requested = text_of(stored, "requested");
    progress.today = query_.today;
    progress.item = query_.item;
    add_shipments(number, progress);
    auto responses = linked("order_responses", number);
    if (!progress.shipments.empty() || !responses.empty()) {
      // Orders of different systems can have the same number. The shipments and responses must then
      // be assigned to one of them.
      auto rivals = linked("orders", number, key);
      std::erase_if(rivals,
                    [this](const auto& one) { return !counted_as(one.key, one.value).empty(); });
      const auto own = rivals.empty() ? integration::Fact{} : fact_of("orders", key, stored);
      progress.is_known =
          keep_own_facts(own, rivals, progress.shipments) && keep_own_facts(own, rivals, responses);
    }
    if (original) add_original(*original, {key, stored}, progress);
    const bool is_derived = flag_at(stored, "derived");
    Value order = stored;
    if (progress.is_known) {
      apply_responses(order, responses);
      // A `derived` order has line quantities that the hub computed earlier. They are cleared and
      // computed again. If the caller may not read the shipments, the earlier quantities are kept
      // as the best evidence.
      if (is_derived && links_.contains("shipments")) integration::forget_lines(order);
      integration::Uncounted uncounted;
      if (!progress.shipments.empty()) fill_lines(order, progress.shipments, *units_, uncounted);
      progress.is_known = uncounted.empty();
      if (!uncounted.empty()) progress.doubt = uncounted.front();
    }
    const json::Array& lines = items_at(order, "lines");
    for (std::size_t i = 0; i < lines.size(); ++i)
      progress.add(lines[i], integration::deciding_status(stored, items_at(stored, "lines")[i]));
    if (status == "partial" && progress.is_known) {
      progress.doubt = doubt_about_partial(key, progress, responses);
      progress.is_known = progress.doubt.empty();
    }
    if (progress.is_known && progress.has_open && !is_derived &&
        states_more(key, stored, progress.shipments)) {
      progress.doubt = "it was partly delivered before its first stored shipment";
      progress.is_known = false;
    }
    return progress;
  }

  // Returns true if a line of the stored order states a larger shipped quantity than the shipments
  // before that version of the order explain.
  bool states_more(const std::string& key, const Value& stored,
                   const integration::Facts& shipments) {
    const auto shipped = [](const Value& line) {
      return approximately(amount_in(line, "shipped").value_or(Decimal{}));
    };
    const json::Array& lines = items_at(stored, "lines");
    if (shipments.empty() ||
        std::ranges::none_of(lines, [&](const Value& line) { return shipped(line) > 0; }))
      return false;
    const record::Record version = view().find_record("orders", key).value_or(record::Record{});
    integration::Facts earlier = shipments;
    std::erase_if(earlier, [&version](const integration::Fact& one) {
      return one.created > version.revision && one.value.find("shipped_at") != nullptr &&
             one.at > WallTime{Millis{version.stamp.millis}};
    });
    Value order = stored;
    integration::Uncounted uncounted;
    integration::forget_lines(order);
    fill_lines(order, earlier, *units_, uncounted);
    for (std::size_t i = 0; i < lines.size(); ++i)
      if (json::find(lines[i], "/extension/shipped") == nullptr &&
          shipped(items_at(order, "lines")[i]) < erp_rounding * shipped(lines[i]))
        return true;
    return false;
  }

  // For an order with the status "partial", returns the reason why its progress is uncertain, or
  // "". Only the ERP has data on returns, blocked lines and deliveries from before the hub was in
  // use. But the ERP also lags behind the warehouse, so its status counts only if it is newer than
  // the shipments and responses.
  std::string doubt_about_partial(const std::string& key, const Progress& progress,
                                  const integration::Facts& responses) const {
    record::Record version = view().find_record("orders", key).value_or(record::Record{});
    const auto is_news = [&version](const integration::Fact& one) {
      return one.created > version.revision || one.at > WallTime{Millis{version.stamp.millis}};
    };
    const auto author = record::decode_author(version.author.view());
    const bool is_by_hub = Raw{version.value.view()}["derived"].source() == "true" &&
                           (!author || author->kind == record::AuthorKind::service);
    if ((progress.erp_counts_less || !progress.has_open) && !is_by_hub &&
        std::ranges::none_of(progress.shipments, is_news) &&
        std::ranges::none_of(responses, is_news))
      return "its system expects more deliveries, as after a return or for a blocked line";
    // If the ERP states no delivered quantities, examine the order's first version. If it was
    // already "partial" before any stored shipment, some deliveries are not in the records.
    if (progress.erp_counts || !progress.has_open || !progress.has_shipped) return "";
    view().scan_history("orders", key, version.created_revision,
                        [&version](const record::Record& old) {
                          if (old.revision == version.created_revision) version = old;
                          return false;
                        });
    if (version.revision != version.created_revision || progress.shipments.empty()) return "";
    const Value first = json::parse(version.value.view()).value_or(Value{});
    const WallTime stated =
        integration::fact_time(std::string_view{integration::sequence_of(first)}, version);
    const auto is_later = [&](const integration::Fact& one) {
      return one.created > version.revision && one.at >= stated;
    };
    return text_of(first, "status") == "partial" &&
                   std::ranges::all_of(progress.shipments, is_later)
               ? "it was partly delivered before its first stored shipment"
               : "";
  }

  // Computes the progress of one order, and adds it to the result if it passes all filters.
  void take(const std::string& key) {
    const Value order = read("orders", key);
    if (!fits(order)) return;
    if (!subjects_.empty()) subjects_.insert(text_of(order, "order"));
    const std::string copy = counted_as(key, order);
    if (!copy.empty() && query_.key.empty()) return;
    // If the query names the key of an order that has a copy in the ERP, the result shows the
    // progress of that copy.
    const Value copied = copy.empty() ? Value{} : read("orders", copy);
    const Value& counted = copy.empty() ? order : copied;
    const std::string& counted_key = copy.empty() ? key : copy;
    const auto original = integration::original_of(view(), "orders", counted_key, counted);
    Progress progress = progress_of(counted_key, counted, original);
    if (!original && progress.name(text_of(counted, "status")) == "unshipped")
      suspect_copy(key, order, progress);
    const std::string name = progress.name(text_of(counted, "status"));
    if (progress.erp_counts_less && (name == "shipped" || name == "partial")) {
      keep(key.size() * (1 + progress.shipments.size()));
      unconfirmed_[{"order", text_of(counted, "order")}].push_back(key);
      for (const integration::Fact& one : progress.shipments)
        unconfirmed_[{"shipment", text_of(one.value, "shipment")}].push_back(key);
    }
    if (!select(key, order, name, progress) || query_.only_count) return;
    Value row = Value::object({{"key", string_value(key)}});
    if (!copy.empty() && !asker().wants_csv) row.set("counted_as", string_value(copy));
    if (copy.empty() && original && !asker().wants_csv)
      row.set("copy_of", string_value(original->key));
    if (!progress.doubt.empty() && name != "unknown")
      add_gap({"uncounted_shipments", "These orders have shipments that do not fit their lines"},
              key, progress.doubt);
    list(std::move(row), order, name, progress);
  }

  static bool is_open(const std::string& name) {
    return name == "unshipped" || name == "partial" || name == "unknown";
  }
  bool is_overdue(const std::string& name, const Progress& progress) const {
    if (!query_.item.empty() && progress.first_due.empty() && name != "unknown") return false;
    return is_open(name) && !progress.due().empty() && progress.due() < query_.today;
  }

  // Applies the query's remaining filters. Returns true, and counts the order, if it belongs to the
  // result.
  bool select(const std::string& key, const Value& order, const std::string& name,
              const Progress& progress) {
    if (name == "unknown")
      add_gap({"unknown_progress",
               "These orders count as open, because their number is not unique or their "
               "quantities cannot be matched with their shipments"},
              key, progress.doubt);
    if (query_.open.value_or(is_open(name)) != is_open(name)) return false;
    if (!query_.progress.empty() && query_.progress != name) return false;
    if (query_.overdue && is_open(name) && progress.lacks_due && !is_overdue(name, progress))
      add_gap({"unknown_due_dates", "These open orders may be late, but have no requested date"},
              key);
    if (query_.overdue && *query_.overdue != is_overdue(name, progress)) return false;
    if (text_of(order, "ordered").empty() && !(query_.from.empty() && query_.to.empty())) {
      add_gap({"undated_orders", "These orders are left out, because they have no order date"},
              key);
      return false;
    }
    has_more_ = taken_ == query_.limit;
    if (has_more_) return false;
    for (const std::string& document : progress.differing)
      add_gap({"differing_copies", "These documents differ from their copies in the ERP"},
              document);
    ++taken_;
    overdue_ += is_overdue(name, progress) ? 1 : 0;
    last_ = key;
    counts_.set(name, Value::number(number_at(counts_, name) + 1));
    return true;
  }

  // Adds the order to the result. JSON gets one row with nested lines, and CSV one row per line.
  void list(Value row, const Value& order, const std::string& name, Progress& progress) {
    for (const char* field :
         {"order", "customer", "customer_reference", "ordered", "requested", "status"})
      row.set(field, string_value(text_of(order, field)));
    row.set("progress", string_value(name));
    row.set("is_open", Value::boolean(is_open(name)));
    row.set("percent", Value::number(progress.percent()));
    // For compatibility, a CSV file gets these two columns only if the caller also requested the
    // name columns.
    if (!asker().wants_csv || asker().wants_name_columns) {
      row.set("due", string_value(progress.due()));
      row.set("overdue", Value::boolean(is_overdue(name, progress)));
    }
    if (!query_.key.empty() && !asker().wants_csv)
      row.set("shipments", shipment_rows(progress.shipments));
    if (!asker().wants_csv) row.set("lines", Value::array(std::exchange(progress.lines, {})));
    if (progress.lines.empty()) add_row(row);
    for (Value& line : progress.lines) {
      if (!asker().wants_name_columns)
        for (const char* field : {"due", "overdue"}) line.erase(field);
      json::merge(row, line);
      add_row(row);
    }
  }

  struct Links {
    bool is_indexed = false;
    // Maps an order number to the keys of the records that refer to it.
    std::unordered_multimap<std::string, std::string> keys;
  };

  const OrderQuery query_;
  std::optional<integration::ItemUnits> units_;
  bool finds_copies_ = false;  // True if `customer_reference` has an index.
  // Maps an original's key to its copy's key, for the copies that no index finds.
  std::unordered_map<std::string, std::string> copies_;
  // A dead letter is relevant to this query if it mentions one of these codes, such as an order
  // number. If the set is empty, all dead letters are relevant.
  std::set<std::string> subjects_;
  std::map<std::string, Links> links_;  // One entry for each collection that the caller may read.
  // The keys of the orders for which the ERP counts less than was shipped. The map's key is a field
  // of a stock move ("order" or "shipment") and its value.
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> unconfirmed_;
  // The keys of the orders to evaluate.
  std::vector<std::string> keys_;
  // The number of matching orders for each progress name, such as "partial".
  Value counts_ = Value::object();
  std::size_t taken_ = 0, overdue_ = 0;
  // The key of the last matching order, after which the next page starts.
  std::string last_;
  bool has_more_ = false;
};

}  // namespace

Result<QuestionPtr> ask_orders(Asker asker, OrderQuery query) {
  if (query.today.empty()) query.today = time_text(asker.now).substr(0, sizeof "2026-11-30" - 1);
  for (const std::string* date : {&query.from, &query.to, &query.today})
    if (const auto time = time_parts_of(*date);
        !date->empty() && (!time || time->separators != "--"))
      return fail(Errc::invalid_argument, "'" + *date + "' is not a date such as 2026-11-30");
  return QuestionPtr{std::make_shared<Orders>(std::move(asker), std::move(query))};
}

}  // namespace mainstay::answers
