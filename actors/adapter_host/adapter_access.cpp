#include "actors/adapter_host/adapter_access.hpp"

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::adapter_host {

namespace {

// Shows the cluster's counters without changing them. An adapter that exchanges files learns from
// them whether its folder has been in use, and so recognizes a share that is not mounted.
class ReadOnlyNumbers final : public integration::Numbers {
 public:
  explicit ReadOnlyNumbers(cluster::Cluster& cluster) : cluster_{cluster} {}

  Result<void> begin(const std::string& /*series*/) override { return {}; }
  Result<std::optional<std::uint64_t>> number_of(const std::string& /*series*/,
                                                 const std::string& /*name*/) override {
    return fail(Errc::internal, "an access test must not allocate a number");
  }
  Result<bool> has_begun(const std::string& series) override {
    TRY_ASSIGN(const auto view, cluster_.view());
    const std::string key = integration::key_part(series);
    return record::find_value(*view, integration::hub::numbers, key).has_value();
  }

 private:
  cluster::Cluster& cluster_;
};

}  // namespace

Result<void> test_access(const integration::AdapterDefinition& definition,
                         const integration::AdapterKinds& kinds, cluster::Cluster& cluster) {
  ReadOnlyNumbers numbers{cluster};
  const integration::AdapterContext context{definition.name, definition.settings,
                                            definition.effects.call_timeout, definition.directory};
  TRY_ASSIGN(auto made, kinds.make(definition.kind, context));
  const auto adapter = integration::extended(std::move(made));
  adapter->take_numbers(numbers);
  return adapter->test_access();
}

}  // namespace mainstay::adapter_host
