// The route that lists a ledger's balances, either individually or summed over some dimensions. A
// ledger keeps one balance for each combination of the values of its dimensions, such as item, lot
// and location.
//
// A "position" is the key of a balance. It lists the values of all dimensions, each ended by a zero
// byte. A "group" has the same form, but only the dimensions that the result keeps. For example,
// with the dimensions item and lot, ?by=item adds the position "GLUE\0L1\0" to the group "GLUE\0".
//
// Balances are stored in the order of their positions. If the kept dimensions are the leading ones,
// ordered_page() sums one group after the other. Otherwise, summed_page() sums all groups in
// memory.
#include <algorithm>
#include <map>

#include "runtime/api/long_read.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/render.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/unit_dimension.hpp"

namespace mainstay::api {

namespace {

using http::Request;
using http::Response;
using record::Balance;
using record::LedgerDeclaration;

// Limits on the number of balances that one total may add up, and that it may read. They bound its
// memory and time. A total is exact only if it is computed from one read view, so it cannot be
// continued on another page. A balance that a filter skips is read ("examined") but not summed, and
// costs no memory.
constexpr std::size_t summed_rows_max = 200'000;
constexpr std::size_t examined_rows_max = 2'000'000;
// ordered_page() ends a page at the first boundary between two groups after it has read this many
// balances. The groups of the next page then start a fresh count.
constexpr std::size_t ordered_page_rows = 200'000;

// Counts the balances that a scan reads, and fails once `summed_rows_max` or `examined_rows_max` is
// exceeded.
class SumBudget {
 public:
  Result<void> count(bool is_summed) {
    summed_ += is_summed ? 1 : 0;
    if (++examined_ <= examined_rows_max && summed_ <= summed_rows_max) return {};
    return fail(Errc::too_large,
                "the query would sum more than " + std::to_string(summed_rows_max) +
                    " balances, or search more than " + std::to_string(examined_rows_max) +
                    ". Narrow the query with a filter such as DIMENSION=VALUE. Start with "
                    "the first dimension that the ledger declares");
  }

