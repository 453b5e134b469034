// Provides a backup manifest for tests, with a distinct value in every field.
#pragma once

#include "runtime/operations/backup/format/manifest.hpp"

namespace mainstay::backup {

inline Manifest some_manifest() {
  Manifest manifest;
  manifest.release = "0.5.1";
  manifest.data_format = 2;
  manifest.cluster = ClusterId{{0x0123456789abcdef, 0xfedcba9876543210}};
  manifest.cluster_name = "plant \"one\"";
  manifest.node = NodeId{3};
  manifest.counters = {.applied_index = 49374,
                       .applied_term = 7,
                       .revision = 1'000'000'000'017,
                       .floor = 12,
                       .stamp = {1'798'000'000'123, 9},
                       .hash = {0x1f2e3d4c00000000, 0xffffffffffffffff},
                       .live_records = 5,
                       .tombstones = 4,
                       .operations = 3,
                       .history = 2,
                       .balances = 1,
                       .next_collection = 8};
  manifest.membership.members = {
      {NodeId{1}, Incarnation{0xffffffffffffffff}, consensus::MemberRole::voter, false, "a:1",
       "a:2"},
      {NodeId{3}, Incarnation{5}, consensus::MemberRole::learner, true, "c:1", "c:2"}};
  manifest.taken_at = WallTime{std::chrono::milliseconds{1'797'812'700'250}};
  return manifest;
}

}  // namespace mainstay::backup
