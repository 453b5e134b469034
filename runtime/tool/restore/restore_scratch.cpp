#include "runtime/tool/restore/restore_scratch.hpp"

#include "runtime/replication/consensus/formation.hpp"
#include "runtime/tool/held_signals.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

// Restores the backup into `options.directory` as a single-node cluster, and calls `inspect` with
// the restored records.
Result<void> read_and_inspect(const Run& run, const RestoreSource& source, OpenedSource& opened,
                              const store::StoreOptions& options,
                              const std::function<void(const record::StateReader&)>& inspect) {
  TRY_ASSIGN(const backup::Rebuilt rebuilt, opened.rebuild.run([&] {
    return store::RowImport::begin(options, run.world.random);
  }));
  const std::string loss = loss_text(opened, rebuilt.hole);
  TRY(check_loss(source, loss));
  for (const std::string& notice : {loss, end_text(opened)})
    if (!notice.empty()) print_notice(run, notice);
  consensus::Member self;
  self.id = options.node;
  self.incarnation = rebuilt.import->incarnation();
  // finish() passes the records to a callback that may return further writes. This one returns
  // none.
  const auto only_inspect = [&inspect](const record::StateReader& view) {
    inspect(view);
    return std::vector<record::Action>{};
  };
  TRY(rebuilt.import->finish(consensus::form_restored(self, {self}, run.world.random),
                             only_inspect));
  return {};
}

using Work = std::function<Result<void>(OpenedSource&, const store::StoreOptions&)>;

// Opens the backup, and calls `work` with store options for a temporary directory below
// `directory`. A signal makes the restore throw `Ended`, so that the temporary directory is still
// removed.
Result<void> in_scratch(const Run& run, const RestoreSource& source, const std::string& directory,
                        const Work& work) {
  TRY_ASSIGN(OpenedSource opened, open_source(run, source, stop_if_ended));
  TRY(check_loss(source, loss_text(opened, opened.rebuild.plan().hole)));
  const HeldSignals signals;
  TRY_ASSIGN(std::filesystem::path path, make_own_directory(directory));
  const Scratch scratch{std::move(path)};
  print_notice(run, "reading " + work_text(opened) + ". The temporary directory is '" +
                        scratch.path().string() + "'");
  store::StoreOptions options;
  options.directory = scratch.path();
  options.node = NodeId{1};
  try {
    return work(opened, options);
  } catch (const Ended&) {
    return fail(Errc::unavailable, "the command was interrupted by a signal. Nothing was changed");
  }
}

}  // namespace

Result<void> inspect_backup(const Run& run, const RestoreSource& source,
                            const std::string& directory,
                            const std::function<void(const record::StateReader&)>& inspect) {
  return in_scratch(run, source, directory,
                    [&](OpenedSource& opened, const store::StoreOptions& options) {
                      return read_and_inspect(run, source, opened, options, inspect);
                    });
}

Result<void> open_backup(const Run& run, const RestoreSource& source, const std::string& directory,
                         const std::function<Result<void>(store::NodeStore&)>& inspect) {
  return in_scratch(
      run, source, directory,
      [&](OpenedSource& opened, const store::StoreOptions& options) -> Result<void> {
        TRY(read_and_inspect(run, source, opened, options, [](const record::StateReader&) {}));
        TRY_ASSIGN(const auto node, store::NodeStore::open(options, run.world.random));
        return inspect(*node);
      });
}

}  // namespace mainstay::tool
