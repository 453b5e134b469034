// Keeps an adapter's counters (Numbers in extended_adapter.hpp) as replicated records. A document
// keeps its number however often it is sent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/epoch.hpp"

namespace mainstay::integration {

// Stores the numbers in `hub-numbers`. The row `<series>` holds the last number, and
// `<series>/<adapter>/<name>` holds the number of one name. After a restore or a take-over, a
// series jumps forward.
class HubNumbers final : public Numbers {
 public:
  // `port` must outlive this object.
  HubNumbers(AdapterEpoch epoch, cluster::Port& port) : epoch_{std::move(epoch)}, port_{port} {}

  Result<void> begin(const std::string& series) override;
  Result<std::optional<std::uint64_t>> number_of(const std::string& series,
                                                 const std::string& name) override;
  Result<bool> has_begun(const std::string& series) override;

 private:
  Result<bool> commit(record::Command command);  // Returns false if a concurrent writer came first.

  const AdapterEpoch epoch_;
  cluster::Port& port_;
};

}  // namespace mainstay::integration
