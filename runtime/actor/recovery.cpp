#include "runtime/actor/recovery.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/placement/pause.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::actor {

// The rows are those of runtime/integration/hub/doubt.hpp.
Recovery read_recovery(const record::StateReader& view) {
  constexpr const char* commands = "hub-commands";
  Recovery recovery{record::last_restore(view.counters().revision)};
  if (recovery.first == 0) return recovery;
  record::scan_rows(
      view, placement::adapters.placed, "", [&](std::string_view key, const json::Value& placed) {
        const std::string adapter{key};
        const auto stored =
            view.find_record(commands, adapter + "/restore/sweep").value_or(record::Record{});
        const auto sweep = json::parse(stored.value.view());
        if (!sweep || text_of(*sweep, "asked_by") != "restore") return true;
        recovery.last = std::max(recovery.last, stored.revision);
        if (text_of(*sweep, "open").empty() ||
            (flag_at(placed, "paused") && text_of(placed, "paused_by") != placement::by_restore))
          return true;
        const auto doubt = record::find_value(view, commands, adapter + "/restore/doubt");
        if (doubt && !text_of(*doubt, "open").empty() &&
            placement::defined_in(view, placement::adapters).contains(adapter))
          recovery.awaited = adapter;
        return true;
      });
  return recovery;
}

}  // namespace mainstay::actor
