#include "runtime/replication/store/stopped_log.hpp"

#include "runtime/replication/store/damage.hpp"
#include "runtime/replication/store/data_directory.hpp"
#include "runtime/replication/store/log_store_open.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::store {

namespace {

Result<std::optional<LoggedEntry>> describe_logged(const LogStore& log, consensus::Index entry) {
  const std::optional<consensus::Term> term = log.term(entry);
  if (!term) return std::optional<LoggedEntry>{};
  // Search backwards for the most recent batch of writes.
  for (consensus::Index index = entry; index >= log.first_index(); --index) {
    const std::vector<consensus::Entry> found = log.entries(index, index + 1, 1);
    if (found.empty() || found.front().kind != consensus::EntryKind::batch) continue;
    TRY_ASSIGN(const record::LogBatch batch, wire::decode_log_batch(found.front().payload));
    return std::optional{LoggedEntry{*term, found.front().term, batch.wall_millis}};
  }
  return std::optional{LoggedEntry{*term}};
}

}  // namespace

Result<std::optional<LoggedEntry>> find_in_stopped_log(const std::filesystem::path& directory,
                                                       const Identity& identity,
                                                       consensus::Index entry) {
  StoreOptions options;
  options.directory = directory;
  options.background = false;
  // The store's fatal errors are thrown, and or_damage() turns them into an error result.
  options.fatal = throw_damage();
  ClusterId formed;
  return or_damage([&]() -> Result<std::optional<LoggedEntry>> {
    TRY_ASSIGN(const auto log, open_log_store(log_options_of(options, identity), &formed));
    return describe_logged(*log, entry);
  });
}

}  // namespace mainstay::store
