#include "runtime/lab/torture/plan.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/assert.hpp"
#include "runtime/base/random.hpp"

namespace mainstay::torture {

namespace {

// The properties of one kind of fault. `ends` says which nodes' processes it stops, and `majority`
// is true if a quorum keeps running.
struct Row {
  std::string_view name;
  Need need;
  Ends ends = Ends::nobody;
  bool majority = true;
};

// The properties of each fault, in the order of FaultKind.
constexpr std::array<Row, fault_kinds> rows{{
    {"kill", Need::nothing, Ends::one},
    {"kill all", Need::nothing, Ends::everybody, false},
    {"freeze", Need::nothing},
    {"drain", Need::nothing, Ends::one},
    {"rolling drain", Need::nothing, Ends::everybody},
    {"partition", Need::network},
    {"isolate", Need::network},
    {"one-way", Need::network},
    {"flapping", Need::network},
    {"bridge", Need::network},
    {"loss", Need::network},
    {"delay", Need::network},
    {"reset", Need::network},
    {"sync error", Need::hook, Ends::one},
    {"sync stall", Need::hook},
    {"disk full", Need::mount},
    {"clock step", Need::hook},
    {"membership", Need::nothing},
    {"crash images", Need::hook, Ends::one},
    {"finalize", Need::version},
    {"downgrade", Need::version, Ends::everybody},
    {"other release", Need::nothing, Ends::one},
    {"clock jump", Need::hook},
    {"long stop", Need::hook, Ends::nobody, false},
    {"long idle", Need::hook, Ends::nobody, false},
    {"rollback", Need::nothing},
    {"overload", Need::nothing},
    {"replace", Need::nothing},
    {"zone kill", Need::nothing},
    {"zone partition", Need::network},
    {"zone one-way", Need::network},
    {"zone link", Need::network},
    {"region kill", Need::nothing},
    {"link cut", Need::network},
    {"link one-way", Need::network},
    {"link firewall", Need::network},
    {"hand-over", Need::nothing},
    {"take-over", Need::nothing},
}};

const Row& row_of(FaultKind kind) {
  return rows.at(static_cast<std::size_t>(kind));
}

constexpr Millis warm_up{2000};    // The load starts without faults, as a baseline.
constexpr Millis cool_down{3000};  // The load also ends without faults.
constexpr std::uint64_t day_ms = 86'400'000;

// Deals the kinds of fault like a deck of cards, which is shuffled again when it is used up. Even a
// short run therefore has as many different kinds as possible.
class Deck {
 public:
  Deck(Random& random, std::vector<FaultKind> kinds) : random_{random}, kinds_{std::move(kinds)} {}

  FaultKind draw() {
    if (cards_.empty()) {
      cards_ = kinds_;
      for (std::size_t i = cards_.size() - 1; i > 0; --i)
        std::swap(cards_[i], cards_[random_.between(0, i)]);
    }
    const FaultKind kind = cards_.back();
    cards_.pop_back();
    return kind;
  }

