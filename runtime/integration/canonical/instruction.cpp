#include "runtime/integration/canonical/instruction.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/canonical/line_amounts.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/canonical/related_order.hpp"
#include "runtime/integration/canonical/warehouses.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// A JSON object under construction, with the list of its fields whose values are unknown. The JSON
// pointers in `unknown` are relative to `value`.
struct Assembly {
  using Need = UnknownField::Need;

  Value value = Value::object();
  std::vector<UnknownField> unknown = {};

  void set(const char* name, const std::string& text) {
    if (!text.empty()) value.set(name, Value::string(text));
  }
  // Sets the field to a placeholder, and records why its true value is unknown.
  void set_unknown(const char* name, std::string stand_in, std::string reason,
                   Need need = Need::always) {
    value.set(name, Value::string(std::move(stand_in)));
    unknown.push_back({"", name, std::move(reason), need});
  }
  void take_fields(const Assembly& other) {
    for (const auto& [name, field] : other.value.members()) value.set(name, field);
    unknown.insert(unknown.end(), other.unknown.begin(), other.unknown.end());
  }
  void append(const char* list, Assembly item) {
    json::Array& items = value.find(list)->items();
    for (UnknownField& field : item.unknown) {
      field.object = fmt::format("/{}/{}{}", list, items.size(), field.object);
      unknown.push_back(std::move(field));
    }
    items.push_back(std::move(item.value));
  }
  void clear_lines() {
    value.set("lines", Value::array());
    value.set("order_lines", Value::array());
  }
};

// Builds the instruction document (`whole_`) for one record and one receiver. build_response()
// handles order responses. build_delivery() handles shipments and receipts, whose quantities are in
// the line field `moved_`. build_other() handles the rest. RelatedOrder finds the receiver's record
// of an order and matches lines to it. ItemUnits converts quantities. A delivery takes three steps:
//   1. share_of() makes a Share for each order, and asks the receiver's filter if it is wanted.
//   2. add_moved_line() copies each wanted line to `lines`, and adds it to its order line's total.
//   3. add_share() writes these totals to `order_lines`, and the share itself to `orders`.
// For example, lots of 3 and 4 pieces for one order line give two `lines` and one total of 7.
class InstructionBuilder {
 public:
  InstructionBuilder(const record::StateReader& view, std::string_view collection,
                     const Fact& record, const InstructionReceiver& receiver)
      : view_{view},
        collection_{collection},
        record_{record},
        receiver_{receiver},
        moved_{moved_field(collection)},
        units_{view, record.key},
        whole_{record.value} {}

  Instruction build() && {
    const bool is_wanted = moved_ != nullptr                  ? build_delivery()
                           : collection_ == "order_responses" ? build_response()
                                                              : build_other();
    if (!is_wanted) return {};
    const Due due = due_of(collection_, moved_ != nullptr ? whole_.value : record_.value);
    return {due, std::move(whole_.value), std::move(whole_.unknown), std::move(defect_)};
  }

 private:
  using Need = UnknownField::Need;

  struct LineTotal {
    Assembly line;
    DatedAmounts amounts;
  };
  // The part of a shipment or receipt that belongs to one order. `numbers` holds the receiver's and
  // the customer's number of the order, and `header` adds the order and party fields. `lists` holds
  // the lines. `totals` has one sum for each order line, and `total_at` finds it by line number.
  struct Share {
    RelatedOrder related;
    Assembly numbers = {}, header = {}, lists = {};
    bool is_wanted = false;
    std::vector<LineTotal> totals = {};
    std::map<std::string, std::size_t> total_at = {};
  };

  DatedAmounts amounts_in(const Value& line, const char* name = "quantity") const {
    return {{stated_amount(line, name).value_or(Decimal{}), text_of(line, "unit"), record_.at}};
  }

