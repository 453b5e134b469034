#include "tests/sim/regions/clients.hpp"

#include "runtime/base/json_members.hpp"
#include "runtime/record/declaration_change.hpp"
#include "runtime/record/regions/conflicts.hpp"
#include "runtime/record/rows.hpp"
#include "tests/harness/violation.hpp"

namespace mainstay::sim::regions {

using harness::require;

namespace {

using record::Action;
using record::ActionKind;

constexpr const char* counter_key = "shipments";

bool is_present(const Site& site, const char* collection, const std::string& key) {
  const auto record = site.state().find_record(collection, key);
  return record && !record->tombstone;
}

record::Command put_command(std::string collection, std::string key, std::string value) {
  return record::single(
      {ActionKind::put, std::move(collection), std::move(key), Bytes{std::move(value)}});
}

record::Command post_command(const char* ledger, std::string id, std::int64_t quantity,
                             const std::string& reverses = {}) {
  const bool receives = quantity > 0;
  std::string entry = fmt::format(
      R"({{"quantity":"{}","from":{{"place":"{}"}},"to":{{"place":"{}"}}{}}})", std::abs(quantity),
      receives ? "outside" : "shelf", receives ? "shelf" : "outside",
      reverses.empty() ? "" : fmt::format(R"(,"reverses":"{}")", reverses));
  return record::single({ActionKind::post, ledger, std::move(id), Bytes{std::move(entry)}});
}

// Returns the amount by which a ledger entry changes the balance at the location "shelf".
std::int64_t shelf_change(const json::Value& entry) {
  const std::int64_t quantity = std::stoll(json::text_of(entry, "quantity"));
  return json::find(entry, "/to/place")->text() == "shelf" ? quantity : -quantity;
}

}  // namespace

void Clients::declare(Site& site) {
  site.must_run(record::declare_rows(orders, R"({"conflict":"last_writer_wins"})"));
  site.must_run(record::declare_rows(parts, R"({"conflict":"keep_both"})"));
  site.must_run(record::declare_rows(counters, R"({"conflict":"home_region"})"));
  site.must_run(record::declare_rows(
      stock, R"({"kind":"ledger","ledger":{"dimensions":["place"],"scale":0,"never_below":"0",
                 "except":[{"place":"outside"}]}})"));
  site.must_run(record::declare_rows(
      moves, R"({"kind":"ledger","ledger":{"dimensions":["place"],"scale":0}})"));
}

void Clients::act(Site& site) {
  const std::uint64_t choice = stage_.below(100);
  if (choice < 40)
    write_documents(site);
  else if (choice < 55)
    increment(site);
  else if (choice < 70)
    post_stock(site, stage_.chance(25));
  else if (choice < 80)
    post_move(site);
  else if (choice < 87)
    reverse(site);
  else if (choice < 91)
    change_declaration(site);
  else if (choice < 94)
    use_new_collection(site);
  else if (choice < 98)
    settle_conflict(site);
  else
    site.must_run(put_command(record::system_collection::audit, unique(), "{}"));
}

// A written document has the JSON field "a" or "b". The schema of `parts` may require either.
Action Clients::document_action(const Site& site, const char* collection) {
  const std::string key = "k" + std::to_string(stage_.below(4));
  if (is_present(site, collection, key) && stage_.chance(45)) {
    if (stage_.chance(70)) return record::remove_action(collection, key);
    return {ActionKind::patch, collection, key,
            Bytes{fmt::format(R"({{"state":"{}"}})", unique())}};
  }
  // Both regions sometimes write the same value, which is no conflict.
  const std::string state =
      std::string_view{collection} == parts && stage_.chance(20) ? "same" : unique();
  return {ActionKind::put, collection, key,
          Bytes{fmt::format(R"({{"id":"{}","state":"{}","{}":1}})", key, state,
                            stage_.chance(50) ? "a" : "b")}};
}

