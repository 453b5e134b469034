// Allocates sequential numbers, such as the control numbers of EDI interchanges. A series is one
// named counter. The counters are replicated records, so they continue on whichever node runs the
// adapter next. A document keeps its number however often it is sent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/epoch.hpp"

namespace mainstay::integration {

class Numbers {
 public:
  virtual ~Numbers() = default;

  // Starts counting a series. The call is optional, because number_of() also starts it.
  virtual Result<void> begin(const std::string& series) = 0;

  // Returns the number for `name`, which is the key of an outbound operation or the name of another
  // document. The first call allocates the series' next number, and later calls return the same
  // one. Returns nothing if the document may have been sent by a release without counters, and must
  // keep the number that it had then. Fails if the store cannot be read or written.
  virtual Result<std::optional<std::uint64_t>> number_of(const std::string& series,
                                                         const std::string& name) = 0;

  // Whether begin() or number_of() was ever called for the series, on any node.
  virtual Result<bool> has_begun(const std::string&) { return false; }
};

// An additional base class for an adapter that needs numbers. take_numbers() is called before the
// adapter's first call, and `numbers` outlives the adapter.
class Numbered {
 public:
  virtual ~Numbered() = default;
  virtual void take_numbers(Numbers& numbers) = 0;
};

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
