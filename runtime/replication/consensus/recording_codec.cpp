// Encodes and decodes a recording of Raft inputs (input_ring.hpp). The recording is a ring with two
// halves, and a dump has this layout:
//
//   dump:  magic, size of older half, older half, size of newer half, newer half, CRC32C
//   half:  one Checkpoint (the core's status), followed by Inputs (calls to the core)
//
// Numbers are varints with seven bits per byte, and the high bit is set in all but the last byte. A
// length precedes each variable-size value. Of a payload, only the length is written.
//
// Writer and Reader are called with a list of values, and handle each value with the overload of
// one() for its type. After the first failure, `good_` stays false.
//
// The codec is separate from runtime/replication/wire, because the consensus layer must not depend
// on the wire layer. The format need not be stable, because a dump is read with the release that
// wrote it.
#include <concepts>
#include <type_traits>

#include "runtime/base/limits.hpp"
#include "runtime/replication/consensus/input_ring.hpp"

namespace mainstay::consensus {

namespace {

constexpr std::string_view magic = "mainstay-inputs-6\n";

// Matches `U` with or without const, so that one visit() serves both writing and reading.
template <class T, class U>
concept Any = std::same_as<std::remove_const_t<T>, U>;

template <class T>
concept Number = std::integral<T> || std::is_enum_v<T>;

// Each visit() overload lists the fields of one type, for both Writer and Reader.
void visit(auto& archive, Any<Member> auto& member) {
  archive(member.id, member.incarnation, member.role, member.auto_promote);
}

void visit(auto& archive, Any<Membership> auto& membership) {
  archive(membership.members);
}

void visit(auto& archive, Any<SnapshotMeta> auto& snapshot) {
  archive(snapshot.index, snapshot.term, snapshot.membership, snapshot.id, snapshot.bytes);
}

void visit(auto& archive, Any<Entry> auto& entry) {
  archive(entry.index, entry.term, entry.kind, entry.payload, entry.membership);
}

void visit(auto& archive, Any<Merit> auto& merit) {
  archive(merit.reach, merit.priority, merit.labelled);
}

void visit(auto& archive, Any<Message> auto& m) {
  archive(m.type, m.from, m.to, m.from_incarnation, m.to_incarnation, m.term, m.index, m.log_term);
  archive(m.commit, m.applied, m.context, m.reject, m.forced, m.hint_index, m.hint_term);
  archive(m.disk_low, m.draining, m.entries, m.snapshot, m.merit);
}

void visit(auto& archive, Any<PersistMark> auto& mark) {
  archive(mark.sequence, mark.term, mark.last_index);
}

void visit(auto& archive, Any<Input> auto& input) {
  archive(input.kind, input.number);
  if (input.kind == Input::Kind::step) archive(input.message);
  if (input.kind == Input::Kind::propose_membership) archive(input.membership);
  if (input.kind == Input::Kind::stored) archive(input.mark);
  if (input.kind == Input::Kind::snapshot_received ||
      input.kind == Input::Kind::snapshot_lacks_writes)
    archive(input.snapshot);
}

void visit(auto& archive, Any<CoreOptions> auto& options) {
  archive(options.id, options.incarnation, options.group, options.heartbeat_ticks);
  archive(options.election_ticks_min, options.election_ticks_max, options.disk_stall_ticks);
  archive(options.promote_lag_entries, options.promote_stable_ticks, options.append_bytes_max);
  archive(options.inflight_appends_max, options.inflight_bytes_max, options.uncommitted_bytes_max);
  archive(options.apply_bytes_max, options.streams_rows, options.has_zone, options.priority);
  archive(options.reach_delay_ticks, options.failback_ticks);
}

void visit(auto& archive, Any<MemberStatus> auto& member) {
  archive(member.id, member.match, member.next, member.applied, member.state);
  archive(member.recently_active, member.disk_low, member.draining, member.merit);
}

void visit(auto& archive, Any<Status> auto& status) {
  archive(status.id, status.role, status.term, status.vote, status.leader, status.first);
  archive(status.last, status.stored, status.commit, status.applied, status.transfer_target);
  archive(status.disk_low, status.draining, status.membership, status.members, status.reach);
}

void visit(auto& archive, Any<Checkpoint::TermRun> auto& run) {
  archive(run.first, run.term);
}

void visit(auto& archive, Any<Checkpoint> auto& start) {
  archive(start.options, start.status, start.start_term, start.timer.elapsed, start.timer.timeout);
  archive(start.terms);
}

class Writer {
 public:
  Writer(char* at, const char* end) : at_{at}, end_{end} {}

  void operator()(const auto&... values) { (one(values), ...); }
  char* end() const { return good_ ? at_ : nullptr; }

 private:
  void byte(std::uint64_t value) {
    // The byte is written only if there is room. The test uses `<`, because `at_` may already lie
    // beyond `end_` at the start. InputRing::add() reserves the end of the buffer for recorded
    // random numbers, and passes the start of that reserve as `end`. Earlier random numbers may
    // already have been written into the reserve.
    good_ = good_ && at_ < end_;
    if (good_) *at_++ = static_cast<char>(value);
  }
  void one(const Number auto& value) {
    auto left = static_cast<std::uint64_t>(value);
    for (; left > 0x7f; left >>= 7) byte(left | 0x80);
    byte(left);
  }
  void one(const Bytes& payload) { one(payload.size()); }
  void one(const std::string& text) {
    one(text.size());
    for (const char letter : text) byte(static_cast<unsigned char>(letter));
  }
  void one(const MembershipPtr& membership) {
    one(membership != nullptr);
    if (membership) one(*membership);
  }
  template <class T>
  void one(const std::vector<T>& values) {
    one(values.size());
    for (const T& value : values) one(value);
  }
  // Writes a struct through its visit(). A type without one is an ID that wraps a number.
  void one(const auto& value) {
    if constexpr (requires { visit(*this, value); })
      visit(*this, value);
    else
      one(value.value);
  }

