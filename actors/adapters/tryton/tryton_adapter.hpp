// The adapter for the Tryton 6.0 ERP, which it reaches over JSON-RPC. The adapter polls for
// changes. Before it creates a record, it checks whether an earlier attempt has already done so.
// The user manual is docs/integration/adapters/tryton.md.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/adapters/tryton/effects.hpp"
#include "actors/adapters/tryton/json_rpc.hpp"
#include "actors/adapters/tryton/reader.hpp"
#include "runtime/integration/capabilities.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters {

struct TrytonOptions {
  tryton::RpcOptions rpc;
  tryton::ReaderOptions reader;
  tryton::EffectsOptions effects;
  // True if the ERP's database rejects a second document with the same reference. Outbound
  // operations are then idempotent.
  bool unique_references = false;
  // True if no access rule hides rows from the adapter's user, so that a missing row was deleted.
  bool vanished_is_deleted = false;
};

class TrytonAdapter final : public integration::ExtendedAdapter {
 public:
  // `clock` must outlive this.
  TrytonAdapter(const sys::Clock& clock, TrytonOptions options);

  integration::AdapterTraits traits() const override;
  Result<integration::Page> fetch(const std::string& position, std::size_t messages_max) override;
  Result<std::vector<json::Value>> decode(const integration::RawMessage& message) override;
  std::optional<integration::MissingFact> missing_for(
      const integration::RawMessage& message) const override;
  integration::EffectResult apply(const integration::Effect& effect) override;
  Result<std::optional<json::Value>> lookup(const integration::Effect& effect) override;
  Result<void> probe() override;
  Result<void> test_access() override { return rpc_.test_connection(); }
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max) override;
  Result<integration::ObservedPage> observe(const std::string& kind,
                                            const std::string& after) override;

 private:
  const bool has_source_;
  const bool unique_references_;
  const bool vanished_is_deleted_;
  tryton::JsonRpc rpc_;
  tryton::Reader reader_;
  tryton::Effects effects_;
};

Result<std::unique_ptr<integration::Adapter>> make_tryton_adapter(
    const integration::AdapterContext& context);
integration::Capabilities describe_tryton_adapter(const json::Value& settings);

}  // namespace mainstay::adapters