void Clients::write_documents(Site& site) {
  record::Command command;
  const std::uint64_t which = stage_.below(3);
  if (which != 0) command.actions.push_back(document_action(site, orders));
  if (which != 1) command.actions.push_back(document_action(site, parts));
  command.operation = unique();
  command.request_hash = xxh3_128(command.operation);
  const record::Outcome outcome = site.run(command);
  require(which != 1 || !outcome.refused, "a collection without a home is always writable",
          "{}: {}", site.name(), outcome.detail);
  if (!outcome.refused && !retry_) retry_ = Retry{&site, std::move(command), outcome};
}

void Clients::collide(Site& one, Site& other) {
  const std::string key = "k" + std::to_string(stage_.below(4));
  for (Site* site : {&one, &other})
    site->must_run(
        put_command(orders, key, fmt::format(R"({{"id":"{}","state":"{}"}})", key, unique())));
}

void Clients::retry_in(Site& site) {
  if (!retry_ || retry_->first_site == &site) return;
  if (record::read_pairing(site.state()).position < retry_->outcome.revision) return;
  const Retry retry = *std::exchange(retry_, std::nullopt);
  const record::Outcome outcome = site.run(retry.command);
  require(outcome.replayed && !outcome.refused &&
              outcome.results.size() == retry.outcome.results.size(),
          "a retry in the other region gets the first outcome", "{} in {}: {}",
          retry.command.operation, site.name(), outcome.detail);
  stage_.count("retries");
}

void Clients::forget_requests() {
  retry_.reset();
}

bool Clients::run_at_home(Site& site, const char* collection, record::Command command) {
  const record::Outcome outcome = site.run(std::move(command));
  if (outcome.refused) return false;
  const record::Homes homes = record::read_homes(site.state());
  require(homes.empty() ||
              record::home_of(homes, collection).holder == record::read_pairing(site.state()).self,
          "only the holder writes to a home", "{} wrote to {}", site.name(), collection);
  stage_.count("writes to homes");
  return true;
}

bool Clients::can_write(Site& site, const char* collection) {
  return std::string_view{collection} == stock ? post_stock(site, true) : increment(site);
}

bool Clients::increment(Site& site) {
  const auto before = record::find_value(site.state(), counters, counter_key);
  const json::Value value = json::Value::object(
      {{"n", json::Value::number(before ? json::number_at(*before, "n") + 1 : 1)},
       {"by", json::Value::string(unique())}});
  if (!run_at_home(site, counters, record::guarded_put(site.state(), counters, counter_key, value)))
    return false;
  ++increments_;
  check_later_holder_wins(site);
  return true;
}

// Checks that the counter's timestamps keep increasing when its home moves to the other region. A
// region that takes over estimates the peer's clock from the last page of changes that it received.
// A clock step or a very late page makes that estimate wrong, so such runs skip the check.
void Clients::check_later_holder_wins(const Site& site) {
  if (stage_.has_two_primaries || stage_.has_lost_region || stage_.has_clock_steps ||
      stage_.has_freezes)
    return;
  const HlcStamp stamp = site.state().find_record(counters, counter_key).value().stamp;
  require(std::exchange(last_increment_, stamp) < stamp, "the later holder's write wins",
          "an increment in {} is less than an earlier one", site.name());
}

void Clients::check_counter(const Site& site) const {
  const json::Value value =
      record::find_value(site.state(), counters, counter_key).value_or(json::Value::object());
  require(stage_.has_take_over || json::number_at(value, "n") == increments_,
          "no increment is lost", "{} were acknowledged, but the counter is {}", increments_,
          json::number_at(value, "n"));
}

void Clients::add_stock(std::int64_t quantity) {
  stock_ += quantity;
  require(stage_.has_take_over || stock_ >= 0, "no bound is broken without a take-over",
          "the stock is {}", stock_);
}

bool Clients::post_stock(Site& site, bool receives) {
  const std::int64_t quantity = receives ? 3 : -2;
  std::string id = unique();
  if (!run_at_home(site, stock, post_command(stock, id, quantity))) return false;
  entries_.emplace_back(stock, std::move(id));
  add_stock(quantity);
  return true;
}

