// States the capabilities of the `edi` adapter.
#include "actors/adapters/common/describe.hpp"
#include "actors/adapters/edi/edi_adapter.hpp"
#include "actors/adapters/folder/folder_capabilities.hpp"

namespace mainstay::adapters {

integration::Capabilities describe_edi_adapter(const json::Value& settings) {
  integration::Capabilities stated = folder_capabilities(settings);
  stated.is_trading_partner = true;
  stated.named_files = strings_at(settings, "guides");
  const json::Value* partner = json::find(settings, "/envelope/partner_id");
  if (partner != nullptr && partner->is(json::Type::array))
    stated.new_settings.emplace_back("a list in partner_id");
  return stated;
}

}  // namespace mainstay::adapters