  char* at_;
  const char* const end_;
  bool good_ = true;
};

class Reader {
 public:
  explicit Reader(std::string_view bytes) : bytes_{bytes} {}

  void operator()(auto&... values) { (one(values), ...); }
  bool good() const { return good_; }
  bool at_end() const { return bytes_.empty(); }
  std::string_view take(std::uint64_t size) {
    good_ = good_ && size <= bytes_.size();
    const std::string_view taken = good_ ? bytes_.substr(0, size) : std::string_view{};
    bytes_ = good_ ? bytes_.substr(size) : std::string_view{};
    return taken;
  }

 private:
  void one(Number auto& value) {
    std::uint64_t all = 0;
    bool more = true;
    for (int shift = 0; more && good_ && shift < 64; shift += 7) {
      const std::string_view byte = take(1);
      const std::uint64_t bits = byte.empty() ? 0 : static_cast<unsigned char>(byte[0]);
      all |= (bits & 0x7f) << shift;
      more = bits > 0x7f;
    }
    value = static_cast<std::remove_reference_t<decltype(value)>>(all);
  }
  std::uint64_t size() {
    std::uint64_t size = 0;
    one(size);
    good_ = good_ && size <= limits::frame_bytes_max;
    return good_ ? size : 0;
  }
  // Only the sizes of payloads are recorded, so a small file can describe gigabytes. All payloads
  // therefore share one buffer of zeros.
  void one(Bytes& payload) {
    static const Bytes zeros{std::string(limits::frame_bytes_max, '\0')};
    payload = zeros.slice(0, size());
  }
  void one(std::string& text) { text = take(size()); }
  void one(MembershipPtr& membership) {
    bool there = false;
    one(there);
    if (!there) return;
    Membership read;
    one(read);
    membership = std::make_shared<const Membership>(std::move(read));
  }
  template <class T>
  void one(std::vector<T>& values) {
    for (std::uint64_t left = size(); left > 0 && good_; --left) one(values.emplace_back());
  }
  void one(auto& value) {
    if constexpr (requires { visit(*this, value); })
      visit(*this, value);
    else
      one(value.value);
  }

  std::string_view bytes_;
  bool good_ = true;
};

// Appends one half of the ring to `recording`. The replay starts from the checkpoint of the first
// half that has inputs. Consecutive ticks are merged into one input with a count.
void read_half(std::string_view bytes, bool& good, Recording& recording) {
  Reader reader{bytes};
  Checkpoint start;
  reader(start);
  if (recording.inputs.empty()) recording.start = std::move(start);
  while (reader.good() && !reader.at_end()) {
    Input input;
    reader(input);
    const bool continues_ticks = input.kind == Input::Kind::tick && !recording.inputs.empty() &&
                                 recording.inputs.back().kind == Input::Kind::tick;
    if (input.kind == Input::Kind::draw)
      recording.draws.push_back(input.number);
    else if (continues_ticks)
      ++recording.inputs.back().number;
    else
      recording.inputs.push_back(std::move(input));
  }
  good = good && reader.good();
}

}  // namespace

char* encode(const Input& input, char* at, const char* end) {
  Writer writer{at, end};
  writer(input);
  return writer.end();
}

char* encode(const Checkpoint& checkpoint, char* at, const char* end) {
  Writer writer{at, end};
  writer(checkpoint);
  return writer.end();
}

void InputRing::dump(Sink sink, void* context) const {
  std::uint32_t sum = 0;
  const auto put = [&](std::string_view piece) {
    sum = crc32c(piece, sum);
    sink(context, piece);
  };
  const auto put_number = [&](std::uint64_t number) {
    std::array<char, 10> bytes;
    Writer writer{bytes.begin(), bytes.end()};
    writer(number);
    put({bytes.data(), static_cast<std::size_t>(writer.end() - bytes.data())});
  };
  put(magic);
  const std::size_t newer = newer_;
  for (const std::size_t which : {1 - newer, newer}) {
    const std::string_view half{halves_[which].bytes.get(), halves_[which].used};
    put_number(half.size());
    put(half);
  }
  put_number(sum);
}

std::string InputRing::dump() const {
  std::string bytes;
  dump([](void* to, std::string_view piece) { *static_cast<std::string*>(to) += piece; }, &bytes);
  return bytes;
}

Result<Recording> decode_recording(std::string_view bytes) {
  if (!bytes.starts_with(magic))
    return fail(
        Errc::wrong_version,
        "the file is not a recording of Raft events, or this release does not support its format");
  Reader reader{bytes.substr(magic.size())};
  std::uint64_t size = 0;
  reader(size);
  const std::string_view older = reader.take(size);
  reader(size);
  const std::string_view newer = reader.take(size);
  const std::uint32_t sum = newer.empty() ? 0 : crc32c({bytes.data(), newer.end()});
  std::uint32_t wanted = 0;
  reader(wanted);
  if (!reader.good() || newer.empty() || sum != wanted)
    return fail(Errc::corrupt, "the file of recorded Raft events is truncated or corrupted");
  Recording recording;
  bool good = true;
  if (!older.empty()) read_half(older, good, recording);
  read_half(newer, good, recording);
  if (!good)
    return fail(Errc::corrupt, "the file of recorded Raft events has an unexpected structure");
  return recording;
}

}  // namespace mainstay::consensus