// Both regions use the same ids, with the same or with different content.
void Clients::post_move(Site& site) {
  std::string id = "m" + std::to_string(stage_.now / std::chrono::seconds{30});
  if (is_present(site, moves, id)) return;
  site.must_run(post_command(moves, id, stage_.chance(50) ? 1 : 2));
  entries_.emplace_back(moves, std::move(id));
}

void Clients::reverse(Site& site) {
  if (entries_.empty()) return;
  const std::size_t back = stage_.below(std::min<std::size_t>(entries_.size(), 4));
  const auto [ledger, id] = entries_[entries_.size() - 1 - back];
  const auto entry = record::find_value(site.state(), ledger, id);
  if (!entry) return;
  const std::int64_t quantity = -shelf_change(*entry);
  if (!run_at_home(site, ledger, post_command(ledger, unique(), quantity, id))) return;
  stage_.count("reversals");
  require(reversed_.insert(id).second || stage_.has_take_over,
          "no entry is reversed twice without a take-over", "{}/{}", ledger, id);
  if (std::string_view{ledger} == stock) add_stock(quantity);
}

void Clients::change_declaration(Site& site) {
  constexpr const char* rules[] = {"last_writer_wins", "keep_both", "keep_both", "home_region"};
  const char* const rule = rules[stage_.below(std::size(rules))];
  const char* const required = stage_.chance(50) ? "a" : "b";
  // Omitting the index keeps it from `kept_settings_version` on, and removes it before.
  const bool keeps_omitted = site.facts().version >= record::kept_settings_version;
  const char* index = "";
  if (stage_.chance(60))
    index = R"({"name":"state","pointer":"/state"})";
  else if (stage_.chance(70) && keeps_omitted)
    index = R"({"name":"state","pointer":null})";
  const auto count_indexes = [&site] {
    const auto stored =
        record::find_value(site.state(), record::system_collection::collections, parts);
    return json::items_at(stored.value(), "indexes").size();
  };
  const std::size_t before = count_indexes();
  const std::string declaration = fmt::format(
      R"({{"description":"{}","conflict":"{}","indexes":[{}],
           "schema":{{"type":"object","required":["{}"]}}}})",
      unique(), rule, index, required);
  if (!run_at_home(site, record::default_home, record::declare_rows(parts, declaration))) return;
  stage_.count("declarations");
  require(*index != '\0' || count_indexes() == (keeps_omitted ? before : 0),
          "an omitted index follows the rule of the cluster version", "in {}", site.name());
}

// Only the primary declares the collection. The other region writes to it once the declaration has
// been replicated.
void Clients::use_new_collection(Site& site) {
  const std::string name = "extra-" + std::to_string(stage_.now / std::chrono::seconds{100});
  if (site.state().find_collection(name))
    site.must_run(put_command(name, "k", fmt::format(R"({{"by":"{}"}})", unique())));
  else
    run_at_home(site, record::default_home, record::declare_rows(name, "{}"));
}

void Clients::settle_conflict(Site& site) {
  std::optional<record::Conflict> chosen;
  record::scan_conflicts(site.state(), stage_.chance(70) ? "open" : "",
                         [&](const record::Conflict& conflict) {
                           chosen = conflict;
                           return stage_.chance(50);
                         });
  if (!chosen) return;
  const bool takes = chosen->collection == parts && stage_.chance(60);
  const auto command = takes ? record::take_conflict(site.state(), chosen->id)
                             : record::drop_conflict(site.state(), chosen->id);
  require(command || takes, "a conflict can be dropped", "{} in {}", chosen->id, site.name());
  if (!command) return;
  const record::Outcome outcome = site.run(*command);
  require(!outcome.refused || takes, "a conflict can be dropped", "{}", outcome.detail);
  if (!outcome.refused) stage_.count("settled conflicts");
}

}  // namespace mainstay::sim::regions