  // Sets the field `name` to the sum of `amounts` in `unit`, or marks it as unknown.
  void convert(Assembly& into, const char* name, const std::string& item,
               const DatedAmounts& amounts, const std::string& unit, Need need = Need::always) {
    if (const auto total = units_.total(item, amounts, unit))
      into.set(name, total->to_string());
    else if (amounts.size() == 1 && amounts.front().amount.is_zero())
      into.set(name, "0");
    else
      into.set_unknown(name, amounts.front().amount.to_string(), total.error().message, need);
  }

  // Adds the quantity in the item's base unit.
  void add_base(Assembly& line, const std::string& item, const DatedAmounts& amounts) {
    const std::string base = units_.base_unit(item);
    line.set("base_unit", base);
    if (!base.empty()) return convert(line, "base_quantity", item, amounts, base, Need::by_name);
    const std::string reason = fmt::format("the item '{}' is unknown", item);
    line.set_unknown("base_unit", amounts.front().unit, reason, Need::by_name);
    line.set_unknown("base_quantity", amounts.front().amount.to_string(), reason, Need::by_name);
  }

  // Converts the line's quantities to the item's base unit if the receiver has no symbol for the
  // line's unit. For example, a receiver that does not support boxes gets pieces.
  void use_known_unit(Value& line, const std::string& item) {
    const Value& symbols = receiver_.symbols;
    if (symbols.is(Type::null) || symbols.find(text_of(line, "unit")) != nullptr) return;
    const std::string base = units_.base_unit(item);
    if (symbols.find(base) == nullptr) return;
    Value converted = line;
    for (const char* name :
         {"quantity", "requested", "picked", "shipped", "expected", "received", "put_away"}) {
      if (line.find(name) == nullptr) continue;
      const auto total = units_.total(item, amounts_in(line, name), base);
      if (!total) return;
      converted.set(name, Value::string(total->to_string()));
    }
    converted.set("unit", Value::string(base));
    line = std::move(converted);
  }

  // Adds an order line with its net quantity to `lines`, and to `order_lines` unless that is 0.
  void add_ordered_line(const Value& stated) {
    if (!stated.is(Type::object)) return;
    Assembly line{stated};
    const Decimal net = net_ordered(stated);
    if (text_of(stated, "status") == "cancelled" || !is_above_zero(stated, "quantity"))
      line.set("cancelled", text_of(stated, "quantity"));
    line.set("quantity", net.to_string());
    add_base(line, text_of(stated, "item"), amounts_in(line.value));
    if (!net.is_zero()) whole_.append("order_lines", line);
    whole_.append("lines", std::move(line));
  }

  bool build_other() {
    const Value& value = record_.value;
    const bool is_order = collection_ == "orders" || collection_ == "purchase_orders";
    if (value.find("party") == nullptr)
      whole_.set("party", text_of(value, party_field(collection_)));
    if (const Value* system = json::find(value, "/origin/system"); is_order && system != nullptr)
      whole_.value.set("own_order", Value::boolean(*system == Value::string(receiver_.name)));
    if (!receiver_.wants(whole_.value, {})) return false;
    if (is_order && value.find("lines") != nullptr) {
      whole_.clear_lines();
      for (const Value& line : items_at(value, "lines")) add_ordered_line(line);
    }
    if (collection_ == "stock_moves" || collection_ == "production_orders")
      add_base(whole_, text_of(value, "item"), amounts_in(value));
    if (collection_ == "stock_moves") use_known_unit(whole_.value, text_of(value, "item"));
    return true;
  }

  // Sets the document's header fields for the order of `share`. One shipment can carry orders of
  // several customers, so header fields that describe another order are removed first.
  void set_order_header(Assembly& document, const Share& share) const {
    const std::string named = text_of(record_.value, "order");
    const std::string party = text_of(share.header.value, "party");
    const char* field = party_field(collection_);
    if (named != text_of(share.header.value, "order") &&
        (!named.empty() || text_of(record_.value, field) != party)) {
      for (const char* name : {field, "customer_reference", "ship_to", "extension"})
        document.value.erase(name);
      document.set(field, party);
    }
    document.take_fields(share.header);
  }

