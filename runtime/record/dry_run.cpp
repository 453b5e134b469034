#include "runtime/record/dry_run.hpp"

#include "runtime/record/actions.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/regions/region_apply.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::record {

namespace {

// Wraps a read view as a StateWriter that ignores writes. A Draft requires a writer, although it
// writes only when it is committed.
class ReadOnlyTables final : public StateWriter {
 public:
  explicit ReadOnlyTables(const StateReader& view) : view_{view} {}

  using Name = std::string_view;
  using RowVisitor = std::function<bool(Name, Name, const Record&)>;

  Counters counters() const override { return view_.counters(); }
  std::optional<Record> find_record(Name collection, Name key) const override {
    return view_.find_record(collection, key);
  }
  void scan_records(Name collection, Name prefix, Name after,
                    const RecordVisitor& visit) const override {
    view_.scan_records(collection, prefix, after, visit);
  }
  void scan_history(Name collection, Name key, Revision at_most,
                    const HistoryVisitor& visit) const override {
    view_.scan_history(collection, key, at_most, visit);
  }
  OldVersion oldest_version(Name collection, Name key, Revision before) const override {
    return view_.oldest_version(collection, key, before);
  }
  void scan_commits(Revision after, const CommitVisitor& visit) const override {
    view_.scan_commits(after, visit);
  }
  std::optional<Operation> find_operation(Name operation) const override {
    return view_.find_operation(operation);
  }
  std::optional<Collection> find_collection(Name name) const override {
    return view_.find_collection(name);
  }
  void scan_collections(const CollectionVisitor& visit) const override {
    view_.scan_collections(visit);
  }
  std::optional<Balance> find_balance(Name collection, Name position) const override {
    return view_.find_balance(collection, position);
  }
  void scan_balances(Name collection, Name prefix, Name after,
                     const BalanceVisitor& visit) const override {
    view_.scan_balances(collection, prefix, after, visit);
  }
  void scan_index(std::uint32_t collection, std::uint16_t index, Name from, Name after_key,
                  const IndexVisitor& visit) const override {
    view_.scan_index(collection, index, from, after_key, visit);
  }
  void scan_all_records(const RowVisitor& visit) const override { view_.scan_all_records(visit); }
  void scan_all_history(const RowVisitor& visit) const override { view_.scan_all_history(visit); }
  void scan_all_operations(
      const std::function<bool(Name, const Operation&)>& visit) const override {
    view_.scan_all_operations(visit);
  }
  void scan_all_balances(
      const std::function<bool(Name, Name, const Balance&)>& visit) const override {
    view_.scan_all_balances(visit);
  }

  void set_counters(const Counters&) override {}
  void put_record(Name, Name, const Record&) override {}
  void erase_record(Name, Name) override {}
  void put_history(Name, Name, const Record&, Revision) override {}
  std::optional<Record> take_history(Name, Name, OldVersion) override { return std::nullopt; }
  void append_commit(const Commit&) override {}
  std::optional<Commit> take_commit(std::uint64_t) override { return std::nullopt; }
  void put_operation(Name, const Operation&) override {}
  void erase_operation(Name) override {}
  void put_collection(Name, const Collection&) override {}
  void erase_collection(Name) override {}
  void put_balance(Name, Name, const Balance&) override {}
  void erase_balance(Name, Name) override {}
  void put_index_row(std::uint32_t, std::uint16_t, Name, Name) override {}
  void erase_index_row(std::uint32_t, std::uint16_t, Name, Name) override {}
  std::size_t erase_index_rows(std::uint32_t, std::uint16_t, std::size_t) override { return 0; }
  void put_expiry(const Expiry&) override {}
  std::optional<Expiry> take_expiry(std::uint64_t) override { return std::nullopt; }

 private:
  const StateReader& view_;
};

Outcome rejected_in_dry_run(Errc code, std::string detail) {
  Outcome outcome;
  outcome.refused = code;
  outcome.detail = std::move(detail);
  return outcome;
}

// Checks the command's conditions and stages its actions in the draft, without committing them. The
// draft keeps references into the command, which must therefore outlive it.
Outcome try_on_draft(Draft& draft, Command& command) {
  command.operation = "dry-run";
  if (const auto valid = validate(command); !valid)
    return rejected_in_dry_run(valid.error().code, valid.error().message);
  for (const Action& action : command.actions)
    if (const auto allowed = check_home(draft.context(), action); !allowed)
      return rejected_in_dry_run(allowed.error().code, allowed.error().message);
  for (const RecordCheck& check : command.checks)
    if (auto refused = check_record(draft, check)) return *std::move(refused);
  for (const BalanceCheck& check : command.balances)
    if (auto refused = check_balance(draft, check)) return *std::move(refused);
  for (const RangeCheck& check : command.ranges)
    if (auto refused = check_range(draft, check)) return *std::move(refused);
  Outcome outcome;
  for (std::size_t i = 0; i < command.actions.size(); ++i) {
    const auto result = run_action(draft, command.actions[i], i);
    if (!result) return rejected_in_dry_run(result.error().code, result.error().message);
    outcome.results.push_back(*result);
  }
  if (const auto broken = check_guards(draft))
    return rejected_in_dry_run(Errc::conflict, broken->detail);
  return outcome;
}

// Runs the commands in order on one draft, so that balances and record counts include the earlier
// commands. The draft is never committed.
Outcome try_in_turn(const StateReader& view, std::vector<Command> commands, ClusterVersion version,
                    bool checks_homes) {
  ReadOnlyTables tables{view};
  Declarations declarations;
  declarations.begin(tables, view.counters().applied_index + 1);
  const ApplyOptions options{.window_ms = limits::retention_window_ms, .version = version};
  ApplyContext context{tables, declarations, options};
  if (checks_homes && options.version >= regions_version)
    context.regions = declarations.regions(tables);
  // A view has no clock, so the region's lease is judged as of its last heartbeat.
  if (context.regions != nullptr) context.wall_millis = context.regions->pairing.beat_millis;
  Draft draft{context};
  Outcome all;
  for (Command& command : commands) {
    Outcome outcome = try_on_draft(draft, command);
    if (outcome.refused) return outcome;
    all.results.insert(all.results.end(), outcome.results.begin(), outcome.results.end());
  }
  return all;
}

}  // namespace

Outcome dry_run(const StateReader& view, Command command, ClusterVersion version) {
  return try_in_turn(view, {std::move(command)}, version, true);
}

Outcome dry_run_in_turn(const StateReader& view, const std::vector<std::vector<Action>>& commits,
                        ClusterVersion version) {
  std::vector<Command> commands;
  for (const std::vector<Action>& actions : commits)
    if (!actions.empty()) commands.emplace_back().actions = actions;
  return try_in_turn(view, std::move(commands), version, false);
}

}  // namespace mainstay::record
