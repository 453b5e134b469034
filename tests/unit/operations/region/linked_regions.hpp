// A test fixture with two paired regions, their replication links and an arbiter, in simulated
// time. Every call and commit completes within the tick in which it starts.
#pragma once

#include <algorithm>
#include <array>
#include <optional>

#include "runtime/operations/region/actions.hpp"
#include "runtime/operations/region/link.hpp"
#include "runtime/operations/region/receiver.hpp"
#include "runtime/operations/region/source.hpp"
#include "runtime/operations/region/status.hpp"
#include "tests/unit/record/two_regions.hpp"

namespace mainstay::region {

using record::TestRegion;
using record::writing;

class LinkedRegions : public record::TwoRegions {
 protected:
  static constexpr std::uint64_t tick_ms = 250;

  // A link runs only at the floor or above.
  LinkedRegions() {
    for (TestRegion* region : {&north, &south}) {
      region->options.version = std::max(region->options.version, record::version_floor);
      region->newest = std::max(region->newest, record::version_floor);
    }
  }

  // One region's replication service, with flags that simulate failures.
  struct Site {
    explicit Site(TestRegion& own) : records{own} { restart(false); }

    void restart(bool has_arbiter) {
      link.emplace(LinkOptions{1, has_arbiter});
      fetch.reset();
    }
    Status status() const { return status_of(records.state, records.now); }
    std::optional<Cause> link_cause() const { return cause_in(status().link_fault); }
    std::optional<Cause> arbiter_cause() const { return cause_in(status().arbiter_fault); }
    bool acts() const { return record::is_acting_primary(records.state, records.now); }
    static std::optional<Cause> cause_in(const std::optional<Fault>& fault) {
      return fault ? std::optional{fault->cause} : std::nullopt;
    }

    TestRegion& records;
    std::optional<Link> link;
    bool is_down = false;
    bool can_commit = true;
    bool reaches_peer = true;
    bool reaches_arbiter = true;
    std::optional<Fetch> fetch;  // The request that is waiting at the peer.
    MonotonicTime fetch_ends{};
  };

  // Advances the simulation, and checks that the running regions are never both the acting primary.
  void run(std::uint64_t seconds) {
    for (std::uint64_t passed = 0; passed < seconds * second; passed += tick_ms) {
      wait(tick_ms);
      now += Millis{tick_ms};
      step(at_north, at_south);
      step(at_south, at_north);
      if (checks_one_primary) {
        ASSERT_FALSE(!at_north.is_down && !at_south.is_down && at_north.acts() && at_south.acts());
      }
    }
  }
  void use_arbiter() {
    at_north.restart(true);
    at_south.restart(true);
    run(10);
  }
  void set_link(bool is_up) { at_north.reaches_peer = at_south.reaches_peer = is_up; }
  static void carry_out(TestRegion& records, const Plan& plan) {
    ASSERT_FALSE(plan.refusal) << plan.refusal->error.message;
    records.must(plan.change);
  }

  Site at_north{north};
  Site at_south{south};
  ArbiterAnswer arbiter;
  MonotonicTime now = MonotonicTime{} + Millis{1'000'000};
  bool checks_one_primary = true;

 private:
  void step(Site& site, const Site& other) {
    if (site.is_down) return;
    const auto commit = [&site](const record::Command& command) -> Result<record::Outcome> {
      if (!site.can_commit) return fail(Errc::outcome_unknown, "there is no quorum");
      return site.records.run(command);
    };
    for (bool is_busy = true; is_busy;) {
      const Work work = site.link->step(site.records.state, site.records.facts(), now);
      if (work.fetch) {
        if (site.fetch) site.link->on_fetch_failed(site.fetch->ticket, {});
        site.fetch = work.fetch;
        site.fetch_ends = now + work.fetch->wait;
      }
      if (work.wants_duties && site.reaches_peer && !other.is_down)
        site.link->on_duties(duties_of(other.records.state));
      if (work.merge) site.link->on_merged(commit(*work.merge));
      if (work.upkeep) site.link->on_upkeep(commit(*work.upkeep));
      if (work.arbiter) site.link->on_arbiter(ask_arbiter(site, *work.arbiter));
      is_busy = answer_fetch(site, other) || work.merge || work.upkeep || work.arbiter;
    }
  }

  // Completes the site's pending fetch if the peer has a page or is unreachable. Returns whether it
  // did.
  bool answer_fetch(Site& site, const Site& other) const {
    if (!site.fetch) return false;
    Result<std::optional<record::Page>> page = fail(Errc::unavailable, "connection refused");
    if (site.reaches_peer && !other.is_down)
      page = PageSource{site.fetch->request, site.fetch->after_millis}.poll(
          other.records.state, other.records.facts(), now >= site.fetch_ends);
    if (page && !*page) return false;
    const std::uint64_t ticket = std::exchange(site.fetch, std::nullopt)->ticket;
    if (page)
      site.link->on_page(ticket, Bytes{record::encode_page(**page)});
    else
      site.link->on_fetch_failed(ticket, fault_of_peer(page.error()));
    return true;
  }

  // Simulates the arbiter as a compare-and-swap register. A call with an empty value is a read.
  Result<ArbiterAnswer> ask_arbiter(const Site& site, const ArbiterCall& call) {
    if (!site.reaches_arbiter) return fail(Errc::unavailable, "no route");
    if (call.value.empty()) return arbiter;
    if (call.version != arbiter.version) return fail(Errc::precondition_failed, "changed");
    arbiter = {arbiter.version + 1, call.value};
    return ArbiterAnswer{};
  }
};

inline std::vector<std::string> codes_of(const std::vector<cluster::CodedText>& texts) {
  std::vector<std::string> codes;
  codes.reserve(texts.size());
  for (const cluster::CodedText& text : texts) codes.push_back(text.code);
  return codes;
}

inline std::vector<std::string> problems_of(const Status& status) {
  std::vector<std::string> codes;
  codes.reserve(status.problems.size());
  for (const Problem& problem : status.problems) codes.push_back(problem.what.code);
  return codes;
}

inline bool has_record(const TestRegion& records, const char* collection, const char* key) {
  const auto found = records.state.find_record(collection, key);
  return found && !found->tombstone;
}

}  // namespace mainstay::region