 private:
  std::size_t examined_ = 0, summed_ = 0;
};

// The route's own query parameters. Every other parameter is a filter of the form DIMENSION=VALUE.
constexpr std::string_view own_parameters[] = {"by", "after", "limit", "level"};

// The prefix of the long form of a filter, "dimensions[NAME]". That form is needed if a dimension
// has the same name as a query parameter or as a field of a balance. It cannot be mistaken for a
// dimension, because it is not a valid dimension name.
constexpr std::string_view qualifier = "dimensions[";

std::string_view unqualified(std::string_view parameter) {
  if (!parameter.starts_with(qualifier) || !parameter.ends_with(']')) return parameter;
  return parameter.substr(qualifier.size(), parameter.size() - qualifier.size() - 1);
}

// Returns the JSON field name for a dimension. A dimension cannot be named "quantity", so only
// "revision" can collide with a balance's own fields.
std::string field_of(const std::string& dimension) {
  return dimension == "revision" ? std::string{qualifier} + dimension + "]" : dimension;
}

// Adds a hint to the error for an invalid parameter, which the client may have meant as a filter.
template <class T>
Result<T> with_filter_hint(Result<T> parsed, const std::string& parameter) {
  if (parsed) return parsed;
  return fail(parsed.error().code, parsed.error().message + ". To filter by a dimension named '" +
                                       parameter + "', use " + std::string{qualifier} + parameter +
                                       "]=VALUE");
}

struct BalanceRequest {
  std::string collection;
  http::Query wanted;           // The filters, as pairs of dimension and value.
  std::vector<std::string> by;  // The dimensions to group by. If empty, all are kept.
  std::string after;            // The last group of the previous page.
  std::size_t limit = 0;
  bool wants_all = false;  // True if the request gives no limit, or the highest limit.
  ReadNeed need;
};

Result<BalanceRequest> balance_request_of(const Request& request) {
  BalanceRequest balances;
  balances.collection = request.captures.at(0);
  TRY(record::check_collection_name(balances.collection));
  for (auto at = request.query.begin(); at != request.query.end(); ++at) {
    const bool again = std::any_of(request.query.begin(), at,
                                   [&](const auto& earlier) { return earlier.first == at->first; });
    if (again)
      return fail(Errc::invalid_argument,
                  "query parameter '" + at->first + "' is given more than once");
    if (std::find(std::begin(own_parameters), std::end(own_parameters), at->first) ==
        std::end(own_parameters))
      balances.wanted.emplace_back(unqualified(at->first), at->second);
  }
  if (const std::string* by = request.parameter("by"); by != nullptr)
    for (std::size_t begin = 0; begin <= by->size();) {
      const std::size_t end = std::min(by->find(',', begin), by->size());
      balances.by.push_back(by->substr(begin, end - begin));
      begin = end + 1;
    }
  if (const std::string* after = request.parameter("after"); after != nullptr) {
    TRY_ASSIGN(balances.after, with_filter_hint(position_of_token(*after), "after"));
  }
  TRY_ASSIGN(balances.limit, with_filter_hint(limit_of(request), "limit"));
  balances.wants_all =
      request.parameter("limit") == nullptr || balances.limit == limits::list_records_max;
  TRY_ASSIGN(balances.need, with_filter_hint(need_of(request), "level"));
  return balances;
}

// The request, resolved against the ledger's dimensions. For each dimension, it states whether the
// result keeps it (groups by it), and which value a filter requires.
struct Plan {
  struct Dimension {
    std::string name;
    bool kept = true;
    const std::string* wanted = nullptr;
  };
  std::vector<Dimension> dimensions;
  // True if the kept dimensions come first, so that the balances of each group are stored
  // consecutively.
  bool in_order = true;
  std::size_t kept = 0;  // The number of kept dimensions.
};

Result<Plan> plan_of(const LedgerDeclaration& ledger, const BalanceRequest& request) {
  Plan plan;
  for (const std::string& name : ledger.dimensions) plan.dimensions.push_back({name});
  const auto find = [&](const std::string& name) -> Result<Plan::Dimension*> {
    std::string names;
    for (Plan::Dimension& dimension : plan.dimensions) {
      if (dimension.name == name) return &dimension;
      names += (names.empty() ? "" : ", ") + dimension.name;
    }
    return fail(Errc::invalid_argument, "'" + name +
                                            "' is not a valid query parameter. To filter the "
                                            "results, use a dimension of the ledger '" +
                                            request.collection + "'. The dimensions are: " + names);
  };
  for (const auto& [name, value] : request.wanted) {
    TRY_ASSIGN(Plan::Dimension * dimension, find(name));
    if (dimension->wanted != nullptr)
      return fail(Errc::invalid_argument, "the filter for '" + name + "' is given more than once");
    dimension->wanted = &value;
  }
  if (!request.by.empty())
    for (Plan::Dimension& dimension : plan.dimensions) dimension.kept = false;
  for (const std::string& name : request.by) {
    TRY_ASSIGN(Plan::Dimension * dimension, find(name));
    dimension->kept = true;
  }
  // The groups are out of order if a kept dimension follows a dimension that is not kept.
  bool dropped = false;
  for (const Plan::Dimension& dimension : plan.dimensions) {
    plan.in_order = plan.in_order && !(dropped && dimension.kept);
    dropped = dropped || !dimension.kept;
    plan.kept += dimension.kept ? 1 : 0;
  }
  return plan;
}

// Returns the key prefix of all balances that can match. It consists of the filter values for the
// leading dimensions.
std::string prefix_of(const Plan& plan) {
  std::string prefix;
  for (const Plan::Dimension& dimension : plan.dimensions) {
    if (dimension.wanted == nullptr) break;
    prefix += *dimension.wanted;
    prefix += '\0';
  }
  return prefix;
}

// Returns the group of the balance with the key `position`, or nullopt if the balance does not
// match the filters.
std::optional<std::string> group_of(const Plan& plan, std::string_view position) {
  std::string group;
  for (const Plan::Dimension& dimension : plan.dimensions) {
    const std::size_t end = std::min(position.find('\0'), position.size());
    const std::string_view value = position.substr(0, end);
    position.remove_prefix(std::min(end + 1, position.size()));
    if (dimension.wanted != nullptr && *dimension.wanted != value) return std::nullopt;
    if (!dimension.kept) continue;
    group += value;
    group += '\0';
  }
  return group;
}

void append_group(std::string& out, const Plan& plan, std::string_view group, const Balance& sum) {
  out += '{';
  for (const Plan::Dimension& dimension : plan.dimensions) {
    if (!dimension.kept) continue;
    const std::size_t end = group.find('\0');
    out += json_string(field_of(dimension.name)) + ":" + json_string(group.substr(0, end)) + ",";
    group.remove_prefix(end + 1);
  }
  out += "\"quantity\":\"" + sum.quantity.to_string() +
         "\",\"revision\":" + std::to_string(sum.revision) + "}";
}

// A balance's unit of measure, and the dimension that holds it.
struct BalanceUnit {
  std::string_view dimension;
  std::string value;
};

// Returns the balance's unit, which is empty unless the result sums over the unit dimension. Only
// such a result can mix units, such as boxes and pieces, in one total.
BalanceUnit unit_of(const Plan& plan, std::string_view position) {
  for (const Plan::Dimension& dimension : plan.dimensions) {
    const std::size_t end = position.find('\0');
    if (!dimension.kept && record::names_unit(dimension.name))
      return {dimension.name, std::string{position.substr(0, end)}};
    position.remove_prefix(end + 1);
  }
  return {};
}

struct GroupTotal : Balance {
  std::string unit;  // The unit of all its balances.
};

// Adds the balance to the total. Fails if their units differ.
Result<void> add(GroupTotal& sum, const Balance& balance, const BalanceUnit& unit) {
  if (unit.value != sum.unit)
    return fail(Errc::invalid_argument, "the total would add quantities in the units '" + sum.unit +
                                            "' and '" + unit.value +
                                            "'. Group or filter by the dimension '" +
                                            std::string{unit.dimension} + "'");
  TRY_ASSIGN(sum.quantity, sum.quantity.plus(balance.quantity));
  sum.revision = std::max(sum.revision, balance.revision);
  return {};
}

// Returns the first `count` dimension values of a balance's key, or all of them if it has fewer.
std::string_view leading_values(std::string_view position, std::size_t count) {
  std::size_t size = 0;
  while (count != 0 && size < position.size()) count -= position[size++] == '\0' ? 1 : 0;
  return position.substr(0, size);
}

// Returns true if this query could have produced the cursor. A cursor from a different grouping
// would start in the middle of a total. A cursor beyond the filtered range would give an empty last
// page.
bool is_own_cursor(const Plan& plan, std::string_view cursor) {
  if (!cursor.ends_with('\0') ||
      static_cast<std::size_t>(std::count(cursor.begin(), cursor.end(), '\0')) != plan.kept)
    return false;
  // `start` joins the filter values of the leading grouped dimensions. Every group that matches the
  // filters begins with it.
  std::string start;
  for (const Plan::Dimension& dimension : plan.dimensions) {
    if (!dimension.kept) continue;
    if (dimension.wanted == nullptr) break;
    start += *dimension.wanted + '\0';
  }
  return cursor.substr(0, start.size()) <= start;
}

// Sums groups whose balances are stored consecutively. A page then needs to read only the balances
// of its own groups.
class OrderedGroups {
 public:
  OrderedGroups(const Plan& plan, Page& page) : plan_{plan}, page_{page} {}

