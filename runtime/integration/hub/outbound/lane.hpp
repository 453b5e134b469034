// The worker that carries effects out at a counterpart, each once, in order within a subject:
//
//   intent ──sent──► (call) ──► acknowledged, with a receipt
//                      │ transient: back to intent, after a pause, for as long as it takes
//                      │ refused, unparsable: parked, the subject waits, others go on
//                      ▼
//                   unknown ──► when nothing can come true any more: look, then acknowledge or
//                               repeat
//
// After a restore or a take-over (doubt.hpp) effects begin as unknown.
//
// Each state is committed before what follows from it, so that whoever takes over knows what may
// have happened; and a call that does not begin soon after that does not begin at all, so that they
// know when nothing can happen any more. Subjects are spread over the lanes of an adapter by their
// hash. Passive; one thread.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/pacing.hpp"
#include "runtime/integration/hub/row_feed.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/tenure.hpp"
#include "runtime/placement/region_role.hpp"

namespace mainstay::integration {

struct LaneCounts {
  std::uint64_t calls = 0;
  std::uint64_t lookups = 0;
  std::uint64_t found = 0;  // by a lookup: it had happened
  std::uint64_t acknowledged = 0;
  std::uint64_t transient = 0;
  std::uint64_t unknown = 0;
  std::uint64_t parked = 0;
};

// Of an effect together with its document once more as a letter's text.
inline constexpr std::size_t effect_bytes_max = limits::record_value_bytes_max - 128 * limits::kib;
// Whether an effect can become a dead letter, whatever its counterpart answers: both are committed
// together. `bytes`: of its row, without an answer.
bool is_parkable(const json::Value& document, std::size_t bytes);

// From writing down that a call begins, commit included; whoever takes over waits so much longer.
inline constexpr Millis call_begins_within{2'000};

class Lane {
 public:
  // Lane `number` of `definition.effects.lanes`. All must outlive it.
  Lane(const AdapterDefinition& definition, Tenure tenure, std::size_t number, Adapter& adapter,
       cluster::Port& port, Random& random);

  // Errors: as of Source::step.
  Result<Step> step();
  Millis pause() const { return pause_; }
  const LaneCounts& counts() const { return counts_; }
  std::size_t waiting() const { return effects_.size(); }
  Millis oldest_age() const;  // of what waits; 0: nothing
  Breaker::State breaker() const { return breaker_.state(port_.monotonic()); }
  const std::string& trouble() const { return trouble_; }

 private:
  // The order within a subject: that of the changes that made the effects.
  struct Place {
    SourceOrder source;
    std::uint64_t position = 0;
    std::string key;  // of the effect's record
    auto operator<=>(const Place&) const = default;
  };
  struct Waiting {
    EffectRow row;
    MonotonicTime due{};
    std::uint32_t failures = 0;            // in a row
    bool look = false;                     // before it is repeated
    bool timed_out = false;                // The last call may still be at work.
    std::optional<EffectRow> result = {};  // What the application is to learn with the next commit.
    std::uint32_t declined = 0;            // Calls that certainly had no effect.
  };
  // A heartbeat on its way: behind the effects of earlier changes.
  struct Heartbeat {
    std::string sent;
    SourceOrder source;
    MonotonicTime due{};
    std::uint32_t failures = 0;
  };

  Result<void> load();
  Result<void> follow();
  void take_in(const record::StateReader& view, const std::string& key, const json::Value& value);
  Millis call_lasts_at_most() const;
  Millis left_of_call(const record::StateReader& view, const std::string& key,
                      const EffectRow& row) const;
  bool may_have_been_sent(const record::StateReader& view, const EffectRow& row) const;
  Result<Step> note_calls(std::vector<record::Action> actions);
  void take_letter(const std::string& key, const LetterRow& letter);
  void take_heartbeat(const record::StateReader& view);
  bool is_ours(const std::string& subject) const;
  std::vector<Place> ready() const;
  void keep_next(std::vector<Place>& places) const;
  bool heartbeat_is_next(const std::vector<Place>& places) const;
  bool take_call(MonotonicTime now);
  Result<Step> pass_heartbeat();
  Result<ActionGroups> release_asked();
  void map_posting_again(const record::StateReader& view, EffectRow& refused, ActionGroups& groups);
  Result<Step> tell_breaker(bool open);
  Result<MonotonicTime> calls_begin_until(MonotonicTime begun);
  Result<void> call_or_look(Waiting& waiting, ActionGroups& after);
  bool holds_back(Waiting& waiting, const Effect& effect, std::vector<record::Action>& after);
  void note_result(Waiting& waiting) const;
  Result<Step> work(const std::vector<Place>& places);
  void look_first(Waiting& waiting, std::vector<record::Action>& after);
  void call(Waiting& waiting, std::vector<record::Action>& after);
  void call_succeeded();
  bool fails_too_often(const Waiting& waiting, std::uint32_t otherwise) const;
  bool strands_moved_job(const Waiting& waiting) const;
  void settle(Waiting& waiting, const EffectResult& result, std::vector<record::Action>& after);
  bool meets_other_document(Waiting& waiting, std::vector<record::Action>& after);
  bool is_overtaken(const Waiting& waiting);
  bool is_repetition(const Waiting& waiting) const;
  void acknowledge(Waiting& waiting, json::Value receipt, std::vector<record::Action>& after);
  void number_on(Waiting& waiting, json::Value receipt, std::vector<record::Action>& after);
  void park(Waiting& waiting, LetterClass kind, const std::string& reason,
            std::vector<record::Action>& after);
  std::string key_of(const Waiting& waiting) const;

  const AdapterDefinition& definition_;
  const Tenure tenure_;
  const std::size_t number_;
  Adapter& adapter_;
  cluster::Port& port_;
  LaneCounts counts_;
  RowFeed feed_;
  Backoff backoff_;
  Breaker breaker_;
  RateLimit rate_;
  std::uint32_t owed_calls_ = 0;  // Lookups that the adapter has added, and the rate has not seen.
  bool loaded_ = false;
  // The first revision since the last restore; 0: there was none. What changes before it ask for
  // may have been sent in the lost time.
  record::Revision restored_ = 0;
  placement::RegionRole role_;  // as it was when the effects were loaded
  // After a take-over, calls of the other region can take effect until then.
  MonotonicTime quiet_at_{};
  bool has_short_wait_ = false;       // That time also covers the calls that the rows show.
  std::map<Place, Waiting> effects_;  // not finished, ours
  std::map<std::string, std::set<Place>> subjects_;       // the same, by subject
  std::map<std::string, Place> places_;                   // the same, by record key
  std::map<std::string, std::set<std::string>> blocked_;  // subjects with letters that hold up
  std::set<std::string> released_;  // letters whose effects are on their way again
  std::set<std::string> asked_;     // letters that people want to have released
  PathRow path_;                    // as committed
  std::optional<Heartbeat> heartbeat_;
  Millis pause_{};
  // How many effects are written down at once: as many as are called in time. Those that are not
  // must be looked at if this worker dies.
  std::size_t batch_ = 1;
  MonotonicTime take_turns_until_{};  // Set when an operation fails again. See keep_next().
  std::string trouble_;
};

}  // namespace mainstay::integration
