// Implements `mainstay drill pitr`, which tests point-in-time recovery in the same way as the
// nightly `drill` service. The code calls a point in time a "moment".
#include "runtime/operations/backup/restore/rehearsal.hpp"
#include "runtime/sys/disk_priority.hpp"
#include "runtime/tool/backup/backup_context.hpp"
#include "runtime/tool/drill/drill.hpp"
#include "runtime/tool/drill/drill_room.hpp"
#include "runtime/tool/held_signals.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

// Returns true if the user chose a point in time. Otherwise the drill picks a random one.
bool asks_for_moment(const OpenedSource& source) {
  return !moment_text(source.moment).empty();
}

// Restores the data into `scratch`, and verifies it against a state hash that the cluster recorded.
Result<backup::Rehearsed> practise_moment(const Run& run, const DrillOptions& options,
                                          const OpenedSource& source, const Scratch& scratch) {
  backup::Rehearsal::Parts parts;
  parts.storage = source.repository.get();
  TRY_ASSIGN(parts.keys, backup::read_key_file(options.source.selection.identity));
  parts.cluster = source.rebuild.plan().set.cluster;
  parts.scratch = scratch.path() / "data";
  parts.left_free_bytes = left_disk_bytes;
  parts.random = &run.world.random;
  parts.watcher = watcher_of(run, stop_if_ended);
  TRY_ASSIGN(backup::Rehearsal rehearsal, backup::Rehearsal::prepare(std::move(parts)));
  return asks_for_moment(source) ? rehearsal.along(source.rebuild.plan()) : rehearsal.any();
}

std::string text_of_moment(const OpenedSource& source, const json::Value& moment) {
  return cell_of(moment.find("records")) + " records came back from '" + source.repository->text() +
         "', as they were after log entry " + cell_of(moment.find("entry")) + ", at " +
         text_of(moment, "last_write");
}

Result<int> drill_moment(const Run& run, const DrillOptions& options) {
  const WallTime at = run.world.clock.wall();
  const MonotonicTime began = run.world.clock.monotonic();
  const auto source = open_source(run, options.source);
  if (!source) return end_drill(run, options, "moment", at, source.error());
  if (run.plan)
    return print_plan(
        run, "restore " +
                 (asks_for_moment(*source) ? work_text(*source) : "a random point in time") +
                 ", into a temporary directory");
  if (const std::string end = end_text(*source); !end.empty()) print_notice(run, end);
  const HeldSignals signals;
  try {
    TRY_ASSIGN(std::filesystem::path directory, make_own_directory(options.scratch));
    const Scratch scratch{std::move(directory)};
    // Lowers the CPU and I/O priority, so that the drill does not slow down a node on this machine.
    sys::let_others_go_first();
    const auto done = practise_moment(run, options, *source, scratch);
    if (!done) return end_drill(run, options, "moment", at, done.error());
    const json::Value moment = backup::figures_of(*done, run.world.clock.monotonic() - began);
    // Even a successful restore fails the drill if a backup file is corrupted (`damage`), if some
    // writes cannot be restored (`hole`), or if the latest data belongs to a later cluster
    // (`successor`).
    std::string problem = source->damage->empty() ? done->damage : *source->damage;
    if (problem.empty()) problem = loss_text(*source, source->rebuild.plan().hole);
    if (problem.empty()) problem = source->successor;
    return end_drill(run, options, "moment", at, {moment, problem},
                     text_of_moment(*source, moment));
  } catch (const Ended&) {
    return fail(Errc::unavailable, "the drill was interrupted by a signal");
  }
}

}  // namespace

void add_moment_drill(CLI::App& drill, Run& run) {
  const auto options = std::make_shared<DrillOptions>();
  CLI::App* command = drill.add_subcommand(
      "pitr",
      "Test point-in-time recovery from a backup. The command restores the data into a temporary "
      "directory, as of a random point in time unless you choose one. It then verifies the data "
      "against a checksum (state hash) that the cluster recorded. The `drill` service runs the "
      "same test. The exit code is 1 if the drill fails.");
  command->alias("moment");
  add_drill_options(command, *options);
  add_moment(command, options->source);
  add_plan(run, command);
  on_backups(run, command, "--from", options->source.selection,
             [&run, options] { return drill_moment(run, *options); });
}

}  // namespace mainstay::tool
