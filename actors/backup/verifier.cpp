#include "actors/backup/verifier.hpp"

#include <algorithm>

#include "actors/kit/deadline.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/repository_name.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/sys/disk_priority.hpp"

namespace mainstay::services {

namespace {

// The manual states this pace (docs/backup.md).
constexpr std::uint64_t reread_bytes_per_second = 64 * limits::kib;
constexpr Millis reread_pause_min{30'000};
constexpr Millis reread_pause_max = std::chrono::days{7};
// A failed round is repeated. It is a problem of the service only if it keeps failing, because a
// server that limits its connections may refuse this thread for a while.
constexpr Millis reread_retry_wait{60'000}, reread_failing_max{600'000};

}  // namespace

Verifier::Verifier(service::Self& self, const Outside& outside,
                   const backup::StorageOptions& storage, const cluster::backups::Listing& stored)
    : self_{self},
      outside_{outside},
      storage_{storage},
      requested_{stored.verified_for},
      answered_{stored.verified_for},
      thread_{self, self.service() + "/verify", outside.threads} {
  for (const auto& set : stored.sets)
    if (const auto at = time_of(set.verified_at)) {
      results_[set.name] = {*at, set.damage, set.damaged_log, set.unchecked_log};
      tried_[set.name] = *at;
    }
  const WallTime now = self_.wall();
  const auto left =
      std::chrono::floor<Millis>(time_of(stored.next_verification).value_or(now) - now);
  due_ = kit::now_of(self_) + std::clamp(left, Millis{}, reread_pause_max);
}

void Verifier::note_sets(std::vector<backup::SetName> sets) {
  sets_ = std::move(sets);
  std::ranges::stable_sort(sets_, std::ranges::greater{}, &backup::SetName::entry);
  if (sets_.empty()) return;
  // Pruning deletes the oldest backups. Other results are kept, because a scan may have begun
  // before a backup was made, and missing files may return.
  const auto is_pruned = [&oldest = sets_.back()](const auto& known) {
    const auto set = backup::SetName::parse(oldest.cluster, known.first);
    return !set || set->entry < oldest.entry;
  };
  std::erase_if(results_, is_pruned);
  std::erase_if(tried_, is_pruned);
}

void Verifier::note_made(const backup::SetName& set) {
  results_[set.text()] = {self_.wall()};
  tried_[set.text()] = self_.wall();
}

void Verifier::suspect_newest() {
  if (!sets_.empty()) add_with_full(sets_.front(), suspects_);
}

std::string Verifier::damage_from(const backup::SetName& base) const {
  const auto own = results_.find(base.text());
  if (own != results_.end() && !own->second.damaged_log.empty())
    return "'" + own->second.damaged_log.front() + "' has the wrong checksum";
  return backup::damage_of(base, results_);
}

bool Verifier::has_unchecked_log(const backup::SetName& base) const {
  const auto own = results_.find(base.text());
  return own != results_.end() && own->second.unchecked_log != 0;
}

WallTime Verifier::next_round() const {
  return self_.wall() + std::max(Millis{}, std::chrono::floor<Millis>(due_ - kit::now_of(self_)));
}

std::string Verifier::lasting_error() const {
  return kit::now_of(self_) - error_since_ >= reread_failing_max ? error_ : "";
}

void Verifier::add_with_full(const backup::SetName& set, std::set<std::string>& names) const {
  names.insert(set.text());
  for (const backup::SetName& full : sets_)
    if (full.is_full_of(set)) names.insert(full.text());
}

void Verifier::take_request(const record::StateReader& view) {
  const auto request = record::find_value(view, cluster::backups::requests,
                                          cluster::backups::verify_key(self_.service()));
  if (!request || text_of(*request, "operation") == requested_) return;
  requested_ = text_of(*request, "operation");
  const std::string wanted = text_of(*request, "set");
  for (const backup::SetName& set : sets_)
    if (wanted.empty() || set.text() == wanted) add_with_full(set, suspects_);
}

// A drill that keeps failing on one backup, for example for lack of a key, counts only once.
void Verifier::take_failed_drills(const record::StateReader& view) {
  const auto take = [this](std::string_view drill, const json::Value& row) {
    const json::Value* last = row.find("last");
    if (last == nullptr || json::flag_at(*last, "passed") ||
        !cluster::backups::is_same_repository(text_of(row, "repository"), name_of(storage_)))
      return true;
    const std::string drawn = text_of(*last, "drawn_set");
    const auto set =
        drawn.empty() ? sets_.begin() : std::ranges::find(sets_, drawn, &backup::SetName::text);
    if (set == sets_.end()) return true;
    const std::string failure =
        fmt::format("{} {} {}", drill, text_of(row, "passed_at"), set->text());
    if (failed_drills_.insert(failure).second) add_with_full(*set, suspects_);
    return true;
  };
  record::scan_rows(view, cluster::backups::drills, "", take);
}

void Verifier::add_longest_waiting(std::set<std::string>& names) const {
  std::optional<std::pair<WallTime, std::string>> longest;
  for (const backup::SetName& set : sets_) {
    const auto tried = tried_.find(set.text());
    const WallTime since = tried == tried_.end() ? WallTime{} : tried->second;
    if (!names.contains(set.text()) && (!longest || since < longest->first))
      longest.emplace(since, set.text());
  }
  if (longest) names.insert(longest->second);
}

void Verifier::start_if_due(const std::optional<backup::SetName>& base) {
  if (!outside_.lists_repository || is_running_) return;
  if (const auto view = self_.view()) {
    take_request(**view);
    take_failed_drills(**view);
  }
  std::set<std::string> names = std::exchange(suspects_, {});
  needed_.clear();
  if (base) add_with_full(*base, needed_);
  // An older release does not read its backups back, so such a base does not wait for its turn.
  const bool is_unread = std::ranges::any_of(
      needed_, [this](const std::string& name) { return !tried_.contains(name); });
  is_regular_ = is_unread || kit::now_of(self_) >= due_;
  if (is_regular_) {
    names.insert(needed_.begin(), needed_.end());
    add_longest_waiting(names);
  }
  if (!names.empty() || requested_ != answered_) start(names);
}

void Verifier::start(const std::set<std::string>& names) {
  is_running_ = true;
  for (const std::string& name : names) tried_[name] = self_.wall();
  thread_.give([open = outside_.open_storage, at = storage_, watched = watch_.wrapper(),
                sets = sets_, names, now = self_.wall(), &stopping = thread_.stopping(),
                done = AnswerTo<BackupsVerified>{self_}] {
    sys::let_others_to_the_disk_first();
    auto storage = open(at);
    if (storage) *storage = watched(std::move(*storage));
    std::optional<backup::Rereader> reader;
    if (storage) reader.emplace(**storage, stopping);
    BackupsVerified verified;
    for (std::size_t i = 0; i < sets.size(); ++i) {
      if (!names.contains(sets[i].text())) continue;
      const auto next = i == 0 ? std::nullopt : std::optional{sets[i - 1]};
      verified.sets.emplace_back(
          sets[i], reader ? reader->verify(sets[i], next, now) : Failure{storage.error()});
    }
    verified.bytes = reader ? reader->bytes() : 0;
    done(std::move(verified));
  });
}

bool Verifier::adopt(const backup::SetName& set, const backup::Verification& found) {
  const auto [known, is_first] = results_.try_emplace(set.text());
  const backup::Verification before = std::exchange(known->second, found);
  if (found.damage != before.damage && !found.damage.empty()) {
    self_.log(LogLevel::error, "a backup is damaged: " + found.damage);
    const auto fallback = std::ranges::find_if(sets_, [&set](const backup::SetName& older) {
      return !older.full_entry && older.entry < set.entry;
    });
    if (fallback != sets_.end()) suspects_.insert(fallback->text());
  }
  return is_first || found.damage != before.damage || found.damaged_log != before.damaged_log ||
         found.unchecked_log != before.unchecked_log;
}

bool Verifier::on_verified(const BackupsVerified& verified) {
  is_running_ = false;
  const bool is_answer = std::exchange(answered_, requested_) != requested_;
  bool has_news = is_answer;
  std::string error;
  for (const auto& [set, found] : verified.sets) {
    if (found && *found && adopt(set, **found)) has_news = true;
    if (found) continue;
    const std::string text =
        "cannot read back the backup " + set.text() + ": " + to_string(found.error());
    self_.log(LogLevel::warn, text);
    if (needed_.contains(set.text())) error = text;
    // The earlier result must not pass for the outcome of a reading that somebody waits for.
    const auto known = results_.find(set.text());
    if ((is_answer || !is_regular_) && known != results_.end() && known->second.damage.empty() &&
        known->second.damaged_log.empty()) {
      results_.erase(known);
      has_news = true;
    }
  }
  if (!is_regular_) return has_news;
  const MonotonicTime now = kit::now_of(self_);
  if (error_.empty()) error_since_ = now;
  error_ = std::move(error);
  const Millis paced = std::chrono::seconds{verified.bytes / reread_bytes_per_second};
  due_ = now +
         std::clamp(paced, error_.empty() ? reread_pause_min : reread_retry_wait, reread_pause_max);
  return has_news;
}

}  // namespace mainstay::services
