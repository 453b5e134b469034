// A poll of one model has two steps. It first reads only the stamps (ID, version and modification
// time) of the rows that changed since the watermark minus the overlap. It then reads the full
// documents of the rows whose version is not yet in ModelPosition::seen. A poll that spans several
// pages is called a pass.
//
// The code uses these helpers from other files:
//
//   rpc_.search_read()  Returns the rows that match a `domain`, sorted by ID. A limit of 0
//                       means no limit. rpc_.read() returns the rows with given IDs.
//   domain, clause()    A domain is a Tryton search filter, which is a list of clauses.
//   add_states()        Restricts a domain to the states that the model is configured to read.
//   everything()        A call context that includes archived rows.
//   document_message()  Turns a row into a message for the hub.
//   text(), list(), …   Build JSON values for a call (values.hpp).
#include "actors/adapters/tryton/reader.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>

#include <fmt/format.h>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/tryton/row_messages.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::adapters::tryton {

using integration::ObservedPage;
using integration::Page;
using integration::Range;
using json::Type;
using json::Value;

namespace {

// The number of locations in one page of observe("stock").
constexpr std::size_t locations_in_page = 20;
// A row's time may be this far in the future without a warning, to allow for clock skew.
constexpr Millis future_margin{300'000};
constexpr std::string_view end_of_time = "9999-12-31";

std::string modified_of(const Value& row) {
  return std::max(text_at(row, "/create_date"), text_at(row, "/write_date"));
}

// Returns a search filter for rows that were created or changed at or after `time`. A change to a
// child row counts too.
Value changed_since(const ReadModel& model, const std::string& time) {
  Value any = list({text("OR")});
  std::vector<std::string> prefixes{""};
  for (const ChildModel& child : model.children)
    if (!child.changed.empty()) prefixes.push_back(child.changed + ".");
  for (const std::string& prefix : prefixes)
    for (const std::string_view field : {"write_date", "create_date"})
      any.items().push_back(clause(prefix + std::string{field}, ">=", moment(time)));
  return any;
}

// Trims `at.seen`, the versions of the rows that were already delivered. Rows older than the
// watermark minus `overlap` are dropped, because no poll returns them again. The oldest entries
// beyond `seen_max` are dropped too.
void forget_old(ModelPosition& at, Millis overlap, std::size_t seen_max) {
  const std::string border = at.watermark.empty() ? "" : earlier(at.watermark, overlap);
  std::erase_if(at.seen, [&](const auto& seen) { return seen.second.modified < border; });
  while (at.seen.size() > seen_max) {
    const auto oldest = std::min_element(
        at.seen.begin(), at.seen.end(),
        [](const auto& a, const auto& b) { return a.second.modified < b.second.modified; });
    at.seen.erase(oldest);
  }
}

// Returns the time in seconds at which the row itself was written. A version string begins with
// this time.
double written_at(const std::string& version) {
  return std::strtod(version.c_str(), nullptr);
}

bool is_id_bound(std::string_view bound) {
  return bound.find_first_not_of("0123456789") == std::string_view::npos;
}

// Adds a bound to a search filter. An integer such as "1000" limits the ID, and a date such as
// "2026-01-01" limits the creation time.
Result<void> add_bound(Value& domain, std::string_view bound, std::string_view comparison) {
  if (bound.empty()) return {};
  if (is_id_bound(bound) && bound.size() <= std::numeric_limits<Id>::digits10) {
    domain.items().push_back(
        clause("id", comparison, Value::number(std::stoll(std::string{bound}))));
    return {};
  }
  if (!is_date(bound.substr(0, 10)))
    return fail(
        Errc::invalid_argument,
        "the start and end of a backfill must each be a date (such as 2026-01-01) or an ID, not '" +
            std::string{bound} + "'");
  domain.items().push_back(clause("create_date", comparison, moment(bound)));
  return {};
}

}  // namespace

Reader::Reader(JsonRpc& rpc, const sys::Clock& clock, ReaderOptions options)
    : rpc_{rpc}, clock_{clock}, options_{std::move(options)} {}

const ReadModel* Reader::model_of_kind(std::string_view kind) const {
  const auto& all = known_models();
  const auto is_it = [kind](const ReadModel& model) {
    return model.kind == kind || model.type == kind;
  };
  const auto own = std::find_if(options_.models.begin(), options_.models.end(), is_it);
  if (own != options_.models.end()) return &*own;
  const auto known = std::find_if(all.begin(), all.end(), is_it);
  return known == all.end() ? nullptr : &*known;
}

// --- polling for changes ---

Result<Page> Reader::fetch(const std::string& text, std::size_t messages_max) {
  TRY_ASSIGN(Position position, parse_position(text));
  Page page;
  const std::size_t count = options_.models.size();
  if (position.turn >= count) position.turn = 0;
  for (std::size_t visited = 0; visited < count && !page.more; ++visited) {
    const ReadModel& model = options_.models[position.turn];
    ModelPosition& at = position.models[model.model];
    if (page.messages.size() >= messages_max) {
      page.more = true;
      break;
    }
    TRY(read_changes(model, at, messages_max - page.messages.size(), page));
    // This model has more pages, so the next fetch continues with it.
    if (at.after != 0) page.more = true;
    if (at.after == 0) position.turn = (position.turn + 1) % count;
  }
  if (!page.more && page.messages.size() < messages_max) {
    // A failing sweep must not block the delivery of changes. Its error is returned only when the
    // page has no changes.
    const bool news = !page.messages.empty();
    const auto swept = sweep(position, messages_max - page.messages.size(), page);
    if (!swept && !news) return Failure{swept.error()};
  }
  page.position = tryton::to_text(position);
  return page;
}

// Reads one page of a model's changes. `at` holds the progress between calls:
//
//   watermark  The modification time up to which rows have been read.
//   after      The last ID that the current pass has read, or 0 if no pass is in progress.
//   high       The time to which the watermark moves when that pass ends.
//   seen       The versions that were already delivered, by row ID.
//
// For example, with the watermark 10:00 and an overlap of one minute, the query returns the rows
// that changed since 09:59. If they fill the page and the last ID is 870, the next call repeats the
// query for the IDs above 870. The watermark moves only after a page that is not full.
Result<void> Reader::read_changes(const ReadModel& model, ModelPosition& at, std::size_t room,
                                  Page& page) {
  TRY(rpc_.ensure_session());
  // `now` is the ERP's time before this query, from the Date header of its last response. One
  // second is added, because that header has only whole seconds. The inserted zeros extend
  // milliseconds to the microseconds of the rows' times, so that the texts can be compared.
  std::string now = time_text(rpc_.server_time().value_or(clock_.wall()) + Millis{1'000});
  now.insert(now.size() - 1, "000");
  rewind_if_future(model, at, now);
  Value domain = Value::array();
  add_states(model, domain);
  if (!at.watermark.empty())
    domain.items().push_back(changed_since(model, earlier(at.watermark, options_.overlap)));
  if (at.after != 0) domain.items().push_back(clause("id", ">", integer(at.after)));
  const std::size_t limit = std::min(room, options_.page_rows);
  TRY_ASSIGN(const std::vector<Stamp> rows, stamps(model, std::move(domain), limit));
  const bool is_last_page = rows.size() < limit;
  TRY(check_history(model, at, rows, is_last_page && at.after == 0));
  // A pass that spans several pages fixes its final watermark at the start. Otherwise the watermark
  // could skip changes that are made during the pass to rows on earlier pages.
  if (!is_last_page && at.after == 0) {
    TRY_ASSIGN(at.high, newest(model));
    at.high = std::min(at.high, now);
  }
  Ids unseen;
  std::string modified = at.watermark;
  for (const Stamp& row : rows) {
    modified = std::max(modified, row.modified);
    const auto seen = at.seen.find(row.id);
    if (seen == at.seen.end() || seen->second.version != row.version) unseen.push_back(row.id);
  }
  TRY_ASSIGN(std::vector<Document> news, documents(model, unseen));
  for (Document& document : news) {
    if (!document.stamp.modified.empty() && earlier(document.stamp.modified, future_margin) > now)
      log_warn("adapter",
               "{}: {},{} has the modification time {}, which is in the future. The row is read, "
               "but its time does not move the read position. Check the clock of the ERP",
               options_.adapter, model.model, document.stamp.id, document.stamp.modified);
    at.seen[document.stamp.id] = {document.stamp.version, document.stamp.modified};
    page.messages.push_back(
        document_message(model, document.stamp.id, document.stamp.version, document.value));
  }
  if (!is_last_page) {
    at.after = rows.back().id;
    return {};
  }
  // If the pass needed only one page, the watermark becomes the latest modification time on that
  // page. After several pages, it advances to `high`, which was fixed when the pass started. The
  // watermark never moves into the future.
  at.watermark = at.after == 0 ? modified : std::max(at.watermark, at.high);
  at.watermark = std::min(at.watermark, now);
  at.after = 0;
  at.high.clear();
  forget_old(at, options_.overlap, options_.seen_max);
  return {};
}

void Reader::rewind_if_future(const ReadModel& model, ModelPosition& at,
                              const std::string& now) const {
  if (at.watermark.empty() || earlier(at.watermark, options_.overlap) <= now) return;
  log_warn("adapter",
           "{}: the read position of {} is {}, which is in the future, so changes may have been "
           "missed. The adapter reads all rows of this model again",
           options_.adapter, model.model, at.watermark);
  at.watermark.clear();
  at.after = 0;
}

// Fails if a row is older than it was when the adapter read it, which shows that the database was
// restored or replaced. `complete` means that `rows` holds every row that changed within the
// overlap window. In that case, remembered rows that are missing from `rows` are fetched and
// checked too.
Result<void> Reader::check_history(const ReadModel& model, ModelPosition& at,
                                   const std::vector<Stamp>& rows, bool complete) {
  std::vector<Stamp> current = rows;
  Ids missing;
  for (const auto& [id, seen] : at.seen)
    if (complete && !std::ranges::contains(rows, id, &Stamp::id)) missing.push_back(id);
  if (!missing.empty()) {
    TRY_ASSIGN(const auto found, stamps(model, list({clause("id", "in", ids(missing))}), 0));
    current.insert(current.end(), found.begin(), found.end());
  }
  const double margin = std::chrono::duration<double>{options_.overlap}.count();
  for (const Stamp& row : current) {
    const auto seen = at.seen.find(row.id);
    if (seen == at.seen.end() ||
        written_at(row.version) + margin >= written_at(seen->second.version))
      continue;
    return fail(
        Errc::invalid_argument,
        fmt::format("{},{} is older than when the adapter last read it, so the ERP's "
                    "database was restored or replaced. Reading has stopped. Compare the "
                    "two systems with `mainstay flow reconcile {}`, then run `mainstay flow "
                    "position {} --reset` to read from the beginning",
                    model.model, row.id, options_.adapter, options_.adapter));
  }
  for (const Id id : missing) at.seen.erase(id);
  return {};
}

// Returns the latest creation or modification time of any row of the model, by the ERP's clock.
Result<std::string> Reader::newest(const ReadModel& model) {
  std::string time;
  for (const std::string_view field : {"write_date", "create_date"}) {
    // The arguments are the filter, the offset 0, the limit 1, the sort order and the fields.
    TRY_ASSIGN(const Value rows,
               rpc_.call(model.model, "search_read",
                         {list({clause(field, "!=", Value{})}), integer(0), integer(1),
                          list({list({text(field), text("DESC")})}), list({text(field)})},
                         everything()));
    time = std::max(time, text_at(rows, "/0/" + std::string{field}));
  }
  return time;
}

// --- rows ---

// Returns the entries of `fields` that the model has in this installation. The available fields
// depend on the installed Tryton modules.
Result<std::vector<std::string>> Reader::supported_fields(const std::string& model,
                                                          const std::vector<std::string>& fields) {
  auto at = fields_.find(model);
  if (at == fields_.end()) {
    TRY_ASSIGN(const Value all, rpc_.call(model, "fields_get", {Value::array()}));
    std::set<std::string> names;
    if (all.is(Type::object))
      for (const auto& [name, about] : all.members()) names.insert(name);
    at = fields_.emplace(model, std::move(names)).first;
  }
  std::vector<std::string> supported;
  for (const std::string& field : fields)
    if (at->second.count(field.substr(0, field.find('.'))) != 0) supported.push_back(field);
  return supported;
}

Result<std::map<Id, Value>> Reader::children(const ChildModel& child, const Ids& which) {
  std::vector<std::string> fields{"_timestamp", "create_date", "write_date"};
  TRY_ASSIGN(const std::vector<std::string> more, supported_fields(child.model, child.fields));
  fields.insert(fields.end(), more.begin(), more.end());
  TRY_ASSIGN(json::Array rows, rpc_.read(child.model, which, fields, everything()));
  // A shipment's inventory moves (its moves within the warehouse) get no field "related".
  if (child.member != "inventory_moves") TRY(add_related(child.model, rows));
  std::map<Id, Value> all;
  for (Value& row : rows) {
    TRY(round_quantities(row));
    all.emplace(id_of(row), std::move(row));
  }
  return all;
}

namespace {

// The combined version of a row and its child rows. It changes whenever any of them changes. Its
// text is the row's own `_timestamp`, followed by the number of child rows and their latest
// `_timestamp` if there are any.
struct Version {
  std::string own;
  std::size_t count = 0;
  std::string latest;
  std::string modified;

  void add(const Value& row) {
    ++count;
    latest = std::max(latest, text_at(row, "/_timestamp"));
    modified = std::max(modified, modified_of(row));
  }
  std::string text() const {
    return count == 0 ? own : fmt::format("{}/{}/{}", own, count, latest);
  }
};

std::vector<std::string> stamp_fields(const ReadModel& model) {
  std::vector<std::string> fields{"_timestamp", "create_date", "write_date"};
  for (const ChildModel& child : model.children)
    fields.insert(fields.end(), child.links.begin(), child.links.end());
  return fields;
}

// Returns the IDs of the child rows of kind `child` that `row` links to.
Ids linked(const ChildModel& child, const Value& row) {
  Ids all;
  for (const std::string& link : child.links) all.append_range(ids_at(row, link));
  return all;
}

}  // namespace

Result<std::vector<Reader::Stamp>> Reader::stamps(const ReadModel& model, Value domain,
                                                  std::size_t limit) {
  TRY_ASSIGN(const json::Array rows, rpc_.search_read(model.model, std::move(domain),
                                                      stamp_fields(model), limit, everything()));
  std::map<std::string, std::map<Id, Value>> child_rows;  // The child rows, by model name and ID.
  for (const ChildModel& child : model.children) {
    Ids which;
    for (const Value& row : rows) which.append_range(linked(child, row));
    TRY_ASSIGN(
        json::Array found,
        rpc_.read(child.model, which, {"_timestamp", "create_date", "write_date"}, everything()));
    for (Value& row : found) child_rows[child.model].insert_or_assign(id_of(row), std::move(row));
  }
  std::vector<Stamp> all;
  for (const Value& row : rows) {
    Version version{.own = text_at(row, "/_timestamp"), .latest = {}, .modified = modified_of(row)};
    for (const ChildModel& child : model.children)
      for (const Id id : linked(child, row))
        if (const auto at = child_rows[child.model].find(id); at != child_rows[child.model].end())
          version.add(at->second);
    all.push_back({id_of(row), version.text(), version.modified});
  }
  return all;
}

// Reads the rows with the IDs `which`, and then all their child rows with one call per kind of
// child. Returns one JSON document per row, sorted by ID, with the child rows embedded.
Result<std::vector<Reader::Document>> Reader::documents(const ReadModel& model, const Ids& which) {
  if (which.empty()) return std::vector<Document>{};
  std::vector<std::string> fields = stamp_fields(model);
  TRY_ASSIGN(const std::vector<std::string> more, supported_fields(model.model, model.fields));
  fields.insert(fields.end(), more.begin(), more.end());
  TRY_ASSIGN(json::Array rows, rpc_.read(model.model, which, fields, everything()));
  TRY(add_related(model.model, rows));
  std::vector<std::map<Id, Value>> child_rows;
  for (const ChildModel& child : model.children) {
    Ids of_all;
    for (const Value& row : rows) of_all.append_range(linked(child, row));
    TRY_ASSIGN(auto found, children(child, of_all));
    child_rows.push_back(std::move(found));
  }
  std::vector<Document> all;
  for (Value& row : rows) {
    TRY(round_quantities(row));
    Version version{.own = text_at(row, "/_timestamp"), .latest = {}, .modified = modified_of(row)};
    Value document = object({{"model", text(model.model)}});
    for (auto& [name, member] : row.members())
      if (name != "_timestamp") document.set(name, member);
    for (std::size_t i = 0; i < model.children.size(); ++i) {
      Value items = Value::array();
      for (const Id id : linked(model.children[i], row)) {
        const auto at = child_rows[i].find(id);
        if (at == child_rows[i].end()) continue;
        version.add(at->second);
        items.items().push_back(at->second);
        items.items().back().erase("_timestamp");
      }
      document.set(model.children[i].member, std::move(items));
    }
    document.set("modified", text(version.modified));
    document.set("version", text(version.text()));
    all.push_back({{id_of(row), version.text(), version.modified}, std::move(document)});
  }
  std::sort(all.begin(), all.end(),
            [](const Document& a, const Document& b) { return a.stamp.id < b.stamp.id; });
  return all;
}

// --- backfill and reconciliation ---

Result<Page> Reader::backfill(const Range& range, const std::string& position,
                              std::size_t messages_max) {
  const ReadModel* model = table_of(options_.models, range.type);
  if (model == nullptr)
    return fail(Errc::invalid_argument,
                "cannot backfill messages of type '" + range.type +
                    "', because the adapter does not read this type from Tryton");
  Value domain = Value::array();
  add_states(*model, domain);
  TRY(add_bound(domain, range.from, ">="));
  // An ID as the upper bound is inclusive, and a date is exclusive.
  TRY(add_bound(domain, range.to, is_id_bound(range.to) ? "<=" : "<"));
  if (!position.empty()) TRY(add_bound(domain, position, ">"));
  const std::size_t limit = std::min(messages_max, options_.page_rows);
  TRY_ASSIGN(const json::Array rows,
             rpc_.search_read(model->model, std::move(domain), {"id"}, limit, everything()));
  const Ids which = ids_of(rows);
  TRY_ASSIGN(std::vector<Document> found, documents(*model, which));
  Page page;
  for (Document& document : found)
    page.messages.push_back(
        document_message(*model, document.stamp.id, document.stamp.version, document.value));
  page.position = which.empty() ? position : std::to_string(which.back());
  page.more = rows.size() == limit;
  return page;
}

Result<ObservedPage> Reader::observe(const std::string& kind, const std::string& after) {
  if (kind == "stock") return observe_stock(after);
  const ReadModel* model = model_of_kind(kind);
  if (model == nullptr)
    return fail(Errc::invalid_argument, "the Tryton adapter does not support kind = \"" + kind +
                                            "\" in a [[reconcile]] table");
  Value domain = Value::array();
  add_states(*model, domain);
  TRY(add_bound(domain, after, ">"));
  TRY_ASSIGN(const json::Array rows, rpc_.search_read(model->model, std::move(domain), {"id"},
                                                      options_.page_rows, everything()));
  const Ids which = ids_of(rows);
  TRY_ASSIGN(std::vector<Document> found, documents(*model, which));
  ObservedPage page;
  for (Document& document : found)
    page.items.push_back(
        {model->model + "," + std::to_string(document.stamp.id), std::move(document.value)});
  if (rows.size() == options_.page_rows) page.next = std::to_string(which.back());
  return page;
}

// Returns the stock levels of one page of locations, as computed by the ERP.
Result<ObservedPage> Reader::observe_stock(const std::string& after) {
  Value domain = list({clause("type", "in", texts(options_.stock_types))});
  TRY(add_bound(domain, after, ">"));
  TRY_ASSIGN(const json::Array bins,
             rpc_.search_read("stock.location", std::move(domain), {"code", "name"},
                              locations_in_page, everything()));
  ObservedPage page;
  for (const Value& bin : bins) {
    // This context makes Tryton compute each product's "quantity" for this location alone, without
    // its sub-locations, and without a date limit.
    const json::Object context{{"locations", ids({id_of(bin)})},
                               {"with_childs", Value::boolean(false)},
                               {"stock_date_end", date(end_of_time)}};
    TRY_ASSIGN(json::Array levels,
               rpc_.search_read(
                   "product.product", list({clause("quantity", "!=", Value::number("0"))}),
                   {"code", "quantity", "default_uom.symbol", "default_uom.digits"}, 0, context));
    const std::string code = text_at(bin, "/code");
    for (Value& level : levels) {
      TRY(round_quantities(level));
      Value document = object({{"item", text(text_at(level, "/code"))},
                               {"location", text(code.empty() ? text_at(bin, "/name") : code)},
                               {"quantity", Value::number(text_at(level, "/quantity"))},
                               {"unit", text(text_at(level, "/default_uom/symbol"))}});
      page.items.push_back(
          {fmt::format("stock.location,{}/product.product,{}", id_of(bin), id_of(level)),
           std::move(document)});
    }
  }
  if (bins.size() == locations_in_page) page.next = std::to_string(id_of(bins.back()));
  return page;
}

}  // namespace mainstay::adapters::tryton
