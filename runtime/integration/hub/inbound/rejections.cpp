#include "runtime/integration/hub/inbound/rejections.hpp"

#include <algorithm>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"

namespace mainstay::integration {

std::optional<EffectRow> rejected_operation(const record::StateReader& view,
                                            const std::string& adapter, const RawMessage& message) {
  const std::size_t type = message.id.find("/" + message.type + "/");
  if (message.content_type != unreadable_content || type == std::string::npos) return std::nullopt;
  const auto unpadded = [](const std::string& number) {
    return number.substr(std::min(number.find_first_not_of('0'), number.size()));
  };
  const std::size_t start = type + message.type.size() + 2;
  const std::string control =
      unpadded(message.id.substr(start, message.id.find('/', start) - start));
  if (control.empty()) return std::nullopt;
  // A text search for the control number avoids parsing nearly all rows.
  const std::string ending = control + '"';
  std::optional<EffectRow> latest;
  view.scan_records(
      hub::effects, adapter + "/", "", [&](std::string_view, const record::Record& record) {
        if (record.tombstone || record.value.view().find(ending) == std::string_view::npos)
          return true;
        auto row = effect_row(json::parse(record.value.view()).value_or(json::Value{}));
        if (row && unpadded(text_of(row->receipt, "interchange")) == control &&
            (!latest || row->finished > latest->finished))
          latest = *std::move(row);
        return true;
      });
  return latest;
}

}  // namespace mainstay::integration
