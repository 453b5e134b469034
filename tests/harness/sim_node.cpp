#include "tests/harness/sim_node.hpp"

#include <algorithm>

#include "tests/harness/describe.hpp"

namespace mainstay::harness {

using consensus::Entry;
using consensus::Membership;
using consensus::Persist;

namespace {

constexpr std::uint64_t wall_epoch_ms = 1'700'000'000'000;

}  // namespace

SimNode::SimNode(SimWorld world, NodeId id, const std::filesystem::path& directory,
                 NodeSettings settings)
    : world_{world}, id_{id}, disk_{directory}, settings_{settings} {}

SimNode::~SimNode() {
  disk_.detach();
}

// --- starting and stopping ---

void SimNode::guarded(const std::function<void()>& what) {
  try {
    what();
  } catch (const NodeStopped& stopped) {
    world_.trace.mark("stopped", id_.value);
    world_.trace.print(id_.value, "stops itself: {}", to_string(stopped.error));
    // If the node's release is too old for the cluster version, it restarts with the newer one.
    const bool is_outdated = stopped.error.code == Errc::wrong_version && runs_older_release();
    if (is_outdated) set_release(Release::newer);
    if (!is_outdated && !trouble_expected_ && !disk_.cut_happened() && !disk_.failure_happened())
      throw Violation{"a node stops only for a reason", to_string(stopped.error)};
    met_damage_ = met_damage_ || stopped.error.code == Errc::corrupt;
    // After a failed sync, the page cache may survive. crash() decides that at random.
    crash(disk_.cut_happened() ? !kill_in_write_ : !disk_.failure_happened());
    if (is_outdated && on_outdated_) on_outdated_(*this);
    return;
  }
  if (state_ != State::down && disk_.cut_happened()) crash(!kill_in_write_);
}

void SimNode::demand(const Result<void>& done, const char* doing) {
  if (!done)
    throw NodeStopped{Error{done.error().code, std::string{doing} + ": " + done.error().message}};
}

void SimNode::enter(std::uint64_t life, std::function<void()> what) {
  if (life != life_ || state_ == State::down) return;
  if (state_ == State::paused)
    backlog_.push_back(std::move(what));
  else
    guarded(what);
}

void SimNode::after(SimTime delay, std::function<void()> what) {
  world_.scheduler.after(delay,
                         [this, life = life_, what = std::move(what)] { enter(life, what); });
}

MonotonicTime SimNode::now() const {
  return MonotonicTime{Micros{world_.scheduler.now()}};
}

std::uint64_t SimNode::wall_millis() const {
  return wall_epoch_ms + world_.scheduler.now() * settings_.clock_rate / sim_ms +
         static_cast<std::uint64_t>(settings_.wall_skew_ms);
}

void SimNode::form(const Membership& initial) {
  demand(store_->form(world_.cluster, initial), "form");
}

store::StoreOptions SimNode::store_options() const {
  store::StoreOptions options;
  options.directory = disk_.directory();
  options.node = id_;
  options.log_map_bytes = 64 << 20;
  options.record_map_bytes = 256 << 20;
  options.apply = settings_.apply;
  options.free_bytes_min = options.free_bytes_resume = 0;
  options.locked = options.background = false;
  options.journal_bytes = 32 << 10;  // A small journal causes frequent checkpoints.
  options.memory_table_bytes = 4096U << id_.value % 3;  // Tables are often partly flushed.
  options.fatal = [](const Error& error) { throw NodeStopped{error}; };
  return options;
}

Incarnation SimNode::prepare() {
  auto opened = store::NodeStore::open(store_options(), world_.random);
  if (!opened) throw NodeStopped{opened.error()};
  store_ = std::move(*opened);
  incarnation_ = store_->identity().incarnation;
  return incarnation_;
}

bool SimNode::prepare_empty() {
  try {
    prepare();
    form(Membership{});
    if (!disk_.cut_happened()) return true;
  } catch (const NodeStopped& stopped) {
    world_.trace.print(id_.value, "cannot make its store: {}", to_string(stopped.error));
  }
  disk_.detach();
  store_.reset();
  disk_.wipe();
  disk_.clear_cut();
  disk_.clear_failure();
  disk_.attach();
  return false;
}

void SimNode::start() {
  ++life_;
  state_ = State::up;
  guarded([this] {
    if (!store_) prepare();
    check_readable();
    if (to_start_over_) world_.trace.print(id_.value, "starts in quarantine before it is replaced");
    const store::LogStore& log = store_->log();
    world_.invariants.opened(key(), log, log.hard_state());
    consensus::InitialState initial = store_->initial_state();
    applied_ = store_->records().applied();
    if (applied_ < altered_at_) altered_at_ = 0;  // A power cut has undone the altered entry.
    if (applied_ > 0) audit_records(4);
    Membership membership = log.start_membership();
    for (const Entry& entry : log.membership_entries())
      if (entry.index <= applied_) membership = *entry.membership;
    start_log_keeper({membership, log.snapshot(), log.first_index(), 0, 0, log.version_changed()});
    row_server_.emplace(*store_, Millis{2'000});
    replica::DriverOptions options = settings_.driver;
    options.core.id = id_;
    options.core.streams_rows = !settings_.periodic_snapshots;
    options.core.incarnation = incarnation_;
    options.suspect = met_damage_ && membership.voters().size() > 1;
    options.version_max = version_max();
    if (has_floor()) options.version_floor = record::version_floor;
    core_random_ = std::make_unique<SeededRandom>(world_.random.next());
    replica::Effects& effects = *this;
    driver_ = std::make_unique<Replica>(options, initial, log, *core_random_, effects);
    if (has_floor()) driver_->set_version(version());
    boot_ = BootId{world_.random.next() | 1};
    // Start above all numbers of the previous process, because responses to its requests may still
    // be in flight.
    const std::uint64_t first = 1 + world_.scheduler.now() * 1'000;
    requests::PendingOptions pending = settings_.requests;
    pending.node = id_;
    pending.boot = boot_;
    pending.first_sequence = first;
    operations_.emplace(pending);
    requests::ReadBatcherOptions reads;
    reads.first_context = first;
    reads_.emplace(reads);
    reads_->applied(applied_, now());
    role_ = core().role();
    world_.trace.mark("start", id_.value, applied_, log.last_index());
    world_.trace.print(id_.value, "starts: log {}..{} applied {} term {}", log.first_index(),
                       log.last_index(), applied_, log.hard_state().term);
    run();
    after(world_.random.between(0, settings_.tick), [this] { tick(); });
  });
}

void SimNode::set_release(Release release) {
  settings_.apply.forms = release == Release::older ? settings_.older_forms : settings_.newer_forms;
}

// Checks that a node with only cluster version 1 can read its store. That release does not support
// log entries that change the cluster version, and it finds old record versions only under their
// key.
void SimNode::check_readable() const {
  if (version_max() > 1) return;
  if (const auto view = store_->records().read()) {
    const record::StateReader& state = (*view)->state();
    state.scan_all_records([&](std::string_view collection, std::string_view key, const auto&) {
      require(state.oldest_version(collection, key, 0).superseded_by == 0,
              "a release can read all that it starts with",
              "n{} has old versions of {}/{} in order", id_.value, collection, key);
      return true;
    });
  }
  const store::LogStore& log = store_->log();
  if (log.version_changed() < log.first_index()) return;
  for (const Entry& entry : log.entries(log.first_index(), log.last_index() + 1, SIZE_MAX))
    require(entry.kind != consensus::EntryKind::version,
            "a release can read all that it starts with", "n{} has {}", id_.value, describe(entry));
}

consensus::Index SimNode::ask_version(record::ClusterVersion to,
                                      const std::map<NodeId, record::ClusterVersion>& linked) {
  consensus::Index change = 0;
  enter(life_, [&] {
    for (const consensus::Member& member : core().membership().members) {
      const auto peer = linked.find(member.id);
      if (member.id == id_) continue;
      if (peer == linked.end())
        driver_->peer_down(member.id);
      else
        driver_->peer_up(member.id, peer->second);
    }
    wire::AdminRequest request;
    request.kind = wire::AdminRequest::Kind::set_version;
    request.version = to;
    const consensus::Index last = core().status().last;
    driver_->set_version(version());
    driver_->administer(NodeId{}, request);
    if (core().status().last > last) change = last + 1;
    run();
  });
  return change;
}

void SimNode::die_in_write(std::uint64_t operations, bool power) {
  kill_in_write_ = !power;
  disk_.cut_after(operations);
}

void SimNode::crash(bool power) {
  if (state_ == State::down) return;
  world_.trace.mark(power ? "power cut" : "kill", id_.value);
  ++life_;
  state_ = State::down;
  disk_.detach();
  if (driver_) last_recording_ = driver_->inputs().dump();
  operations_.reset();
  reads_.reset();
  driver_.reset();
  end_transfers();
  store_.reset();
  std::size_t lost = 0;
  // After a disk failure, the unsynced data in the page cache is either lost or still visible to
  // the next process.
  const bool forgets = disk_.failure_happened() && world_.random.between(0, 1) == 0;
  if (power || forgets) lost = disk_.power_cut(world_.random);
  world_.trace.print(id_.value, "{}; {} unsynced blocks and changes lost",
                     power ? "power cut" : "killed", lost);
  disk_.clear_cut();
  disk_.clear_failure();
  disk_.attach();
  world_.invariants.crashed(key());
  persists_.clear();
  to_apply_.clear();
  to_install_.reset();
  backlog_.clear();
  window_.reset();
  leader_ = NodeId{};
  slept_ticks_ = 0;
  disk_busy_ = apply_busy_ = asks_soon_ = quarantined_ = alter_next_ = false;
}

void SimNode::stop() {
  guarded([this] { demand(store_->records().sync(), "last sync"); });
  if (state_ == State::down) return;
  last_recording_ = driver_->inputs().dump();
  operations_.reset();
  reads_.reset();
  driver_.reset();
  end_transfers();
  store_.reset();
  crash(false);
}

void SimNode::scrub() {
  enter(life_, [this] {
    driver_->scrubbed(store_->log().verify().has_value());
    run();
  });
}

void SimNode::start_over() {
  world_.invariants.disk_lost(key());
  met_damage_ = trouble_expected_ = to_start_over_ = false;
  altered_at_ = acknowledged_to_ = 0;
}

void SimNode::roll_back(const Image& image) {
  const bool same_member = image.incarnation == incarnation_;
  // The leader does not track the acknowledgements of a replaced incarnation.
  acknowledged_to_ = same_member && driver_ ? core().status().last : 0;
  crash(false);
  world_.trace.mark("roll back", id_.value);
  world_.trace.print(id_.value, "is rolled back to an image of {} incarnation",
                     same_member ? "the same" : "an earlier");
  world_.network.drop_in_flight(id_);
  disk_.restore(image.files);
  incarnation_ = image.incarnation;
  applied_ = 0;
  world_.invariants.rolled_back(key());
}

void SimNode::lose_disk() {
  world_.trace.mark("lose disk", id_.value);
  world_.trace.print(id_.value, "gets a new, empty disk");
  start_over();
  disk_.wipe();
}

void SimNode::pause() {
  if (state_ == State::up) state_ = State::paused;
}

void SimNode::resume() {
  if (state_ != State::paused) return;
  state_ = State::up;
  const std::uint64_t life = life_;
  for (auto& what : std::exchange(backlog_, {})) enter(life, std::move(what));
}

// --- the replica's loop ---

void SimNode::wake() {
  if (slept_ticks_ > 0) driver_->tick(std::exchange(slept_ticks_, 0));
}

void SimNode::tick() {
  if (++slept_ticks_ >= driver_->ticks_to_sleep()) wake();
  operations_->expire(now());
  reads_->expire(now());
  ask();
  run();
  after(settings_.tick, [this] { tick(); });
  row_server_->expire(now());
  if ((window_ && !window_->wake(now())) || (rows_ && !rows_->wake(now())))
    fetched(false);
  else
    fetch();
  // LMDB cannot reuse the pages of the last checkpoint, so the file would keep growing without
  // regular checkpoints.
  if (++ticks_ % (settings_.sync_every / settings_.tick + 1) == 0)
    demand(store_->records().sync_in_background(), "record sync");
  // Also check for snapshot requests here, because no entry may be applied for a long time.
  if (ticks_ % 16 == 0) maintain();
  // Check an altered node again, because the other nodes may only just have reached its index.
  if (ticks_ % 16 == 0 && is_altered(applied_)) audit_records(1);
}

void SimNode::operate(const std::function<void(consensus::RecordedCore&)>& what) {
  enter(life_, [this, what] {
    wake();
    what(driver_->recorded_core());
    run();
  });
}

void SimNode::run() {
  driver_->run(wall_millis());
  world_.invariants.after_input(key(), core());
  check_conflict();
  world_.trace.mark("state", id_.value, core().term(), static_cast<int>(core().role()));
  if (core().role() == role_) return;
  role_ = core().role();
  world_.trace.print(id_.value, "is {} of term {}", to_string(role_), core().term());
  if (on_role_) on_role_(*this, role_);
}

// Checks the log conflict that the core reports. Without a rollback, a deposed leader may cause a
// temporary conflict, but never a confirmed one.
void SimNode::check_conflict() const {
  const std::optional<consensus::Conflict>& conflict = core().conflict();
  if (!conflict || world_.invariants.suspended()) return;
  if (conflict->kind == consensus::Conflict::Kind::rolled_back)
    require(lacks_acknowledged(), "only a rolled-back node lacks what it acknowledged", "n{} at {}",
            id_.value, conflict->index);
  else
    require(!conflict->confirmed, "a leader has what others committed", "n{} against n{} at {}",
            id_.value, conflict->leader.value, conflict->index);
}

void SimNode::quarantined(const std::string& evidence) {
  const consensus::Index index = driver_->view().checked_index;
  if (!is_altered(index) && !trouble_expected_ && !core().conflict() &&
      !world_.invariants.suspended())
    throw Violation{"only a replica that differs takes itself out",
                    "n" + to_string(id_) + ": " + evidence};
  quarantined_ = true;
  world_.trace.mark("quarantine", id_.value, index);
  world_.trace.print(id_.value, "{}: stops serving and voting", evidence);
  if (holds_lost_writes()) return;
  demand(store_->mark_for_start_over(evidence), "mark for starting over");
  if (disk_.cut_happened() || !on_quarantined_) return;
  to_start_over_ = true;
  on_quarantined_(*this);
}

// --- the log writer ---

void SimNode::persist(Persist persist) {
  world_.invariants.on_persist(key(), core(), persist);
  if (world_.trace.wanted()) world_.trace.print(id_.value, "to disk: {}", describe(persist));
  persists_.push_back(std::move(persist));
  write_disk();
}

void SimNode::write_disk() {
  if (persists_.empty() || std::exchange(disk_busy_, true)) return;
  // Requests that arrive during this write wait for the next one.
  const std::size_t count = persists_.size();
  after(world_.random.between(settings_.disk_min, settings_.disk_max), [this, count] {
    std::vector<const Persist*> group;
    group.reserve(count);
    for (std::size_t i = 0; i < count; ++i) group.push_back(&persists_[i]);
    world_.trace.mark("write", id_.value, group.size());
    world_.invariants.writing(key(), group);
    demand(store_->log().write(group), "log write");
    if (disk_.cut_happened()) return;
    world_.invariants.written(key());
    world_.trace.print(id_.value, "on disk: {} writes", group.size());
    after(world_.random.between(settings_.report_min, settings_.report_max),
          [this, count] { report_written(count); });
  });
}

void SimNode::report_written(std::size_t count) {
  const std::uint64_t sequence = persists_[count - 1].mark.sequence;
  persists_.erase(persists_.begin(), persists_.begin() + static_cast<std::ptrdiff_t>(count));
  disk_busy_ = false;
  driver_->stored(sequence);
  write_disk();
  run();
}

// --- messages ---

void SimNode::send(NodeId to, Incarnation, wire::Body body) {
  if (const auto* report = std::get_if<wire::StateHashReport>(&body); report && driver_->damaged())
    world_.invariants.on_damaged_report(key(), report->index, report->hash);
  auto* frame = std::get_if<wire::ConsensusMessages>(&body);
  if (frame == nullptr) return world_.network.send(id_, to, std::move(body));
  for (consensus::Message& message : frame->messages) {
    world_.invariants.on_send(key(), message);
    world_.network.send(id_, to, wire::ConsensusMessages{{std::move(message)}});
  }
}

void SimNode::deliver(NodeId from, const Parcel& parcel) {
  enter(life_, [this, from, parcel] {
    wake();
    if (!parcel) {
      driver_->peer_down(from);
      if (from == leader_) operations_->leader_changed(now());
    } else if (const auto* reply = std::get_if<wire::ProposeReply>(&*parcel)) {
      batch_answered(*reply);
    } else if (const auto* request = std::get_if<wire::SnapshotRequest>(&*parcel)) {
      give_chunk(from, *request);
    } else if (const auto* chunk = std::get_if<wire::SnapshotChunk>(&*parcel)) {
      on_chunk(from, *chunk);
    } else {
      driver_->receive(from, *parcel);
    }
    run();
  });
}

}  // namespace mainstay::harness
