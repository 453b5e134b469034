// A test tool that makes a stopped node diverge from the others. It changes the state hash in the
// node's record store, as an incorrectly applied entry would. Different numbers give different
// hashes.
//
//   forge_state <data directory> [<number>]
#include <cstdio>
#include <cstdlib>
#include <string>

#include "runtime/replication/store/checkpoint.hpp"
#include "runtime/replication/store/identity.hpp"
#include "runtime/replication/store/record_tables.hpp"

namespace mainstay::store {
namespace {

Result<void> forge(const std::filesystem::path& data_directory, std::uint64_t number) {
  lmdb::EnvOptions options;
  options.directory = data_directory / "records";
  options.map_bytes = 1ULL << 30;
  options.tables_max = RecordTables::count;
  options.create = false;
  TRY_ASSIGN(const auto file, read_identity(data_directory));
  if (!file) return fail(Errc::not_found, "no node's data here");
  TRY_ASSIGN(
      CheckpointedEnv env,
      CheckpointedEnv::open(options, records_checkpoint_of(file->identity.incarnation), false));
  {
    TRY_ASSIGN(lmdb::Txn txn, lmdb::Txn::begin(env.env(), lmdb::Txn::Kind::write));
    TRY_ASSIGN(const RecordTables tables, RecordTables::open(txn, 0));
    TRY_ASSIGN(record::Counters counters, get_counters(txn, tables.meta));
    counters.hash[1] ^= number;
    TRY(put_counters(txn, tables.meta, counters));
    TRY(txn.commit());
  }
  return env.checkpoint(env.note().value_or(""));
}

}  // namespace
}  // namespace mainstay::store

int main(int argc, char** argv) {
  if (argc < 2) return EXIT_FAILURE;
  const auto forged = mainstay::store::forge(argv[1], argc > 2 ? std::stoull(argv[2]) : 1);
  if (!forged) std::fprintf(stderr, "%s\n", mainstay::to_string(forged.error()).c_str());
  return forged ? EXIT_SUCCESS : EXIT_FAILURE;
}
