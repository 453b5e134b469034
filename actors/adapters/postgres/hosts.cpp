#include "actors/adapters/postgres/hosts.hpp"

#include <algorithm>
#include <ranges>

#include <fmt/ranges.h>

namespace mainstay::adapters::postgres {

namespace {

std::vector<std::string> items_of(std::string_view list) {
  return list | std::views::split(',') | std::ranges::to<std::vector<std::string>>();
}

const std::string& item_at(const std::vector<std::string>& items, std::size_t at) {
  static const std::string none;
  return at < items.size() ? items[at] : none;
}

void erase_at(std::vector<std::string>& items, std::size_t at) {
  if (at < items.size()) items.erase(items.begin() + static_cast<std::ptrdiff_t>(at));
}

}  // namespace

Hosts::Hosts(std::string_view names, std::string_view addresses, std::string_view ports)
    : names_{items_of(names)}, addresses_{items_of(addresses)}, ports_{items_of(ports)} {}

bool Hosts::leave_out(std::string_view name, std::string_view port) {
  const std::size_t count = std::max(names_.size(), addresses_.size());
  for (std::size_t i = 0; i < count; ++i) {
    const std::string& its_name = item_at(names_, i).empty() ? item_at(addresses_, i) : names_[i];
    const std::string& its_port = ports_.size() == 1 ? ports_[0] : item_at(ports_, i);
    // A host without a port in the list uses the default port, and matches any `port`.
    if (its_name != name || (its_port != port && !its_port.empty())) continue;
    erase_at(names_, i);
    erase_at(addresses_, i);
    // A single port that all hosts share stays in the list.
    if (ports_.size() == count) erase_at(ports_, i);
    return count > 1;
  }
  return false;
}

std::string Hosts::names() const {
  return fmt::format("{}", fmt::join(names_, ","));
}
std::string Hosts::addresses() const {
  return fmt::format("{}", fmt::join(addresses_, ","));
}
std::string Hosts::ports() const {
  return fmt::format("{}", fmt::join(ports_, ","));
}

}  // namespace mainstay::adapters::postgres
