// The query that lists sales orders with their delivery progress. The progress is computed from the
// shipments, stock moves and order responses (an external system's confirmations of an order). An
// order's stored derived fields are current only while an adapter exports it, so they are not used.
//
// An order from another system, such as a web shop, can be stored twice. One record is the
// "original", and the other is its "copy" in the ERP. Only the copy is counted.
//
// The then*() functions of the base class schedule steps that run later. A "gap" marks the answer
// as incomplete, and gives the reason. A Fact is a record with its key and time.
#include <algorithm>
#include <functional>
#include <map>

#include "runtime/base/json_members.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/answers/order_moves.hpp"
#include "runtime/integration/answers/order_progress.hpp"
#include "runtime/integration/answers/questions.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/order_lines.hpp"
#include "runtime/integration/canonical/order_references.hpp"
#include "runtime/integration/canonical/origin.hpp"

namespace mainstay::answers {

namespace {

using integration::amount_in;
using json::Value;

bool has_order_key(const integration::Fact& shipment) {
  return !integration::order_keys_of(shipment.value).empty();
}

// Lists the shipments, each with those of its lines that belong to the order with this number.
Value shipment_rows(const integration::Facts& shipments, const std::string& number) {
  json::Array rows;
  for (const integration::Fact& one : shipments) {
    Value& row = rows.emplace_back(Value::object({{"key", string_value(one.key)}}));
    for (const char* field : {"shipment", "status", "shipped_at", "carrier", "tracking"})
      row.set(field, string_value(text_of(one.value, field)));
    json::Array lines;
    for (const Value& line : items_at(one.value, "lines")) {
      if (integration::order_of_line(one.value, line) != number) continue;
      const auto quantity = quantity_of_line(Raw{json::to_text(line)});
      lines.push_back(
          Value::object({{"item", string_value(text_of(line, "item"))},
                         {"quantity", quantity ? quantity_value(*quantity) : string_value("")},
                         {"unit", string_value(text_of(line, "unit"))}}));
    }
    row.set("lines", Value::array(std::move(lines)));
  }
  return Value::array(std::move(rows));
}

const char* kind_of_delivery(const StockMove& move) {
  if (move.quantity.is_negative() || move.from.role == Role::correction) return "reversal";
  return move.to.role == Role::departure ? "departure" : "return";
}

Value delivery_rows(const std::vector<StockMove>& moves) {
  json::Array rows;
  for (const StockMove& move : moves)
    rows.push_back(Value::object({{"key", string_value(move.key)},
                                  {"kind", string_value(kind_of_delivery(move))},
                                  {"time", string_value(move.time)},
                                  {"shipment", string_value(move.shipment)},
                                  {"item", string_value(move.to.item)},
                                  {"quantity", quantity_value(shipped_by(move))},
                                  {"unit", string_value(move.to.unit)}}));
  return Value::array(std::move(rows));
}

class Orders final : public OrderMoves {
 public:
  Orders(Asker who, OrderQuery query) : OrderMoves{std::move(who)}, query_{std::move(query)} {
    set_columns({"key", "order", "customer", "customer_reference", "ordered", "requested", "status",
                 "progress", "is_open", "percent", "line", "item", "unit", "quantity", "shipped",
                 "cancelled", "open"});
    then([this] { plan(); });
  }

