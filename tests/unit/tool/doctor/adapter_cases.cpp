#include "tests/unit/tool/doctor/cases.hpp"

namespace mainstay::tool::doctor {

std::vector<Case> adapter_cases() {
  return {
      {"an adapter that runs nowhere",
       [](Evidence& e) { e.adapters[0].node = 0; },
       {"adapter-without-node"},
       "the adapter is not running on any node"},
      {"a paused adapter that runs nowhere",
       [](Evidence& e) {
         e.adapters[0].node = 0;
         e.adapters[0].paused = true;
       },
       {"adapter-paused"},
       "paused the adapter"},
      {"an adapter on a node that is no member",
       [](Evidence& e) { e.adapters[0].node = 9; },
       {"adapter-without-node"},
       "the adapter last ran on node 9"},
      {"a renamed adapter",
       [](Evidence& e) { e.adapters[0].paused = e.adapters[0].is_renamed = true; },
       {"adapter-renamed"},
       "started paused"},
      {"notices",
       [](Evidence& e) {
         e.adapters[0].notices = 5;
         e.adapters[0].first_notices = {{"A-1", "gone"}, {"A-2", "gone"}};
       },
       {"doubtful-documents"},
       "A-1, A-2: gone; and 3 more"},
      {"parked letters",
       [](Evidence& e) { e.adapters[0].parked = 3; },
       {"dead-letters"},
       "3 dead letters are waiting"},
      {"letters that all wait for one setting",
       [](Evidence& e) { e.adapters[0].parked = e.adapters[0].missing["effects.settle"] = 3; },
       {"declaration-missing"},
       "3 dead letters are waiting for the setting 'effects.settle'"},
      {"a table that lacks a trigger",
       [](Evidence& e) {
         e.adapters[0].has_setup_problem = true;
         e.adapters[0].detail = "no trigger";
       },
       {"adapter-setup"},
       "no trigger"},
      {"effects that nobody carries out",
       [](Evidence& e) {
         e.adapters[0].pending = 2;
         e.adapters[0].oldest_pending = now_seconds - 601;
       },
       {"lane-stuck"},
       "2 outbound operations are pending, the oldest for 601 s"},
      {"a heartbeat that does not come through",
       [](Evidence& e) { e.adapters[0].paths[0] = {"source", 61'000, 10'000, true, false, "no"}; },
       {"heartbeat-overdue"},
       "is 61 s old, but a heartbeat should arrive every 10 s: no"},
      {"a counterpart that is left alone",
       [](Evidence& e) { e.adapters[0].paths[1].left_alone = true; },
       {"counterpart-left-alone"},
       "lane-0: calls to the external system are paused because too many failed in a row"},
      {"an unread file",
       [](Evidence& e) { e.adapters[0].paths[0] = {"source", 0, 1, false, false, "", 1, "in/a"}; },
       {"files-unread"},
       "1 file has not been read. The oldest is 'in/a'"},
      {"uncollected files",
       [](Evidence& e) { e.adapters[0].paths[1].overdue_files = 2; },
       {"files-uncollected"},
       "2 files have not been collected"},
      {"two definitions of one adapter",
       [](Evidence& e) { e.adapters[0].hash_of[3] = "other"; },
       {"definitions-differ"},
       "definition hash other is on node 3"},
      {"a definition with a mistake",
       [](Evidence& e) { e.adapters[0].mistake_at[2] = "wms.toml:7: kind is missing"; },
       {"definition-mistaken"},
       "node 2: wms.toml:7: kind is missing"},
      {"a counterpart that differs",
       [](Evidence& e) {
         e.adapters[0].reconciliations[0].open = 4;
         e.adapters[0].reconciliations[0].passed = false;
       },
       {"counterpart-differs"},
       "stock: 4 unexplained discrepancies"},
      {"a comparison that does not take place",
       [](Evidence& e) { e.adapters[0].reconciliations[0].last_run = now_seconds - 241; },
       {"reconciliation-old"},
       "stock last ran 241 s ago, but it should run every 60 s"},
      {"a comparison that cannot be made",
       [](Evidence& e) { e.adapters[0].reconciliations[0].detail = "connection refused"; },
       {"reconciliation-old"},
       "connection refused"},
      {"an adapter whose doubt does not end",
       [](Evidence& e) {
         e.adapters[0].verifying_since = now_seconds - day - 1;
         e.adapters[0].verification_waits_for = "the sweep of adapter 'erp'";
       },
       {"adapter-in-doubt"},
       "a restore or a take-over. It is waiting for the sweep of adapter 'erp'"},
      {"an adapter that rests since a restore",
       [](Evidence& e) { e.adapters[0].paused = e.adapters[0].rests_since_restore = true; },
       {"adapter-paused"},
       "the adapter was paused when the cluster was restored"},
      {"an adapter that rests",
       [](Evidence& e) {
         e.adapters[0].paused = true;
         e.adapters[0].oldest_pending = now_seconds - 10'000;
         e.adapters[0].paths[0].overdue = e.adapters[0].paths[1].left_alone = true;
       },
       {"adapter-paused"},
       "an operator paused the adapter"},
  };
}

}  // namespace mainstay::tool::doctor
