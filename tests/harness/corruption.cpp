#include "tests/harness/corruption.hpp"

#include <algorithm>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>

#include <sys/wait.h>
#include <unistd.h>

#include "runtime/replication/store/checkpoint.hpp"
#include "runtime/replication/store/identity.hpp"
#include "runtime/replication/store/record_tables.hpp"
#include "tests/harness/disk_state.hpp"
#include "tests/harness/simulation.hpp"

namespace mainstay::harness {

namespace fs = std::filesystem;
namespace lmdb = store::lmdb;

namespace {

bool is_mapped(DamagedFile file) {
  return file == DamagedFile::log_data || file == DamagedFile::record_data;
}

}  // namespace

std::string_view to_string(DamagedFile file) {
  static constexpr std::array<std::string_view, damaged_file_count> names{
      "log/data.mdb",       "log/checkpoint", "log/journal.*",   "records/data.mdb",
      "records/checkpoint", "identity.json",  "snapshots/*.snap"};
  return names.at(static_cast<std::size_t>(file));
}

std::string_view to_string(Damage damage) {
  static constexpr std::array<std::string_view, damage_count> names{
      "flipped bit", "garbage", "zeroed page", "truncated", "another node's", "missing"};
  return names.at(static_cast<std::size_t>(damage));
}

std::string_view to_string(DamageMoment moment) {
  static constexpr std::array<std::string_view, damage_moment_count> names{"killed", "power cut",
                                                                           "running"};
  return names.at(static_cast<std::size_t>(moment));
}

std::string_view to_string(DamageOutcome outcome) {
  static constexpr std::array<std::string_view, damage_outcome_count> names{
      "no place", "harmless", "started over", "refused",
      "scrubbed", "stopped",  "quarantined",  "died"};
  return names.at(static_cast<std::size_t>(outcome));
}

bool makes_sense(const Corruption& corruption) {
  if (corruption.file == DamagedFile::snapshot) return corruption.moment == DamageMoment::running;
  if (corruption.moment != DamageMoment::running) return true;
  return !is_mapped(corruption.file) || corruption.damage == Damage::flipped_bit;
}

// --- choosing the bytes to damage ---

namespace {

// Returns the path of the file in a data directory, if the file exists.
std::optional<fs::path> path_of(const fs::path& directory, DamagedFile file, Random& random) {
  const auto there = [&](const fs::path& name) -> std::optional<fs::path> {
    return fs::exists(directory / name) ? std::optional{directory / name} : std::nullopt;
  };
  if (file == DamagedFile::journal)
    return there(random.between(0, 1) == 0 ? "log/journal.0" : "log/journal.1");
  if (file != DamagedFile::snapshot) return there(fs::path{to_string(file)});
  std::vector<fs::path> found;
  if (fs::exists(directory / "snapshots"))
    for (const auto& entry : fs::directory_iterator{directory / "snapshots"})
      if (entry.path().extension() == ".snap") found.push_back(entry.path());
  std::sort(found.begin(), found.end());
  if (found.empty()) return std::nullopt;
  return found.back();
}

std::string read_all(const fs::path& path) {
  std::ifstream file{path, std::ios::binary};
  return std::string{std::istreambuf_iterator<char>{file}, {}};
}

void write_at(const fs::path& path, std::size_t at, std::string_view bytes) {
  std::fstream file{path, std::ios::binary | std::ios::in | std::ios::out};
  file.seekp(static_cast<std::streamoff>(at));
  file.write(bytes.data(), static_cast<std::streamsize>(bytes.size()));
}

struct Piece {
  std::uint64_t at = 0;
  std::size_t bytes = 0;
};

// Returns the position in the data file of bytes that an LMDB transaction has returned. Each LMDB
// page begins with its page number, and a value that needs several pages has consecutive ones.
Piece piece_of(std::string_view shown, std::size_t page_bytes) {
  const std::size_t within = reinterpret_cast<std::uintptr_t>(shown.data()) % page_bytes;
  std::uint64_t page = 0;
  std::memcpy(&page, shown.data() - within, sizeof page);
  return {page * page_bytes + within, shown.size()};
}

Result<std::vector<Piece>> pieces_of(const lmdb::Env& env) {
  MDB_stat stat{};
  ASSERT(mdb_env_stat(env.get(), &stat) == 0);
  std::vector<Piece> pieces;
  TRY_ASSIGN(lmdb::Txn txn, lmdb::Txn::begin(env, lmdb::Txn::Kind::read));
  TRY_ASSIGN(const MDB_dbi tables, txn.open_table(nullptr, 0));
  TRY_ASSIGN(lmdb::Cursor names, lmdb::Cursor::open(txn, tables));
  TRY_ASSIGN(auto name, names.first());
  while (name) {
    const std::string table{name->key};
    TRY_ASSIGN(const MDB_dbi rows, txn.open_table(table.c_str(), 0));
    TRY_ASSIGN(lmdb::Cursor cursor, lmdb::Cursor::open(txn, rows));
    TRY_ASSIGN(auto row, cursor.first());
    while (row) {
      pieces.push_back(piece_of(row->value, stat.ms_psize));
      pieces.push_back(piece_of(row->key, stat.ms_psize));
      TRY_ASSIGN(row, cursor.next());
    }
    TRY_ASSIGN(name, names.next());
  }
  return pieces;
}

// Returns the positions of the live rows, because most pages of the file are unreferenced. These
// are the rows that a running node has, or that a stopped node finds at its next start. The
// function reads a copy of the file, because opening the store writes to it.
Result<std::vector<Piece>> live_pieces(const fs::path& directory, const Corruption& corruption) {
  const bool is_log = corruption.file == DamagedFile::log_data;
  const bool in_use = corruption.moment == DamageMoment::running;
  const fs::path data = directory / to_string(corruption.file);
  lmdb::EnvOptions options;
  options.directory = directory.string() + ".copy";
  options.map_bytes = 1ULL << 30;
  options.tables_max = store::RecordTables::count;
  options.create = false;
  fs::create_directory(options.directory);
  fs::copy_file(data, options.directory / data.filename());
  if (!in_use)
    fs::copy_file(data.parent_path() / store::checkpoint_name,
                  options.directory / store::checkpoint_name);
  TRY_ASSIGN(const auto file, store::read_identity(directory));
  const Incarnation owner = file.value().identity.incarnation;
  TRY_ASSIGN(
      const auto opened,
      store::CheckpointedEnv::open(
          options, is_log ? store::log_checkpoint_of(owner) : store::records_checkpoint_of(owner),
          false));
  return pieces_of(opened.env());
}

std::optional<std::size_t> pick_offset(const fs::path& directory, const Corruption& corruption,
                                       const std::string& content, Random& random) {
  if (is_mapped(corruption.file)) {
    const auto pieces = live_pieces(directory, corruption);
    if (!pieces)
      throw Violation{"the data can be read before it is damaged", to_string(pieces.error())};
    const Piece& piece = pieces->at(random.between(0, pieces->size() - 1));
    return piece.at + random.between(0, piece.bytes - 1);
  }
  const std::size_t last = content.find_last_not_of('\0');
  if (last == std::string::npos) return std::nullopt;
  return random.between(0, last);
}

}  // namespace

bool damage_file(const std::string& directory, const std::string& other,
                 const Corruption& corruption, Random& random) {
  const PastTheDisk past;
  const auto path = path_of(directory, corruption.file, random);
  if (!path) return false;
  const std::string content = read_all(*path);
  const auto offset = pick_offset(directory, corruption, content, random);
  if (!offset) return false;
  const std::size_t at = *offset;
  switch (corruption.damage) {
    case Damage::flipped_bit: {
      const char flipped = static_cast<char>(content[at] ^ (1 << random.between(0, 7)));
      write_at(*path, at, {&flipped, 1});
      return true;
    }
    case Damage::garbage: {
      std::string bytes(std::min<std::size_t>(64, content.size() - at), '\0');
      for (char& byte : bytes) byte = static_cast<char>(random.between(0, 255));
      write_at(*path, at, bytes);
      return true;
    }
    case Damage::zeroed_page: {
      const std::size_t page = at / 4096 * 4096;
      write_at(*path, page, std::string(std::min<std::size_t>(4096, content.size() - page), '\0'));
      return true;
    }
    case Damage::truncated:
      fs::resize_file(*path, at);
      return true;
    case Damage::swapped: {
      const fs::path theirs = fs::path{other} / path->lexically_relative(directory);
      if (!fs::exists(theirs)) return false;
      fs::copy_file(theirs, *path, fs::copy_options::overwrite_existing);
      return true;
    }
    case Damage::missing:
      fs::remove(*path);
      return true;
  }
  return false;
}

// --- the run ---

namespace {

constexpr SimTime down_for = 200 * sim_ms;
constexpr SimTime go_on_for = 600 * sim_ms;

// Reads and verifies all data, as the daemon's scrub does.
bool is_whole(store::NodeStore& store) {
  return store.log().verify() && store.records().scrub();
}

// Opens and verifies the store in a child process. The exit code is 0 if the store is intact, 1 if
// the node started over, 2 if the store cannot be opened, and 3 if the scrub finds damage.
[[noreturn]] void try_store(SimNode& node, const std::string& directory) {
  ::alarm(20);
  // Death by a signal is an expected outcome, so a sanitizer must not report it.
  for (const int signal : {SIGSEGV, SIGBUS, SIGABRT}) std::signal(signal, SIG_DFL);
  int code = 0;
  try {
    store::StoreOptions options = node.store_options();
    options.directory = directory;
    options.starts_over = true;
    SeededRandom random{1};
    auto opened = store::NodeStore::open(options, random);
    if (!opened)
      code = 2;
    else if ((*opened)->identity().incarnation != node.key().second)
      code = 1;
    else if (!is_whole(**opened))
      code = 3;
  } catch (const NodeStopped&) {
    code = 3;
  }
  ::_exit(code);
}

}  // namespace

// Determines how the node reacts to the damage, first while it runs and then at its next start. The
// start is tried in a child process, on a copy of the directory. LMDB trusts its pages, so a
// damaged page can crash the process, and that must not end the simulation.
DamageOutcome Simulation::probe(SimNode& node) {
  if (node.up() && !is_whole(node.store())) return DamageOutcome::scrubbed;
  node.crash(false);
  const std::string copy = root_ + "/probe";
  const PastTheDisk past;
  fs::remove_all(copy);
  fs::copy(node.disk().directory(), copy, fs::copy_options::recursive);
  const pid_t child = ::fork();
  if (child == 0) try_store(node, copy);
  int status = 0;
  ::waitpid(child, &status, 0);
  fs::remove_all(copy);
  if (!WIFEXITED(status)) return DamageOutcome::died;
  static constexpr std::array outcomes{DamageOutcome::harmless, DamageOutcome::started_over,
                                       DamageOutcome::refused, DamageOutcome::scrubbed};
  return outcomes.at(static_cast<std::size_t>(WEXITSTATUS(status)));
}

std::vector<SimNode*> Simulation::pick_victims(std::uint32_t count) {
  std::vector<SimNode*> victims;
  if (SimNode* leading = leader(); leading != nullptr && random_->between(0, 1) == 0)
    victims.push_back(leading);
  while (victims.size() < count) {
    SimNode* node = random_up();
    if (std::find(victims.begin(), victims.end(), node) == victims.end()) victims.push_back(node);
  }
  return victims;
}

void Simulation::damage_files(const Corruption& corruption, std::vector<SimNode*>& victims) {
  for (SimNode* victim : victims) {
    if (corruption.moment != DamageMoment::running)
      victim->crash(corruption.moment == DamageMoment::power_cut);
    const auto others = node_ids();
    NodeId other = victim->id();
    while (other == victim->id()) other = others[random_->between(0, others.size() - 1)];
    const bool done = damage_file(victim->disk().directory().string(),
                                  node(other).disk().directory().string(), corruption, *random_);
    victim->expect_trouble(true);
    outcomes_[victim->id()] = done ? DamageOutcome::harmless : DamageOutcome::no_target;
    trace_.print(victim->id().value, "{}: {} {}", to_string(corruption.file),
                 to_string(corruption.damage), done ? "" : "found no place");
  }
}

// Restarts the node with an empty disk. An operator does this when a node fails to start
// (docs/operations.md). A node does it by itself when a quorum finds that it has diverged.
void Simulation::begin_anew(SimNode& node, DamageOutcome why) {
  outcomes_[node.id()] = why;
  if (node.state() != SimNode::State::down) node.crash(false);
  lose_disk(node);
}

void Simulation::watch_victims(const std::vector<SimNode*>& victims) {
  for (SimNode* victim : victims)
    if (victim->state() == SimNode::State::down && !retired_.contains(victim->id()))
      begin_anew(*victim, DamageOutcome::stopped);
  scheduler_.after(100 * sim_ms, [this, victims] { watch_victims(victims); });
}

void Simulation::corrupt() {
  const Corruption& corruption = *options_.corruption;
  const bool in_use = corruption.moment == DamageMoment::running;
  std::vector<SimNode*> victims = pick_victims(corruption.victims);
  damage_files(corruption, victims);
  try {
    run_for(down_for);
  } catch (const NodeStopped&) {
    if (!in_use) throw;
    // A change feed reader has hit the damage. It reads the store directly, so the node's own error
    // handling does not catch the exception.
  }
  if (corruption.file == DamagedFile::snapshot) {
    // A damaged snapshot matters only if another node needs it, so an undamaged node loses its
    // disk.
    SimNode* newcomer = random_up();
    while (std::find(victims.begin(), victims.end(), newcomer) != victims.end())
      newcomer = random_up();
    newcomer->crash(true);
    lose_disk(*newcomer);
    run_for(go_on_for);
  }
  for (SimNode* victim : victims) {
    const bool stopped =
        in_use && victim->state() == SimNode::State::down && !retired_.contains(victim->id());
    const DamageOutcome outcome = stopped ? DamageOutcome::stopped : probe(*victim);
    if (outcome != DamageOutcome::harmless) {
      begin_anew(*victim, outcome);
      continue;
    }
    victim->settings().audit_one_in = 4;
    bring_up(*victim);
  }
  watch_victims(victims);
  run_for(go_on_for);
}

}  // namespace mainstay::harness
