// Implements `mainstay drill record`, which overwrites a test record on purpose and then restores
// it as `mainstay restore record` does.
#include "runtime/base/ids.hpp"
#include "runtime/tool/drill/drill.hpp"

namespace mainstay::tool {

namespace {

constexpr const char* good = R"({"state":"good"})";
constexpr const char* corrupted_value = R"({"state":"spoilt"})";

Result<void> put_probe(Run& run, const std::string& key, const char* value,
                       const std::string& operation) {
  TRY(send_write(
      run, {http::Method::put, record_target(probes, key), value, "application/json", operation}));
  return {};
}

Result<void> practise_record(Run& run, const std::string& key) {
  TRY(declare_probes(run));
  TRY(put_probe(run, key, good, ""));
  // `mistake` is the idempotency key of the bad write. bring_back() restores the value from before
  // that write.
  const std::string mistake = new_operation_id(run);
  TRY(put_probe(run, key, corrupted_value, mistake));
  TRY(bring_back(run, probes, key, mistake));
  TRY_ASSIGN(const http::Reply now,
             run.ask(http::Call{http::Method::get, record_target(probes, key)}));
  if (now.body != good)
    return fail(Errc::corrupt, "the restored test record has the wrong value: " + now.body);
  TRY(send_write(run, {http::Method::remove, record_target(probes, key)}));
  return {};
}

Result<int> drill_record(Run& run) {
  const std::string key = hex_of({run.world.random.next(), run.world.random.next()});
  const std::string name = std::string{probes} + "/" + key;
  if (run.plan)
    return print_plan(run, "create, overwrite, restore and delete the test record " + name);
  const WallTime at = run.world.clock.wall();
  const MonotonicTime began = run.world.clock.monotonic();
  const auto done = practise_record(run, key);
  Drilled drilled;
  drilled.figures.set("record", text(name));
  drilled.figures.set("seconds", seconds_value(run.world.clock.monotonic() - began));
  if (!done) drilled.problem = done.error().message;
  return end_drill(run, {}, "record", at, drilled,
                   "the record " + name + " was spoilt, and came back as it was");
}

}  // namespace

void add_record_drill(CLI::App& drill, Run& run) {
  CLI::App* command =
      drill.add_subcommand("record",
                           "Test the recovery of a single record. The command writes a test record "
                           "to a collection reserved for drills, overwrites it, and restores it as "
                           "`restore record` does. The exit code is 1 if the drill fails.");
  add_plan(run, command);
  on(run, command, [&run] { return drill_record(run); });
}

}  // namespace mainstay::tool
