// The client load for a test of two regions. In each region, clients replace and delete shared
// records, run numbered transactions, and increment a counter that only one region may write (its
// home). The sample plant's orders go through the adapters of the current primary region.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>

#include "runtime/lab/torture/load.hpp"
#include "runtime/lab/torture/region_pair.hpp"

namespace mainstay::torture {

class RegionLoad final : public Load {
 public:
  // `regions` and `mes` must outlive this object. Setting `interrupted` ends check() early.
  RegionLoad(RegionPair& regions, Millis client_pace, Evidence& evidence, std::uint64_t seed,
             const std::filesystem::path& plant, const Mes& mes,
             const std::atomic<bool>& interrupted);
  ~RegionLoad() override { stop(); }

  void check() override;

 private:
  Result<void> judge_history();

  RegionPair& regions_;
  Evidence& evidence_;
  const std::atomic<bool>& interrupted_;
};

}  // namespace mainstay::torture