  // Builds the part of the document that belongs to the order `number`. A namesake is the
  // receiver's own order that has the customer's order number, but another customer code.
  Share share_of(const std::string& number) const {
    RelatedOrder related{view_, collection_, record_, number, receiver_.name};
    if (related.has_namesake() && is_wanted_for_party(share_of(number, related)))
      related.adopt_namesake();
    return share_of(number, related);
  }

  // Returns whether the receiver's filter accepts this order only because of its party. The test
  // runs the filter again with an impossible party (a line break). A filter that then fails lists
  // this customer's ERP code, so the receiver is that customer. The receiver's order with the same
  // number is therefore the same order.
  bool is_wanted_for_party(const Share& share) const {
    Assembly offered{record_.value};
    set_order_header(offered, share);
    offered.set("party", "\n");
    return share.is_wanted && !receiver_.wants(offered.value, offered.unknown);
  }

  // Fills in the share's order and party fields from `related`, and applies the receiver's filter.
  Share share_of(const std::string& number, const RelatedOrder& related) const {
    Share share{related};
    if (related.order() != nullptr)
      share.numbers.set("receiver_order", text_of(related.order()->value, "order"));
    else
      share.numbers.set_unknown("receiver_order", number, related.absence(), need_of_order(number));
    share.numbers.set("customer_order", related.customer_number());
    share.header = share.numbers;
    share.header.set("order", number);
    if (const auto party = related.party())
      share.header.set("party", *party);
    else
      share.header.set_unknown("party", "", party.error().message);
    if (const auto is_own = related.is_own())
      share.header.value.set("own_order", Value::boolean(*is_own));
    else
      share.header.set_unknown("own_order", "", is_own.error().message);
    Assembly offered{record_.value};
    set_order_header(offered, share);
    share.is_wanted = receiver_.wants(offered.value, offered.unknown);
    share.lists.clear_lines();
    share.lists.value.set("ordered_lines", Value::array());
    return share;
  }

  // Returns the condition under which an unknown order field blocks a mapping. If the document has
  // no order number, the field blocks only a mapping that reads it by name.
  static Need need_of_order(const std::string& number) {
    return number.empty() ? Need::by_name : Need::always;
  }

  // Builds the document of an order response, with an `outcome` for the order and for each line.
  bool build_response() {
    const Share share = share_of(text_of(record_.value, "order"));
    set_order_header(whole_, share);
    const bool is_refused = text_of(record_.value, "answer") == "refused";
    whole_.set("outcome", is_refused ? "refused" : "accepted");
    if (is_refused && json::number_at(record_.value, "revision") > 1)
      whole_.set_unknown(
          "outcome", "refused",
          "it refuses a change or a cancellation, so the order may still ship. Tell the customer, "
          "and discard the dead letter. To reject the whole order, remove the field 'revision'",
          Need::by_name);
    if (const Fact* order = share.related.order())
      whole_.set("ordered", text_of(order->value, "ordered"));
    if (record_.value.find("lines") != nullptr) whole_.value.set("lines", Value::array());
    for (const Value& stated : items_at(record_.value, "lines")) {
      if (!stated.is(Type::object)) continue;
      Assembly line{stated};
      const bool is_cut = is_above_zero(stated, "cancelled");
      const Decimal net = net_ordered(stated, "ordered");
      const bool is_void = is_refused || (is_cut && net.is_zero());
      if (is_cut && !is_refused) whole_.set("outcome", "changed");
      line.set("outcome", is_void ? "refused" : is_cut ? "changed" : "accepted");
      if (!is_void && !net.is_zero()) line.set("quantity", net.to_string());
      if (const auto ordered = share.related.line_for(stated))
        line.set("order_line", text_of(**ordered, "line"));
      whole_.append("lines", std::move(line));
    }
    return share.is_wanted;
  }