 private:
  // Schedules the query's steps: index the shipments and responses by order number, collect the
  // keys of the candidate orders, evaluate each order with take(), and write the totals.
  void plan() {
    if (!query_.open.value_or(false) && !query_.overdue.value_or(false) &&
        !is_open(query_.progress))
      plan_purged();
    for (const char* collection : {"orders", "order_responses", "shipments"}) then_link(collection);
    reads_shipments_ = may_read("shipments");
    hides_shipments_ = !reads_shipments_ && view().find_collection("shipments").has_value();
    plan_moves();
    for (const std::string* subject : {&query_.customer, &query_.item, &query_.key})
      if (!subject->empty()) subjects_.insert(*subject);
    finds_copies_ = index_of("orders", "customer_reference").has_value();
    const auto index = query_.customer.empty() ? std::nullopt : index_of("orders", "customer");
    then_scan_index("orders", index, query_.customer, [=, this](auto key, const auto& order) {
      const bool needs_test = !index && !query_.customer.empty();
      if (needs_test && Raw{order.value.view()}["customer"].text() != query_.customer) return;
      keep(key.size());
      note_copy(keys_.emplace_back(key), order);
    });
    then_each(keys_, [this](const std::string& key) {
      if (key > query_.after && !has_more_ && (query_.key.empty() || key == query_.key)) take(key);
    });
    then([this] {
      set("count", Value::number(taken_));
      set("counts", counts_);
      set("overdue", Value::number(overdue_));
      set("next", has_more_ ? string_value(last_) : Value{});
      if (has_more_) add_gap(limit_gap, "orders");
      then_check_sources({"orders", "shipments", "order_responses"}, subjects_);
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

  // If the order is a copy that cannot be found through the index on `customer_reference`,
  // remembers it in `copies_`. To avoid parsing most orders, it first searches their text for the
  // last letters of the field names "copy_of" and "customer_reference".
  void note_copy(const std::string& key, const record::Record& record) {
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
    if (copies_.contains(key)) return copies_.lower_bound(key)->second;
    const auto index = index_of("orders", "customer_reference");
    if (keys_in("orders", index, string_value(text_of(order, "order")), 1).empty()) return "";
    spend(parse_cost_factor * row_cost);
    return integration::copy_of_order(view(), key, order).value_or(integration::Fact{}).key;
  }

  // Returns whether another system also has a copy of the original, so that its goods count twice.
  bool has_copy_elsewhere(const integration::Fact& original, const integration::Fact& copy) {
    auto keys = keys_in("orders", index_of("orders", "customer_reference"),
                        string_value(text_of(original.value, "order")));
    for (auto [at, end] = copies_.equal_range(original.key); at != end; ++at)
      keys.insert(keys.end(), at->second);
    return std::ranges::any_of(keys, [&](const std::string& key) {
      if (integration::system_prefix(key) == integration::system_prefix(copy.key)) return false;
      const Value other = read("orders", key);
      const auto source = integration::original_of(view(), "orders", key, other);
      return source && source->key == original.key && text_of(other, "status") != "cancelled";
    });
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

  // Returns the order's shipments, except those that are the ERP's copies of other shipments.
  integration::Facts shipments_of(const std::string& number, const std::string& key,
                                  Progress& progress) {
    integration::Facts shipments = linked("shipments", number, key);
    std::erase_if(shipments, [&](const integration::Fact& one) {
      const auto original = integration::original_of(view(), "shipments", one.key, one.value);
      if (original && !copy_agrees("shipments", *original, one, units(key)))
        progress.differing.push_back(original->key);
      return original.has_value();
    });
    return shipments;
  }

  // Adds the shipments that refer to the original order, and relabels them with the copy's number.
  // A warehouse may use the web shop's order number instead of the ERP's.
  void add_original(const integration::Fact& original, const integration::Fact& copy,
                    Progress& progress) {
    const std::string number = text_of(original.value, "order");
    integration::Facts shipments = shipments_of(number, original.key, progress);
    // If another order has the same number, only a key proves that a shipment is the original's.
    if (!linked("orders", number, original.key).empty())
      std::erase_if(shipments, std::not_fn(has_order_key));
    keep_own_facts(original, {}, shipments);
    // One part of a split order cannot stand for the original, or get all of its shipments.
    const bool may_be_part = query_.key != original.key && shipments.empty();
    if (!copy_agrees("orders", original, copy, units(copy.key), may_be_part) ||
        (text_of(copy.value, "status") != "cancelled" && has_copy_elsewhere(original, copy)))
      progress.differing.push_back(original.key);
    for (integration::Fact& one : shipments)
      if (std::ranges::count(progress.shipments, one.key, &integration::Fact::key) == 0)
        progress.shipments.push_back(std::move(one));
    for (integration::Fact& shipment : progress.shipments)
      integration::rename_order(shipment.value, number, text_of(copy.value, "order"));
  }

  // Computes the delivery progress of the order `counted` from its shipments and order responses.
  // If the order is the ERP's copy, `original` is the order that it was copied from.
  Progress progress_of(const integration::Fact& counted,
                       const std::optional<integration::Fact>& original, bool uses_moves) {
    const std::string& key = counted.key;
    const Value& stored = counted.value;
    const std::string number = text_of(stored, "order"), status = text_of(stored, "status");
    Progress progress;
    progress.requested = text_of(stored, "requested");
    progress.today = query_.today;
    progress.item = query_.item;
    progress.shipments = shipments_of(number, key, progress);
    auto responses = linked("order_responses", number, key);
    // Orders of different systems can have the same number. The shipments, responses and moves must
    // then be assigned to one of them.
    auto rivals = linked("orders", number, key);
    std::erase_if(rivals,
                  [this](const auto& one) { return !counted_as(one.key, one.value).empty(); });
    if (!rivals.empty() || std::ranges::any_of(progress.shipments, has_order_key))
      progress.is_known = keep_own_facts(counted, rivals, progress.shipments) &&
                          keep_own_facts(counted, rivals, responses);
    if (original) add_original(*original, {key, stored}, progress);
    const bool is_derived = flag_at(stored, "derived");
    // Only the derived fields can stand in for shipments that the client may not read.
    if (hides_shipments_ && !is_derived) progress.is_known = false;
    Value order = stored;
    if (progress.is_known) {
      apply_responses(order, responses);
      // A `derived` order has line quantities that the hub computed earlier. They are cleared and
      // computed again. If the caller may not read the shipments, the earlier quantities are kept
      // as the best evidence.
      if (is_derived && reads_shipments_) integration::forget_lines(order);
      integration::Uncounted uncounted;
      if (!progress.shipments.empty()) fill_lines(order, progress.shipments, units(key), uncounted);
      progress.is_known = uncounted.empty();
      if (!uncounted.empty()) progress.doubt = uncounted.front();
      if (progress.is_known && reads_shipments_ && uses_moves)
        progress.moves = apply_moves(key, order, progress.shipments, rivals.empty());
    }
    const json::Array& lines = items_at(stored, "lines");
    for (std::size_t i = 0; i < lines.size(); ++i)
      progress.add(std::move(order.find("lines")->items()[i]),
                   integration::deciding_status(stored, lines[i]));
    const bool may_lack_start = status == "partial" && !progress.erp_counts && progress.has_shipped;
    if (progress.is_known && progress.has_open &&
        ((may_lack_start && began_partial(key, progress.shipments)) ||
         (!is_derived && states_more(key, stored, progress.shipments)))) {
      progress.doubt = "it was partly delivered before its first stored shipment";
      progress.is_known = false;
    }
    return progress;
  }

  // Leaves out the stock moves if the client may not read them. The answer is then partial if they
  // change an order that it has or should have.
  Progress visible_progress_of(const integration::Fact& counted,
                               const std::optional<integration::Fact>& original) {
    Progress whole = progress_of(counted, original, true);
    if (whole.moves.empty() || asker().may_see("stock_moves")) return whole;
    Progress visible = progress_of(counted, original, false);
    for (const Progress* one : {&whole, &visible}) {
      const std::string name = one->name(text_of(counted.value, "status"));
      if (is_wanted(name) && is_wanted_by_date(name, *one)) may_read("stock_moves");
    }
    return visible;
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
    fill_lines(order, earlier, units(key), uncounted);
    for (std::size_t i = 0; i < lines.size(); ++i)
      if (json::find(lines[i], "/extension/shipped") == nullptr &&
          shipped(items_at(order, "lines")[i]) < erp_rounding * shipped(lines[i]))
        return true;
    return false;
  }

  // Returns true if the order was already "partial" before any stored shipment, so that some of its
  // deliveries are not in the records.
  bool began_partial(const std::string& key, const integration::Facts& shipments) const {
    record::Record version = view().find_record("orders", key).value_or(record::Record{});
    view().scan_history("orders", key, version.created_revision,
                        [&version](const record::Record& old) {
                          if (old.revision == version.created_revision) version = old;
                          return false;
                        });
    if (version.revision != version.created_revision || shipments.empty()) return false;
    const Value first = json::parse(version.value.view()).value_or(Value{});
    const WallTime stated =
        integration::fact_time(std::string_view{integration::sequence_of(first)}, version);
    const auto is_later = [&](const integration::Fact& one) {
      return one.created > version.revision && one.at >= stated;
    };
    return text_of(first, "status") == "partial" && std::ranges::all_of(shipments, is_later);
  }

  // Computes the progress of one order, and adds it to the result if it passes all filters.
  void take(const std::string& key) {
    const integration::Fact own = fact_of("orders", key);
    const Value& order = own.value;
    if (!fits(order)) return;
    if (!subjects_.empty()) subjects_.insert(text_of(order, "order"));
    const std::string copy = counted_as(key, order);
    if (!copy.empty() && query_.key.empty()) return;
    // If the query names the key of an order that has a copy in the ERP, the result shows the
    // progress of that copy.
    const integration::Fact copied = copy.empty() ? integration::Fact{} : fact_of("orders", copy);
    const integration::Fact& counted = copy.empty() ? own : copied;
    const auto original = integration::original_of(view(), "orders", counted.key, counted.value);
    const Progress progress = visible_progress_of(counted, original);
    const std::string name = progress.name(text_of(counted.value, "status"));
    if (!select(key, order, name, progress) || query_.only_count) return;
    Value row = Value::object({{"key", string_value(key)}});
    if (!copy.empty() && !asker().wants_csv) row.set("counted_as", string_value(copy));
    if (copy.empty() && original && !asker().wants_csv)
      row.set("copy_of", string_value(original->key));
    if (!progress.doubt.empty() && name != "unknown")
      add_gap({"uncounted_shipments", "These orders have shipments that do not fit their lines"},
              key, progress.doubt);
    list(std::move(row), order, counted.value, progress);
  }

  static bool is_open(const std::string& name) {
    return name == "unshipped" || name == "partial" || name == "unknown";
  }
  bool is_overdue(const std::string& name, const Progress& progress) const {
    if (!query_.item.empty() && progress.first_due.empty() && name != "unknown") return false;
    return is_open(name) && !progress.due().empty() && progress.due() < query_.today;
  }
  bool is_wanted(const std::string& name) const {
    return query_.open.value_or(is_open(name)) == is_open(name) &&
           (query_.progress.empty() || query_.progress == name);
  }
  bool is_wanted_by_date(const std::string& name, const Progress& progress) const {
    return !query_.overdue || *query_.overdue == is_overdue(name, progress);
  }

  // Applies the query's remaining filters. Returns true, and counts the order, if it belongs to the
  // result.
  bool select(const std::string& key, const Value& order, const std::string& name,
              const Progress& progress) {
    // The items may have the conversion factor that a doubtful shipment lacks.
    if (!progress.doubt.empty()) may_read("items");
    if (name == "unknown" && !hides_shipments_)
      add_gap({"unknown_progress",
               "These orders count as open, because their number is not unique or their "
               "quantities cannot be matched with their shipments",
               Effect::excess},
              key, progress.doubt);
    if (!is_wanted(name)) return false;
    if (query_.overdue && is_open(name) && progress.lacks_due && !is_overdue(name, progress))
      add_gap({"unknown_due_dates", "These open orders may be late, but have no requested date"},
              key);
    if (!is_wanted_by_date(name, progress)) return false;
    if (text_of(order, "ordered").empty() && !(query_.from.empty() && query_.to.empty())) {
      add_gap({"undated_orders", "These orders are left out, because they have no order date"},
              key);
      return false;
    }
    has_more_ = taken_ == query_.limit;
    if (has_more_) return false;
    for (const std::string& document : progress.differing) add_gap(differing_copies_gap, document);
    ++taken_;
    overdue_ += is_overdue(name, progress) ? 1 : 0;
    last_ = key;
    counts_.set(name, Value::number(number_at(counts_, name) + 1));
    return true;
  }

  // Adds the order to the result. JSON gets one row with nested lines, and CSV one row per line.
  // `counted` is the order or its copy, whichever `progress` describes.
  void list(Value row, const Value& order, const Value& counted, const Progress& progress) {
    const std::string name = progress.name(text_of(counted, "status"));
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
    if (!query_.key.empty() && !asker().wants_csv) {
      row.set("shipments", shipment_rows(progress.shipments, text_of(counted, "order")));
      row.set("moves", delivery_rows(progress.moves));
    }
    json::Array lines = progress.line_rows(text_of(counted, "status"));
    if (!asker().wants_csv) row.set("lines", Value::array(std::exchange(lines, {})));
    if (lines.empty()) add_row(row);
    for (Value& line : lines) {
      if (!asker().wants_name_columns)
        for (const char* field : {"due", "overdue"}) line.erase(field);
      json::merge(row, line);
      add_row(row);
    }
  }

  const OrderQuery query_;
  bool finds_copies_ = false;  // True if `customer_reference` has an index.
  // Maps an original's key to its copies' keys, for the copies that no index finds.
  std::multimap<std::string, std::string> copies_;
  // A dead letter is relevant to this query if it mentions one of these codes, such as an order
  // number. If the set is empty, all dead letters are relevant.
  std::set<std::string> subjects_;
  bool reads_shipments_ = false, hides_shipments_ = false;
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