  // Adds one balance. Returns false if the scan must stop. A page ends only between two groups.
  bool take(std::string_view position, const Balance& balance) {
    if (const std::string_view group = leading_values(position, plan_.kept); group != group_) {
      close();
      if (rows_ >= ordered_page_rows) {
        page_.end_early();
        return false;
      }
      group_ = group;
      budget_ = {};
    }
    ++rows_;
    const bool matches = group_of(plan_, position).has_value();
    scan_result_ = budget_.count(matches);
    // The scan stops on an error, and continues past a balance that does not match.
    if (!scan_result_ || !matches) return scan_result_.has_value();
    if (sum_)
      scan_result_ = add(*sum_, balance, unit_of(plan_, position));
    else if (page_.take_row())
      sum_ = GroupTotal{balance, unit_of(plan_, position).value};
    return scan_result_ && !page_.full();
  }
  // Ends the current group, and appends its total to the page if any of its balances matched.
  void close() {
    if (sum_) append_group(page_.begin_item(), plan_, group_, *sum_);
    sum_.reset();
    finished_ = group_;
  }
  // Returns the last group that was read to its end, whether or not it matched the filters.
  const std::string& last() const { return finished_; }
  const Result<void>& result() const { return scan_result_; }

 private:
  const Plan& plan_;
  Page& page_;
  std::string group_, finished_;
  std::optional<GroupTotal> sum_;
  SumBudget budget_;
  std::size_t rows_ = 0;
  Result<void> scan_result_;
};

// Fills the page with groups that are stored consecutively. Returns the last group that was read,
// which is the cursor for the next page.
Result<std::string> ordered_page(const record::StateReader& view, const BalanceRequest& request,
                                 const Plan& plan, Page& page) {
  OrderedGroups groups{plan, page};
  // No dimension value contains the byte 0xff, so this key sorts after the keys of all balances in
  // the cursor's group.
  const std::string after = request.after.empty() ? "" : request.after + '\xff';
  view.scan_balances(request.collection, prefix_of(plan), after,
                     [&](std::string_view position, const Balance& balance) {
                       return groups.take(position, balance);
                     });
  TRY(groups.result());
  if (!page.full()) groups.close();
  return groups.last();
}

// Fills the page with groups that are not stored consecutively, and returns the page's last group.
// Each such page costs a pass over all balances, so it holds as many groups as the request allows.
Result<std::string> summed_page(const record::StateReader& view, const BalanceRequest& request,
                                const Plan& plan, Page& page) {
  std::map<std::string, GroupTotal> sums;
  SumBudget budget;
  Result<void> failed;
  view.scan_balances(
      request.collection, prefix_of(plan), "",
      [&](std::string_view position, const Balance& balance) {
        const auto group = group_of(plan, position);
        failed = budget.count(group.has_value());
        // The scan stops on an error. It skips balances that do not match, and the groups of
        // earlier pages.
        if (!failed || !group || *group <= request.after) return failed.has_value();
        const BalanceUnit unit = unit_of(plan, position);
        const auto [at, inserted] = sums.try_emplace(*group, GroupTotal{balance, unit.value});
        if (!inserted) failed = add(at->second, balance, unit);
        return failed.has_value();
      });
  TRY(failed);
  std::string last;
  std::size_t bytes = 0;
  for (const auto& [group, sum] : sums) {
    // With `wants_all`, only the size in bytes limits the page. Otherwise, the requested number of
    // groups does too.
    if (request.wants_all ? bytes >= page_bytes_max : !page.take_row()) {
      page.end_early();
      break;
    }
    std::string& body = page.begin_item();
    append_group(body, plan, group, sum);
    bytes = body.size();
    last = group;
  }
  return last;
}

Result<Response> balances_response(const Context& context, const record::StateReader& view,
                                   const BalanceRequest& request) {
  TRY(collection_in(context, view, request.collection));
  TRY_ASSIGN(const LedgerDeclaration ledger, ledger_in(view, request.collection));
  TRY_ASSIGN(const Plan plan, plan_of(ledger, request));
  if (!request.after.empty() && !is_own_cursor(plan, request.after)) return foreign_cursor();
  Page page{"balances", request.limit};
  TRY_ASSIGN(const std::string last, plan.in_order ? ordered_page(view, request, plan, page)
                                                   : summed_page(view, request, plan, page));
  Response response = std::move(page).finish(json_string(token_of_position(last)));
  response.headers.emplace_back(revision_header, std::to_string(view.counters().revision));
  return response;
}

Result<Response> balance_page(const Context& context, const record::StateReader& view,
                              const Request& request) {
  TRY_ASSIGN(const BalanceRequest balances, balance_request_of(request));
  return balances_response(context, view, balances);
}

// Returns true for format=csv. If the ledger has a dimension named "format", the parameter is a
// filter instead.
bool wants_balance_sheet(const Call& call) {
  const std::string* format = call.request.parameter("format");
  if (format == nullptr || *format != "csv") return false;
  const auto view = call.backend().view();
  if (!view) return true;
  const auto ledger = ledger_in(**view, call.request.captures.at(0));
  return !ledger || std::count(ledger->dimensions.begin(), ledger->dimensions.end(), "format") == 0;
}

void list_balances(const CallPtr& call) {
  const auto request = balance_request_of(call->request);
  if (request && wants_balance_sheet(*call))
    return answer_whole_list(call, {"balances", {}, balance_page});
  read_asked(call, request, with_context(*call, balances_response));
}

}  // namespace

void add_balance_routes(Routes& routes) {
  routes.add(http::Method::get, "/v1/collections/{collection}/balances", list_balances);
}

}  // namespace mainstay::api