  // Links a shipment or receipt line to its order line, and converts its quantity to the order's
  // unit.
  void link_to_order_line(Assembly& line, const Value& ordered, const DatedAmounts& amounts) {
    const std::string unit = text_of(ordered, "unit");
    line.set("order_line", text_of(ordered, "line"));
    line.set("order_unit", unit);
    convert(line, "order_quantity", text_of(ordered, "item"), amounts, unit);
    if (const Value* extension = ordered.find("extension"))
      line.value.set("order_extension", *extension);
    // If the quantity differs in the order's unit, a mapping must not send it without its unit.
    const DatedAmounts sent = amounts_in(line.value);
    const auto meant = units_.total(text_of(ordered, "item"), sent, unit);
    if (sent.front().amount.is_zero() || (meant && *meant == sent.front().amount)) return;
    for (const char* name : {"quantity", moved_})
      line.unknown.push_back({"", name,
                              fmt::format("the mapping ignores the unit {} of line '{}'",
                                          sent.front().unit, text_of(line.value, "line")),
                              Need::without_unit});
  }

  static bool has_item_of(const Fact& order, const Value& line) {
    return std::ranges::any_of(items_at(order.value, "lines"), [&line](const Value& one) {
      return text_of(one, "item") == text_of(line, "item");
    });
  }

  // Marks the order-related fields as unknown in a line that matches no order line.
  void mark_unmatched_line(Assembly& line, const Share& share, const std::string& reason,
                           bool is_addition) const {
    const bool may_be_ordered = share.related.may_be_ordered(line.value);
    if (share.related.order() != nullptr) line.value.erase("order_line");
    if (!is_above_zero(line.value, "quantity")) return;
    const Need need =
        is_addition ? Need::by_name : need_of_order(text_of(share.header.value, "order"));
    line.set_unknown("order_unit", text_of(line.value, "unit"), reason, need);
    line.set_unknown("order_quantity", text_of(line.value, "quantity"), reason, need);
    // Without an order line number, the receiver would have to guess the line, so the number is
    // marked as unknown.
    if (may_be_ordered && collection_ == "shipments") line.set_unknown("order_line", "0", reason);
  }

  // Adds `amount` to the total of the order line `ordered`. If no order line matches, the total is
  // named after the document's line (`stated`), and is marked as unknown.
  static void add_to_total(Share& share, const Value& stated, const Result<const Value*>& ordered,
                           const DatedAmount& amount) {
    const Value& source = ordered ? **ordered : stated;
    const std::string name =
        text_of(source, source.find("order_line") != nullptr ? "order_line" : "line");
    const auto [at, is_new] = share.total_at.try_emplace(name, share.totals.size());
    if (is_new) {
      Assembly line = share.numbers;
      line.set("line", name);
      for (const char* field : {"item", "unit"}) line.set(field, text_of(source, field));
      share.totals.push_back({std::move(line), {}});
    }
    LineTotal& total = share.totals[at->second];
    total.amounts.push_back(amount);
    if (ordered) return;
    for (const char* field : {"line", "quantity"})
      total.line.unknown.push_back({"", field, ordered.error().message,
                                    need_of_order(text_of(share.header.value, "order"))});
  }

  // Makes unit conversions use the items of the system that the share's order came from.
  void use_items_of(const Share& share) {
    const Fact* order = share.related.order();
    units_.use_view(view_, order != nullptr ? order->key : record_.key);
  }

