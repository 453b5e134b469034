#include "runtime/tool/restore/restore_effects.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/tool/backup/kit_page.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

Result<bool> was_purged(Run& run, const std::string& collection, const std::string& key) {
  const auto mark = run.get(
      record_target(integration::hub::purged, collection + "/" + integration::key_part(key)));
  if (mark) return true;
  if (mark.error().code == Errc::forbidden)
    tell_notice(run, fmt::format("your token cannot tell whether {}/{} was purged. If it was, "
                                 "purge it again after the restore",
                                 collection, key));
  else if (mark.error().code != Errc::not_found)
    return Failure{mark.error()};
  return false;
}

void tell_undone(const Run& run, const std::string& collection, const std::string& key,
                 const json::Value& now, const json::Value& then) {
  const json::Value* origin = json::find(now, "/origin");
  const json::Value* earlier = json::find(then, "/origin");
  if (json::find(now, "/origin/mapping") != nullptr && (earlier == nullptr || *earlier != *origin))
    tell_notice(run,
                fmt::format("restoring {}/{} undoes the message '{}' from {}, which the hub will "
                            "not apply again. If that message was right, bring its version back "
                            "with `mainstay history` and `mainstay restore record --revision`",
                            collection, key, text_of(*origin, "id"), text_of(*origin, "system")));
  if (collection != "items") return;
  for (const json::Value& factor : items_at(now, "conversions"))
    if (const json::Value* quantity = json::find(factor, "/quantity");
        quantity != nullptr && std::ranges::count(items_at(then, "conversions"), factor) == 0)
      tell_notice(
          run,
          fmt::format("a factor that the restore replaces still applies to the moves of its time. "
                      "If it was wrong, run `mainstay flow factors {} --drop {}` after the restore",
                      shell_word(key),
                      shell_word(text_of(factor, "unit") + "=" +
                                 (quantity->is(json::Type::string) ? quantity->text()
                                                                   : json::to_text(*quantity)))));
}

}  // namespace mainstay::tool
