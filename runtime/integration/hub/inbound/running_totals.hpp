// Optional interfaces for an adapter that inspects its mappings, or that adds up the readings of a
// machine's counter to running totals.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration {

using MappingsByType = std::map<std::string, std::shared_ptr<const Mapping>>;

class ReadsMappings {
 public:
  virtual ~ReadsMappings() = default;
  // Passes the source's mappings to the adapter. It is called before the first fetch.
  virtual void take_mappings(const MappingsByType& mappings) = 0;
};

// The interface of an adapter that keeps running totals. It needs the mappings to determine which
// record a reading is credited to.
class KeepsTotals : public ReadsMappings {
 public:
  // Returns the read position to save when an operator replaces the position `saved` with `asked`.
  // The adapter stores its totals inside the position. The result keeps the totals from `saved`, so
  // that the same pieces are not counted again.
  virtual std::string with_totals_of(const std::string& saved, const std::string& asked) const = 0;
};

}  // namespace mainstay::integration