 private:
  Random& random_;
  const std::vector<FaultKind> kinds_;
  std::vector<FaultKind> cards_;
};

// Returns a random Fault::amount. It is a loss rate per mille for `loss`, and otherwise
// milliseconds.
std::int64_t draw_amount(FaultKind kind, Random& random) {
  switch (kind) {
    case FaultKind::loss:
      return static_cast<std::int64_t>(random.between(20, 300));
    case FaultKind::delay:
      return static_cast<std::int64_t>(random.between(5, 80));
    case FaultKind::sync_stall:
      return static_cast<std::int64_t>(random.between(50, 2000));
    case FaultKind::clock_step: {
      const auto size = static_cast<std::int64_t>(random.between(500, 600'000));
      return random.between(0, 1) == 0 ? size : -size;
    }
    case FaultKind::clock_jump: {
      const std::uint64_t unit = random.between(0, 1) == 0 ? day_ms : 365 * day_ms;
      const auto size = static_cast<std::int64_t>(random.between(unit, 3 * unit));
      return random.between(0, 1) == 0 ? size : -size;
    }
    // Longer than the two days for which idempotency keys and changes are retained.
    case FaultKind::long_stop:
    case FaultKind::long_idle:
      return static_cast<std::int64_t>(random.between(3 * day_ms, 5 * day_ms));
    default:
      return 0;
  }
}

Millis draw_length(FaultKind kind, Random& random) {
  switch (kind) {
    case FaultKind::reset:
    case FaultKind::sync_error:
    case FaultKind::drain:
    case FaultKind::rolling_drain:
    case FaultKind::kill_all:
    case FaultKind::long_stop:
    case FaultKind::finalize:
    case FaultKind::downgrade:
    case FaultKind::hand_over:
      return Millis{500};
    case FaultKind::zone_kill:
    case FaultKind::zone_partition:
    case FaultKind::zone_one_way:
    case FaultKind::zone_link:
      return Millis{random.between(4000, 8000)};
    // The duration of these faults is sometimes shorter than a region's lease, and sometimes
    // longer.
    case FaultKind::region_kill:
    case FaultKind::link_cut:
    case FaultKind::link_one_way:
    case FaultKind::link_firewall:
      return Millis{random.between(3000, 20'000)};
    // This includes the time for which the other region must be silent before a take-over is
    // allowed.
    case FaultKind::take_over:
      return Millis{random.between(40'000, 55'000)};
    case FaultKind::overload:
      return Millis{random.between(3000, 4000)};
    case FaultKind::crash_images:
      return Millis{random.between(2000, 4000)};
    case FaultKind::clock_step:
    case FaultKind::clock_jump:
    case FaultKind::long_idle:
      return Millis{random.between(2000, 5000)};
    default:
      return Millis{random.between(800, 4000)};
  }
}

// Returns a random Fault::others, the bit mask of the nodes that restart with the other release.
std::uint32_t draw_others(const Fault& fault, std::uint32_t nodes, Random& random) {
  const auto drawn = static_cast<std::uint32_t>(random.between(0, (1U << nodes) - 1));
  switch (ends_of(fault.kind)) {
    case Ends::nobody:
      return 0;
    case Ends::one:
      // `fault.node` is 0 if the fault targets the leader. That node is not known yet, so the bits
      // of all nodes are kept.
      return fault.node == 0 ? drawn : drawn & (1U << (fault.node - 1));
    case Ends::everybody:
      return drawn;
  }
  return 0;
}

bool has_direction(FaultKind kind) {
  return kind == FaultKind::one_way || kind == FaultKind::zone_one_way ||
         kind == FaultKind::link_one_way;
}

std::vector<FaultKind> kinds_planned(const PlanOptions& options) {
  if (!options.only.empty()) return options.only;
  return options.versions ? kinds_drawn(true) : kinds_of(options.layout);
}

// Describes the fault's target for to_string(). Returns "" for a fault without a single target.
std::string target_text(const Fault& fault) {
  const FaultKind kind = fault.kind;
  if (need_of(kind) == Need::version || kind == FaultKind::long_stop ||
      kind == FaultKind::long_idle || kind == FaultKind::link_cut || kind == FaultKind::hand_over ||
      kind == FaultKind::take_over || kind == FaultKind::overload)
    return {};
  if (fault.node == 0) return is_site_fault(kind) ? " (leader's site)" : " (current leader)";
  return fmt::format(fmt::runtime(is_site_fault(kind) ? " (site of node {})" : " node {}"),
                     fault.node);
}

}  // namespace

std::string_view to_string(FaultKind kind) {
  return row_of(kind).name;
}

std::vector<FaultKind> kinds_drawn(bool versions) {
  std::vector<FaultKind> kinds;
  for (std::size_t i = 0; i < fault_kinds; ++i) {
    const auto kind = static_cast<FaultKind>(i);
    // An upgrade exercise (`versions`) omits the faults that need all nodes on one release. An
    // ordinary run omits the faults that change the cluster version.
    const bool is_left_out = versions ? needs_one_release(kind) : need_of(kind) == Need::version;
    if (!is_left_out && !is_site_fault(kind) && kind != FaultKind::other_release &&
        kind != FaultKind::replace)
      kinds.push_back(kind);
  }
  return kinds;
}

std::vector<FaultKind> kinds_of(Layout layout) {
  if (layout == Layout::one_site) return kinds_drawn(false);
  std::vector<FaultKind> kinds{FaultKind::kill, FaultKind::freeze, FaultKind::drain,
                               FaultKind::loss, FaultKind::reset};
  if (layout == Layout::zones)
    kinds.insert(kinds.end(), {FaultKind::one_way, FaultKind::zone_kill, FaultKind::zone_partition,
                               FaultKind::zone_one_way, FaultKind::zone_link});
  else
    kinds.insert(kinds.end(),
                 {FaultKind::region_kill, FaultKind::link_cut, FaultKind::link_one_way,
                  FaultKind::link_firewall, FaultKind::hand_over, FaultKind::take_over});
  return kinds;
}

bool is_site_fault(FaultKind kind) {
  // The faults of zones and regions come last in FaultKind.
  return kind >= FaultKind::zone_kill;
}

bool needs_one_release(FaultKind kind) {
  return is_time_fault(kind) || kind == FaultKind::rollback || kind == FaultKind::overload;
}

bool is_time_fault(FaultKind kind) {
  return kind == FaultKind::clock_jump || kind == FaultKind::long_stop ||
         kind == FaultKind::long_idle;
}

Need need_of(FaultKind kind) {
  return row_of(kind).need;
}

bool leaves_majority(FaultKind kind) {
  return row_of(kind).majority;
}

bool is_step(FaultKind kind) {
  return need_of(kind) == Need::version || kind == FaultKind::other_release;
}

Ends ends_of(FaultKind kind) {
  return row_of(kind).ends;
}

std::string to_string(const Fault& fault) {
  std::string text = fmt::format("{:.1f} s: {}", static_cast<double>(fault.at.count()) / 1000,
                                 to_string(fault.kind));
  if (fault.kind == FaultKind::replace) return text + " a follower's disk";
  const bool of_cluster = need_of(fault.kind) == Need::version;
  text += target_text(fault);
  if (is_time_fault(fault.kind))
    text += fmt::format(", {:.1f} days", static_cast<double>(fault.amount) / day_ms);
  else if (fault.amount != 0)
    text +=
        fmt::format(", {} {}", fault.amount, fault.kind == FaultKind::loss ? "per mille" : "ms");
  if (has_direction(fault.kind))
    text += fault.deaf ? ", incoming packets dropped" : ", outgoing packets dropped";
  if (!of_cluster)
    text += fmt::format(" for {:.1f} s", static_cast<double>(fault.lasts.count()) / 1000);
  if (fault.kind == FaultKind::other_release || fault.others == 0) return text;
  text += ", then switch to the other release on node";
  for (std::uint32_t node = 1; (fault.others >> (node - 1)) != 0; ++node)
    if (((fault.others >> (node - 1)) & 1U) != 0) text += fmt::format(" {}", node);
  return text;
}

std::vector<Fault> make_plan(const PlanOptions& options) {
  ASSERT(options.nodes >= 3);
  // The choice of releases has its own generator, so that it does not change the faults.
  SeededRandom random{options.seed}, programs{~options.seed};
  Deck deck{random, kinds_planned(options)};
  bool finalized = false;
  std::uint64_t mix = options.seed;
  std::vector<Fault> plan;
  Millis at = warm_up;
  for (;;) {
    Fault fault;
    fault.kind = deck.draw();
    // The version faults alternate, starting with `finalize`, whichever of the two was drawn.
    if (need_of(fault.kind) == Need::version)
      fault.kind =
          std::exchange(finalized, !finalized) ? FaultKind::downgrade : FaultKind::finalize;
    // The leader matters most, so half of all faults target it.
    fault.node = random.between(0, 1) == 0
                     ? 0
                     : static_cast<std::uint32_t>(random.between(1, options.nodes));
    fault.amount = draw_amount(fault.kind, random);
    fault.lasts = draw_length(fault.kind, random);
    if (has_direction(fault.kind)) fault.deaf = random.between(0, 1) == 1;
    if (options.two_programs) fault.others = draw_others(fault, options.nodes, programs);
    // `fault.others` is the bit mask of the nodes that restart with the other release. `kill_all`
    // is too rare to reach every combination of releases by chance. The counter `mix` therefore
    // steps through all bit masks in turn.
    if (options.two_programs && fault.kind == FaultKind::kill_all)
      fault.others = static_cast<std::uint32_t>(mix++ % (1U << options.nodes));
    fault.at = at;
    // Leaves time for the cluster to recover.
    at += fault.lasts + Millis{random.between(1500, 3500)};
    if (at + cool_down > options.length) return plan;
    plan.push_back(fault);
  }
}

}  // namespace mainstay::torture
