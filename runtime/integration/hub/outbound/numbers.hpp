// Numbers that are counted up, such as the control numbers of interchanges. They are kept in the
// records: whoever runs the adapter next goes on counting, and what was named once keeps its number
// however often it is sent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/tenure.hpp"

namespace mainstay::integration {

class Numbers {
 public:
  virtual ~Numbers() = default;

  // From now on a series is counted. May be left out: number_of does it, too.
  virtual Result<void> begin(const std::string& series) = 0;

  // The number of an effect (by its key), or of whatever else is sent under a name: one above the
  // last of its series at the first question, and the same ever after. Nothing: it may have gone
  // out before the series was counted, under the number that it had then. Errors: of the port.
  virtual Result<std::optional<std::uint64_t>> number_of(const std::string& series,
                                                         const std::string& name) = 0;

  // Whether begin() or number_of() was ever called for the series, on any node.
  virtual Result<bool> has_begun(const std::string&) { return false; }
};

// An adapter that wants numbers is one of these beside an Adapter: it gets them before its first
// call. They outlive it.
class Numbered {
 public:
  virtual ~Numbered() = default;
  virtual void take_numbers(Numbers& numbers) = 0;
};

// Rows of hub-numbers: `<series>` has the last number, `<series>/<adapter>/<name>` the one of a
// name. After a restore or a take-over a series goes on higher up.
class HubNumbers final : public Numbers {
 public:
  // `port` must outlive it.
  HubNumbers(Tenure tenure, cluster::Port& port) : tenure_{std::move(tenure)}, port_{port} {}

  Result<void> begin(const std::string& series) override;
  Result<std::optional<std::uint64_t>> number_of(const std::string& series,
                                                 const std::string& name) override;
  Result<bool> has_begun(const std::string& series) override;

 private:
  Result<bool> commit(record::Command command);  // false: somebody else was first

  const Tenure tenure_;
  cluster::Port& port_;
};

}  // namespace mainstay::integration
