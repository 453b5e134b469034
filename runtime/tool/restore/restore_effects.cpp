#include "runtime/tool/restore/restore_effects.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/config/values.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/tool/backup/kit_page.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

Result<bool> RestoreEffects::was_purged(const std::string& key, std::uint64_t revision) {
  const auto mark = run_.ask(http::Call{
      http::Method::get,
      record_target(integration::hub::purged, collection_ + "/" + integration::key_part(key))});
  if (!mark) {
    if (mark.error().code == Errc::forbidden)
      keys_
          ["your token cannot tell whether deleted records were purged. If they were, purge them "
           "again after the restore"]
              .push_back(key);
    else if (mark.error().code != Errc::not_found)
      return Failure{mark.error()};
    return false;
  }
  // A mark stays when its key is used again.
  TRY_ASSIGN(const std::uint64_t purged,
             config::parse_integer(header_of(*mark, "Mainstay-Revision")));
  if (purged > revision) keys_["purged records are not restored"].push_back(key);
  return purged > revision;
}

void RestoreEffects::add(const std::string& key, const json::Value& now, const json::Value& then) {
  const json::Value* origin = json::find(now, "/origin");
  const json::Value* earlier = json::find(then, "/origin");
  if (json::find(now, "/origin/mapping") != nullptr &&
      (earlier == nullptr || *earlier != *origin)) {
    const std::string id = text_of(*origin, "id");
    const std::string notice = fmt::format(
        "the restore undoes '{}' from {}, which the hub will not apply again. If it was right, "
        "bring its "
        "versions back with `mainstay history` and `mainstay restore record --revision`",
        id.substr(0, id.rfind('#')), text_of(*origin, "system"));
    keys_[notice].push_back(key);
  }
  if (collection_ != "items") return;
  for (const json::Value& factor : items_at(now, "conversions"))
    if (const json::Value* quantity = json::find(factor, "/quantity");
        quantity != nullptr && std::ranges::count(items_at(then, "conversions"), factor) == 0)
      tell_notice(
          run_,
          fmt::format("a factor that the restore replaces still applies to the moves of its time. "
                      "If it was wrong, run `mainstay flow factors {} --drop {}` after the restore",
                      shell_word(key),
                      shell_word(text_of(factor, "unit") + "=" +
                                 (quantity->is(json::Type::string) ? quantity->text()
                                                                   : json::to_text(*quantity)))));
}

void RestoreEffects::tell() const {
  for (const auto& [notice, keys] : keys_)
    tell_notice(run_, fmt::format("{}. Keys: {}", notice, fmt::join(keys, ", ")));
}

}  // namespace mainstay::tool
