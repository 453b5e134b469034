#include "runtime/tool/restore/restore_effects.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/actor/follow.hpp"
#include "runtime/actor/follow_position.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/tool/backup/kit_page.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

Result<bool> RestoreEffects::was_purged(const std::string& key, std::uint64_t revision) {
  // The hub leaves a marker record for each record that it purges.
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
  // The marker of an old purge remains when a new record reuses the key. Only a marker that is
  // newer than `revision` therefore counts.
  TRY_ASSIGN(const std::uint64_t purged,
             config::parse_integer(header_of(*mark, "Mainstay-Revision")));
  if (purged > revision) keys_["purged records are not restored"].push_back(key);
  return purged > revision;
}

void RestoreEffects::add(const std::string& key, const json::Value& now, const json::Value& then) {
  // The field `origin` names the external system and the inbound message that wrote the record. An
  // ID such as "orders.csv#3" names a row of a file, and the warning names only the file.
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
  // An item's `conversions` are its unit conversion factors. Each factor that the old value lacks
  // gets a warning, because the inventory moves made in the meantime still use it.
  if (collection_ != "items") return;
  for (const json::Value& factor : items_at(now, "conversions"))
    if (const json::Value* quantity = json::find(factor, "/quantity");
        quantity != nullptr && std::ranges::count(items_at(then, "conversions"), factor) == 0)
      print_notice(
          run_,
          fmt::format("a factor that the restore replaces still applies to the moves of its time. "
                      "If it was wrong, run `mainstay flow factors {} --drop {}` after the restore",
                      shell_word(key),
                      shell_word(text_of(factor, "unit") + "=" +
                                 (quantity->is(json::Type::string) ? quantity->text()
                                                                   : json::to_text(*quantity)))));
}

Result<void> RestoreEffects::add_vanished(const std::string& key, std::uint64_t revision) {
  TRY_ASSIGN(const bool is_purged, was_purged(key, revision));
  if (!is_purged)
    keys_
        ["records that were created and deleted after the restore point stay deleted. To bring "
         "them back, use `mainstay history` and `mainstay restore record --revision`"]
            .push_back(key);
  return {};
}

void RestoreEffects::add_created(const std::vector<std::string>& keys) {
  if (!keys.empty())
    keys_["records that were created after the restore point stay. Delete those that are wrong"] =
        keys;
}

void RestoreEffects::add_changed_again(const std::vector<std::string>& keys) {
  if (!keys.empty())
    keys_["records that changed again after the period stay. Check each with `mainstay history`"] =
        keys;
}

void RestoreEffects::warn_of_followers() const {
  // A durable actor kind can "follow" a collection, which means that it receives the collection's
  // changes. The two collections that are read below have one row for each such kind, with the
  // kind's name as the key. The row's field `loaded` lists the kind's follow rules. Each rule
  // starts with the name of the followed collection and a space.
  std::set<std::string> kinds;
  const auto take = [&](const json::Value& row) {
    if (const json::Value* position = row.find("value"))
      for (const json::Value& rule : items_at(*position, "loaded"))
        if (rule.is(json::Type::string) && rule.text().starts_with(collection_ + " "))
          kinds.insert(text_of(row, "key"));
    return true;
  };
  for (const char* rows : {actor::follow_positions, actor::replicated_follow_positions})
    if (const auto read =
            each_item(run_, collection_target(rows) + "/records", "records", "", take);
        !read && read.error().code != Errc::not_found)
      return print_notice(
          run_,
          "the command cannot tell whether actors follow this collection, and would "
          "repeat their postings: " +
              read.error().message);
  for (const std::string& kind : kinds)
    print_notice(run_,
                 fmt::format("the actor kind '{}' gets each restored record as a new change, and "
                             "may repeat its postings. Check its results after the restore",
                             kind));
}

bool RestoreEffects::is_calculated(const std::string& key, const json::Value& now,
                                   const json::Value& then) {
  if (!json::flag_at(now, "derived") || !json::flag_at(then, "derived") ||
      !integration::only_derives(collection_, now, then))
    return false;
  keys_["records that differ only in derived fields are not restored"].push_back(key);
  return true;
}

void RestoreEffects::warn_of_erasure(std::uint64_t revision) const {
  // Only the newest erasure matters, and it is listed first. Errors are ignored, so that a token
  // without access to the audit log can still restore.
  static_cast<void>(each_item(
      run_, "/v1/audit?search=erase%20text", "entries", "", [&](const json::Value& entry) {
        if (text_of(entry, "what") != "erase text") return true;
        const auto row =
            run_.ask(http::Call{http::Method::get, record_target(record::system_collection::audit,
                                                                 text_of(entry, "id"))});
        if (!row ||
            config::parse_integer(header_of(*row, "Mainstay-Revision")).value_or(0) > revision)
          print_notice(
              run_, fmt::format(
                        "personal data was erased at {}, and the restored records may contain it. "
                        "Repeat the erasures since the restore point",
                        text_of(entry, "time")));
        return false;
      }));
}

void RestoreEffects::print_notices() const {
  for (const auto& [notice, keys] : keys_)
    print_notice(run_, fmt::format("{}. Keys: {}", notice, fmt::join(keys, ", ")));
}

}  // namespace mainstay::tool