  // Adds one line of a shipment or receipt to the document and to its share.
  void add_moved_line(Share& share, const Value& stated) {
    use_items_of(share);
    Assembly line{stated};
    line.take_fields(share.numbers);
    line.set("warehouse", warehouse_above(view_, text_of(stated, "location"),
                                          {receiver_.name + "/", system_prefix(record_.key), ""}));
    if (const auto quantity = stated_amount(stated, moved_)) {
      const DatedAmounts amounts = amounts_in(stated, moved_);
      const auto ordered = share.related.line_for(stated);
      const std::string item = text_of(ordered ? **ordered : stated, "item");
      // An addition is shipped on top of the ordered goods, such as a pallet. It joins no total.
      const bool is_addition = !ordered && share.related.is_extra(record_.value, stated);
      line.set("quantity", quantity->to_string());
      use_known_unit(line.value, item);
      if (ordered)
        link_to_order_line(line, **ordered, amounts);
      else
        mark_unmatched_line(line, share, ordered.error().message, is_addition);
      add_base(line, item, amounts);
      if (!quantity->is_zero() && !is_addition)
        add_to_total(share, stated, ordered, amounts.front());
    }
    const Fact* order = share.related.order();
    // `extra_lines` gets the lines whose item the order lacks, and `ordered_lines` gets the others.
    const bool is_extra =
        is_marked_extra(stated) || (order != nullptr && line.value.find("order_line") == nullptr &&
                                    !has_item_of(*order, stated));
    if (is_extra && share.lists.value.find("extra_lines") == nullptr)
      share.lists.value.set("extra_lines", Value::array());
    share.lists.append(is_extra ? "extra_lines" : "ordered_lines", line);
    share.lists.append("lines", line);
    whole_.append("lines", std::move(line));
  }

  // Returns the number and item of each order line that the document moves nothing for.
  static Value other_lines_of(const Share& share) {
    json::Array others;
    if (const Fact* order = share.related.order())
      for (const Value& line : items_at(order->value, "lines"))
        if (!net_ordered(line).is_zero() && !share.total_at.contains(text_of(line, "line")))
          others.push_back(Value::object({{"line", Value::string(text_of(line, "line"))},
                                          {"item", Value::string(text_of(line, "item"))}}));
    return Value::array(std::move(others));
  }

  // Adds one order's line totals to the document's `order_lines`, and the order itself to `orders`.
  void add_share(Share& share, const std::string& suffix) {
    use_items_of(share);
    for (auto& [line, amounts] : share.totals) {
      const std::string item = text_of(line.value, "item");
      convert(line, "quantity", item, amounts, text_of(line.value, "unit"));
      add_base(line, item, amounts);
      share.lists.append("order_lines", line);
      whole_.append("order_lines", std::move(line));
    }
    Assembly order = share.header;
    order.value.set("suffix", Value::string(suffix));
    order.take_fields(share.lists);
    order.value.set("other_lines", other_lines_of(share));
    whole_.append("orders", std::move(order));
  }

  // Builds the document of a shipment or receipt. Returns false if it is not for this receiver.
  bool build_delivery() {
    if (original_of(view_, collection_, record_.key, record_.value)) return false;
    const json::Array& lines = items_at(record_.value, "lines");
    std::string first = text_of(record_.value, "order");
    if (first.empty() && !lines.empty()) first = order_of_line(record_.value, lines.front());
    // The key is "" for the main order, and "/<order number>" for any other order.
    std::map<std::string, Share> shares;
    if (lines.empty()) shares.emplace("", share_of(first));
    whole_.clear_lines();
    whole_.value.set("orders", Value::array());
    for (const Value& line : lines) {
      const std::string number = order_of_line(record_.value, line);
      const std::string suffix = number == first ? "" : "/" + number;
      if (!shares.contains(suffix)) shares.emplace(suffix, share_of(number));
      if (Share& share = shares.at(suffix); share.is_wanted && line.is(Type::object))
        add_moved_line(share, line);
    }
    std::erase_if(shares, [](const auto& one) { return !one.second.is_wanted; });
    if (shares.empty() || (!lines.empty() && std::ranges::all_of(lines, is_marked_extra)))
      return false;
    set_order_header(whole_, shares.begin()->second);
    // An order without a shipped or received quantity is left out. If no order has one, all are
    // kept, and `defect_` is set so that the instruction cannot be sent.
    const bool is_empty =
        std::ranges::all_of(shares, [](const auto& one) { return one.second.totals.empty(); });
    if (is_empty) defect_ = fmt::format("a line has no field '{}'", moved_);
    for (auto& [suffix, share] : shares)
      if (is_empty || !share.totals.empty()) add_share(share, suffix);
    if (collection_ == "shipments") describe_departure(shares);
    return true;
  }

