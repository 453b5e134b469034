#include "runtime/replication/consensus/input_ring.hpp"

#include <algorithm>

namespace mainstay::consensus {

namespace {

// The space that is reserved at the end of each half of the ring buffer. The random numbers that
// the core draws while it handles an input are recorded after that input, and must fit into the
// same half.
constexpr std::size_t room_for_draws = 1024;

// Describes the log as runs of consecutive entries that have the same term. Terms never decrease
// along a log, so a binary search finds the end of each run.
std::vector<Checkpoint::TermRun> term_runs(const LogReader& log, const Status& status) {
  std::vector<Checkpoint::TermRun> runs;
  const Index durable = std::min(log.last_index(), status.last);
  Index first = log.first_index();
  while (first <= durable) {
    const Term term = log.term(first).value_or(0);
    runs.push_back({first, term});
    Index low = first;
    Index high = durable;
    while (low < high) {
      const Index middle = low + (high - low + 1) / 2;
      if (log.term(middle).value_or(0) == term)
        low = middle;
      else
        high = middle - 1;
    }
    first = low + 1;
  }
  // The entries that are not stored yet are the newest. They usually have the current term, so that
  // term is assumed.
  if (durable < status.last && (runs.empty() || runs.back().term != status.term))
    runs.push_back({durable + 1, status.term});
  return runs;
}

}  // namespace

InputRing::InputRing(std::size_t half_bytes) : half_bytes_{half_bytes} {
  for (Half& half : halves_) half.bytes = std::make_unique_for_overwrite<char[]>(half_bytes);
}

// Appends the input to the newer half of the ring. The half's size, `used`, is updated last, so
// that a concurrent dump sees only complete inputs.
bool InputRing::add(const Input& input) {
  Half& half = halves_[newer_];
  if (half.used == 0) return false;
  char* const begin = half.bytes.get();
  const std::size_t spare = input.kind == Input::Kind::draw ? 0 : room_for_draws;
  const char* const end = encode(input, begin + half.used, begin + half_bytes_ - spare);
  if (end != nullptr) half.used = static_cast<std::size_t>(end - begin);
  return end != nullptr;
}

void InputRing::begin(const CoreOptions& options, const Core& core, const LogReader& log) {
  Checkpoint start{options,
                   core.status(),
                   core.election_timer(),
                   log.term(log.first_index() - 1).value_or(0),
                   {}};
  start.terms = term_runs(log, start.status);
  const std::size_t older = 1 - newer_;
  Half& half = halves_[older];
  half.used = 0;
  char* const begin = half.bytes.get();
  if (const char* const end = encode(start, begin, begin + half_bytes_))
    half.used = static_cast<std::size_t>(end - begin);
  newer_ = older;
}

}  // namespace mainstay::consensus
