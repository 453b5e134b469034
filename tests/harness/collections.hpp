// The names and declarations of the collections that the simulator's clients use.
#pragma once

#include <cstdint>

namespace mainstay::harness::names {

// Single records that are checked for linearizability.
inline constexpr const char* stock = "stock";
// Covers schemas, indexes, patches and field conditions.
inline constexpr const char* orders = "orders";
// Receives transfers, which keep the total constant.
inline constexpr const char* accounts = "accounts";
inline constexpr const char* moves = "moves";      // A ledger.
inline constexpr const char* scratch = "scratch";  // This is declared and removed repeatedly.

inline constexpr const char* bulk = "bulk";  // Has many records, and gets an index afterwards.

inline constexpr std::int64_t account_count = 4;
inline constexpr std::int64_t account_start = 100;

inline constexpr const char* plain_declaration = "{}";
inline constexpr const char* orders_declaration =
    R"({"schema":{"type":"object","properties":{"n":{"minimum":0}}},)"
    R"("indexes":[{"name":"by-n","pointer":"/n"},{"name":"by-state","pointer":"/state"}],)"
    R"("limits":{"records":12}})";
// The declaration of `orders` with other indexes. Clients switch between the two during a run.
inline constexpr const char* orders_declaration_again =
    R"({"schema":{"type":"object","properties":{"n":{"minimum":0}}},)"
    R"("indexes":[{"name":"by-state","pointer":"/state"},{"name":"by-n-again","pointer":"/n"}],)"
    R"("limits":{"records":12}})";
// Only cluster version 6 and later accept null, which removes a setting or an index.
inline constexpr const char* orders_removals =
    R"({"schema":null,"limits":null,"indexes":[{"name":"by-n","pointer":null}]})";
inline constexpr const char* moves_declaration =
    R"({"kind":"ledger","ledger":{"dimensions":["item","location"],"scale":2,)"
    R"("never_below":"0","except":[{"location":"SUPPLIER"}]}})";
inline constexpr const char* scratch_declaration =
    R"({"indexes":[{"name":"by-n","pointer":"/n"}],"retention":{"history_hours":50}})";
inline constexpr const char* short_history_declaration = R"({"retention":{"history_hours":48}})";

inline constexpr const char* bulk_declaration = R"({"indexes":[{"name":"by-n","pointer":"/n"}]})";

}  // namespace mainstay::harness::names
