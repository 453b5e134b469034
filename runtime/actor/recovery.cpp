#include "runtime/actor/recovery.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/pause.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::actor {

// After a restore or a take-over, each adapter verifies its data against its external system. The
// hub tracks this in two rows of `hub-commands`, whose field `open` is set until the work has
// ended:
//
//   ADAPTER/restore/sweep   the full resync, which reads all past messages again
//   ADAPTER/restore/doubt   the verification as a whole
Recovery read_recovery(const record::StateReader& view) {
  constexpr const char* commands = "hub-commands";
  Recovery recovery{record::last_restore(view.counters().revision)};
  // The wait after a take-over is limited. An external system may have been lost with its region,
  // and a take-over must complete without an operator.
  constexpr std::uint64_t take_over_wait_ms_max = 300'000;
  const record::Pairing pairing = record::read_pairing(view);
  // `taken_at`, `paired_at` and `primary_since` are revisions, not times. They mark the last
  // take-over, the pairing of the regions, and the point since which this region is the primary.
  //
  //   is_take_over       The last take-over came after the last restore and the pairing, and this
  //                      region has been the primary ever since.
  //   awaits_take_over   In addition, the time limit for waiting after it has not passed.
  const bool is_take_over = pairing.taken_at > std::max(recovery.first, pairing.paired_at) &&
                            pairing.taken_at == pairing.primary_since;
  const bool awaits_take_over =
      is_take_over &&
      view.counters().stamp.millis < pairing.primary_since_millis + take_over_wait_ms_max;
  if (is_take_over) recovery.first = pairing.taken_at;
  if (recovery.first == 0) return recovery;
  // The recovery is still in progress (`awaited` is set) if a defined adapter is in one of two
  // states:
  //
  //   is_due       Its resync after a recent take-over has not been requested yet.
  //   is_running   Its resync and its verification are both open. This counts if a restore asked
  //                for the resync (`is_of_restore`), or after a recent take-over.
  record::scan_rows(
      view, placement::adapters.placed, "", [&](std::string_view key, const json::Value& placed) {
        const std::string adapter{key};
        const auto stored =
            view.find_record(commands, adapter + "/restore/sweep").value_or(record::Record{});
        const json::Value sweep = json::parse(stored.value.view()).value_or(json::Value{});
        const bool is_of_restore = text_of(sweep, "asked_by") == "restore";
        if (!is_of_restore && !is_take_over) return true;
        recovery.last = std::max(recovery.last, stored.revision);
        // Do not wait for an adapter that is paused, unless the restore itself paused it.
        if (flag_at(placed, "paused") && text_of(placed, "paused_by") != placement::by_restore)
          return true;
        // After a take-over, an adapter with a stored source position requests the resync itself
        // when it starts. The resync is thus awaited even before its row has been written.
        const bool is_due = awaits_take_over && stored.revision < recovery.first &&
                            record::find_value(view, "hub-positions", adapter + "/source");
        const bool is_running =
            (is_of_restore || awaits_take_over) && !text_of(sweep, "open").empty() &&
            !text_of(record::find_value(view, commands, adapter + "/restore/doubt")
                         .value_or(json::Value{}),
                     "open")
                 .empty();
        if ((is_due || is_running) &&
            placement::defined_in(view, placement::adapters).contains(adapter))
          recovery.awaited = adapter;
        return true;
      });
  return recovery;
}

bool is_passed_by_timer(const record::StateReader& view, const std::string& collection,
                        const std::string& key, const record::Record& version) {
  bool is_passed = false;
  view.scan_records(collection, cluster::mail::timer_name(key, ""), "",
                    [&](std::string_view, const record::Record& timer) {
                      is_passed = timer.stamp.millis > version.stamp.millis &&
                                  timer.revision < version.revision &&
                                  timer.origin_region != version.origin_region;
                      return !is_passed;
                    });
  return is_passed;
}

}  // namespace mainstay::actor
