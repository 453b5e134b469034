// What the hub asks an adapter that exchanges files. Used by the adapter's thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/integration/adapter.hpp"
#include "runtime/integration/hub/status/left_files.hpp"

namespace mainstay::integration {

// With this content type, the rows of a table are decoded even if they contradict each other. That
// is enough to find the keys of their records.
inline constexpr std::string_view keys_only_content = "text/csv; keys-only";

// All errors are those of the folder.
class ExchangeFiles {
 public:
  virtual ~ExchangeFiles() = default;

  // The inbound files that the last fetch has passed over.
  virtual Result<LeftFiles> unread() = 0;
  virtual Result<LeftFiles> uncollected() = 0;
  // The names in the archive, or only those that have been there for at least `age`.
  virtual Result<std::vector<std::string>> archived(std::optional<Millis> age) = 0;
  // The messages of the unreadable files that no later delivery has replaced.
  virtual Result<std::vector<RawMessage>> quarantined() = 0;
  // For each message of the last page, the name that its file has or will have in the archive.
  virtual const std::vector<std::string>& files_of_page() const = 0;
  // How many complete inbound files the last fetch has left for later.
  virtual std::uint64_t waiting() const { return 0; }
  // Whether the call with this receipt wrote its file to a place where a collected copy leaves no
  // trace.
  virtual bool may_repeat(const json::Value&) const { return false; }
  // Called before a message that could not be decoded is replayed, so that its sender can be told.
  virtual Result<void> before_replay(const RawMessage&) { return {}; }
};

// A second base class for such an adapter, which owns the result.
class ExchangesFiles {
 public:
  virtual ~ExchangesFiles() = default;
  virtual ExchangeFiles* exchange_files() = 0;
};

// Returns null for an adapter without files.
inline ExchangeFiles* exchange_files_of(Adapter& adapter) {
  auto* exchanges = dynamic_cast<ExchangesFiles*>(&adapter);
  return exchanges == nullptr ? nullptr : exchanges->exchange_files();
}

}  // namespace mainstay::integration
