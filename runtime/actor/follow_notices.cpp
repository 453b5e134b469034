#include "runtime/actor/follow_notices.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/actor/follow_position.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::actor {

namespace mail = cluster::mail;

namespace {

constexpr std::size_t listed_keys_max = 100;

// Returns the prefix of the notice's name, and its text.
std::pair<const char*, std::string> notice_about(FollowNotices::Topic topic, const FollowRule& rule,
                                                 const std::string& key) {
  using Topic = FollowNotices::Topic;
  const std::string name = rule.collection + "/" + key;
  switch (topic) {
    case Topic::returned:
      return {"returned",
              fmt::format("the rule for {} with the method '{}' is back after a removal or an "
                          "interrupted change. Its actors may have missed deletions and earlier "
                          "versions, or may get records again. Compare their states with the "
                          "records, and then discard this dead letter",
                          rule.collection, rule.method)};
    case Topic::heir:
      return {"heir",
              fmt::format("several new rules for {} could continue a removed one. The method '{}' "
                          "stands first, so it gets only further changes. The others also get the "
                          "existing records, and a renamed one may count them twice. Compare the "
                          "states with the records, and then discard this dead letter",
                          rule.collection, rule.method)};
    case Topic::lost:
      return {"moved",
              "the kind has no position from the other region, so it gets the existing records, "
              "with `turn.initial`. If it followed them before cluster version 5, it gets them "
              "twice. Compare the states with the records, and then discard this dead letter"};
    case Topic::invalid_key:
      return {"keyless",
              fmt::format(
                  "the record {} was not delivered, because '{}' holds no valid "
                  "key of an actor. The body lists up to 100 such records. "
                  "Correct them or the rule, and then discard this dead letter. "
                  "An actor that had such a record before has got `deleted`, if the rule names it",
                  name, rule.key.empty() ? key : rule.key)};
    case Topic::left:
      return {"left",
              fmt::format("the record {} now names another actor, but the former actor was not "
                          "told and may still count it. The body lists up to 100 such records. "
                          "Check the former actors, and then discard this dead letter. To tell "
                          "them in future, give the rule a method for `deleted`",
                          name)};
    case Topic::purged:
      return {"purged",
              fmt::format("the record {} was purged and has been written again, so its actor may "
                          "count it twice. The body lists up to 100 such records. Check their "
                          "actors, and then discard this dead letter",
                          name)};
    case Topic::discarded:
      return {
          "discarded",
          fmt::format("an actor gets `deleted` for the record {}, although its last change was "
                      "discarded. The actor may thus undo work that it has never done. The body "
                      "lists up to 100 such records. Check their former actors, and then "
                      "discard this dead letter",
                      name)};
    case Topic::late:
      return {"late",
              "changes of the other region arrived late, and the timers of their actors did not "
              "wait. The body lists up to 100 such actors. Check their results for the time of the "
              "outage, and then discard this dead letter"};
    case Topic::recovered:
      break;
  }
  return {"recovered",
          "an adapter has read lost messages again for actors with overdue timers. Their "
          "order may differ from the original one. The body lists up to 100 such actors. "
          "Check their states, and then discard this dead letter"};
}

// A notice lists the records that were not delivered because they yield no valid actor key. If that
// list is full, this removes the records that now yield a valid key.
void drop_corrected(const record::StateReader& view, const std::string& kind,
                    const FollowRule& rule, mail::Row& notice) {
  json::Value listed = json::parse(notice.body).value_or(json::Value{});
  if (!listed.is(json::Type::array) || listed.items().size() < listed_keys_max) return;
  std::erase_if(listed.items(), [&](const json::Value& key) {
    const auto value = record::find_value(view, rule.collection, key.text());
    return value && !rule.key.empty() &&
           mail::check_key(mail::followed_key(view, kind, rule.collection, rule.key, *value));
  });
  notice.body = json::to_text(listed);
}

// Adds `keys` to the list in a notice's body. A key that is not in the list yet changes the
// notice's ID, even if the list has no room for that key. An operator thus cannot discard a notice
// that has changed since it was displayed.
void list_in_notice(mail::Row& notice, const std::vector<std::string>& keys, std::uint64_t now) {
  notice.failed_millis = now;
  notice.attempts += keys.size();
  json::Value listed = json::parse(notice.body).value_or(json::Value{});
  // A dead letter's ID derives from its `queue`, which is empty for a notice that is not stored
  // yet. The ID is renewed below by giving `queue` a later time.
  bool has_news = notice.queue.empty();
  for (const std::string& key : keys) {
    if (!listed.is(json::Type::array)) listed = json::Value::array({});
    if (std::ranges::count(listed.items(), json::Value::string(key)) != 0) continue;
    has_news = true;
    if (listed.items().size() < listed_keys_max) listed.items().push_back(json::Value::string(key));
  }
  notice.body = json::to_text(listed);
  if (notice.sent_millis == 0) notice.sent_millis = now;
  if (has_news)
    notice.queue =
        mail::dead_letter_of({notice.name}, std::max(now, mail::millis_of(notice.queue) + 1)).queue;
}

}  // namespace

void FollowNotices::add(Topic topic, const FollowRule& rule, const std::string& key) {
  std::vector<std::string>& keys = keys_[{topic, id_of(rule)}];
  if (!key.empty()) keys.push_back(key);
}

std::vector<mail::Row> FollowNotices::letters(const record::StateReader& view,
                                              const std::string& kind) const {
  const std::uint64_t now = view.counters().stamp.millis;
  std::vector<mail::Row> rows;
  for (const auto& [about, keys] : keys_) {
    const auto [topic, text] =
        notice_about(about.first, rule_of(about.second), keys.empty() ? "" : keys.back());
    // The actor key "*" marks a row that belongs to no particular actor.
    const std::string name =
        mail::message_name("*", fmt::format("{}-{:x}", topic, crc32c(about.second)));
    mail::Row& row = rows.emplace_back(mail::find(view, kind, name).value_or(mail::Row{name}));
    row.error = Error{Errc::conflict, text};
    if (about.first == Topic::invalid_key) drop_corrected(view, kind, rule_of(about.second), row);
    list_in_notice(row, keys, now);
  }
  return rows;
}

}  // namespace mainstay::actor