  // Adds `delivery_lines`, which has one total per line, item and lot. A receiver that confirms its
  // own delivery request needs this form.
  void add_delivery_lines() {
    using LineAndItem = std::pair<std::string, std::string>;
    // Maps a line and item, and then a lot, to an index in `totals`.
    std::map<LineAndItem, std::map<std::string, std::size_t>> total_at;
    const auto lots_of = [&total_at](const Value& line) -> auto& {
      return total_at[{text_of(line, "line"), text_of(line, "item")}];
    };
    std::vector<LineTotal> totals;
    for (const Value& line : items_at(whole_.value, "lines")) {
      const auto [at, is_new] = lots_of(line).try_emplace(text_of(line, "lot"), totals.size());
      LineTotal& total = is_new ? totals.emplace_back() : totals[at->second];
      for (const char* field : {"line", "item", "lot", "unit"})
        total.line.set(field, text_of(line, field));
      if (line.find("quantity") != nullptr) total.amounts.push_back(amounts_in(line).front());
    }
    whole_.value.set("delivery_lines", Value::array());
    for (auto& [line, amounts] : totals) {
      const std::string item = text_of(line.value, "item");
      // Mixed units are summed up in the item's base unit.
      if (std::ranges::adjacent_find(amounts, std::not_equal_to{}, &DatedAmount::unit) !=
          amounts.end())
        line.set("unit", units_.base_unit(item));
      if (!amounts.empty())
        convert(line, "quantity", item, amounts, text_of(line.value, "unit"), Need::by_name);
      const bool is_split = line.value.find("lot") != nullptr && lots_of(line.value).size() > 1;
      line.value.set("split", Value::boolean(is_split));
      whole_.append("delivery_lines", std::move(line));
    }
  }

  // Adds the fields that only shipments have: destination, time, delivery lines and number.
  void describe_departure(const std::map<std::string, Share>& shares) {
    std::set<std::string> destinations;
    for (const auto& [suffix, share] : shares)
      if (const Fact* order = share.related.order())
        destinations.insert(text_of(order->value, "ship_to"));
    if (whole_.value.find("ship_to") == nullptr && destinations.size() == 1)
      whole_.set("ship_to", *destinations.begin());
    if (record_.value.find("shipped_at") == nullptr)
      whole_.set("shipped_at", text_of(record_.value, "delivered_at"));
    add_delivery_lines();
    const std::string number = delivery_number(whole_.value);
    if (const auto checked = check_requested_lines(view_, whole_.value, receiver_.name))
      whole_.set("delivery", number);
    else
      whole_.set_unknown("delivery", number, checked.error().message, Need::by_name);
  }

  const record::StateReader& view_;
  const std::string_view collection_;
  const Fact& record_;
  const InstructionReceiver& receiver_;
  const char* const moved_;
  ItemUnits units_;
  Assembly whole_;
  std::string defect_;  // See Instruction::defect.
};

}  // namespace

Instruction instruction_for(const record::StateReader& view, std::string_view collection,
                            const Fact& record, const InstructionReceiver& receiver) {
  if (record.value.is(Type::object)) {
    Fact numbered = record;
    if (moved_field(collection) != nullptr) add_order_numbers(view, numbered.value);
    return InstructionBuilder{view, collection, numbered, receiver}.build();
  }
  if (!receiver.wants(record.value, {})) return {};
  return {Due::start, Value::object({{"value", record.value}}), {}, {}};
}

}  // namespace mainstay::integration
