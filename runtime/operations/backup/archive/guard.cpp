#include "runtime/operations/backup/archive/guard.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/mutant.hpp"

namespace mainstay::backup {

using consensus::Index;

namespace {

constexpr std::size_t remembered_writers_max = 8;

bool is_among(const std::vector<std::string>& all, const std::string& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

void remembered_fields(json::Fields& f, Remembered& remembered) {
  f("id", remembered.repository);
  f("claim", remembered.claim);
  f("writers", remembered.writers);
  f.optional("foreign_segment", remembered.foreign_segment);
  f.optional("needs_backup", remembered.needs_backup);
}

}  // namespace

json::Value Remembered::to_value() const {
  return json::write(*this, remembered_fields);
}

Remembered Remembered::of(const json::Value* value, Index head) {
  Remembered remembered;
  remembered.head = head;
  if (value != nullptr) json::read_into(*value, remembered, remembered_fields);
  return remembered;
}

void Guard::forget() {
  parts_.remembered.repository.clear();
  parts_.remembered.head = 0;
  if (MUTANT(new_repository_forgets_claims)) parts_.remembered = {};
  accepts_any_ = true;
  mine_.reset();
  is_incumbent_ = has_archived_ = false;
}

Result<void> Guard::inspect(Storage& storage) {
  is_diverged_ = false;
  TRY(identify(storage));
  TRY_ASSIGN(const auto fork, read_fork(storage, parts_.cluster));
  if (fork)
    return shared_with_copy(
        storage, fmt::format("two clusters have archived different logs after entry {}", *fork));
  TRY_ASSIGN(last_, read_last_claim(storage, parts_.cluster, parts_.service));
  is_challenged_ = last_ && is_foreign(*last_);
  if (is_challenged_ && !is_incumbent_)
    return shared_with_copy(storage,
                            "another cluster with the same ID has claimed it for its own backups");
  if (has_claim()) is_incumbent_ = true;
  // A copy that was cloned from this cluster has claimed the repository (`is_challenged_`). The
  // copy may know this instance's token, and would mistake this instance's next claim for its own.
  // That claim therefore gets a different token.
  if (is_challenged_ && mine_ && mine_->writer == parts_.token)
    parts_.token = hex_of(xxh3_128(parts_.token + last_->writer));
  remember_token();
  return {};
}

Result<ClaimsByService> Guard::find_other_keys(Storage& storage) const {
  TRY_ASSIGN(ClaimsByService claims, read_other_claims(storage, parts_.cluster, parts_.service));
  std::erase_if(claims,
                [this](const auto& one) { return one.second.recipients == parts_.recipients; });
  return claims;
}

Result<void> Guard::identify(Storage& storage) {
  Remembered& remembered = parts_.remembered;
  TRY_ASSIGN(const auto root, storage.list(""));
  const std::vector<std::string> ids = repository_ids(root);
  if (is_among(ids, remembered.repository)) return {};
  // Older releases stored no repository ID. Their repository is recognized by the cluster's folder.
  const bool is_adopted = remembered.repository.empty() &&
                          std::any_of(root.begin(), root.end(), [this](const StorageEntry& one) {
                            return one.name == to_string(parts_.cluster);
                          });
  // Any repository is accepted after forget(), or if this cluster has never claimed one or archived
  // to one.
  const bool is_first_contact = accepts_any_ || (remembered.claim == 0 && remembered.head == 0);
  if (!is_first_contact && !is_adopted && !MUTANT(repository_id_ignored))
    return fail(
        Errc::conflict,
        fmt::format("'{}' is not the repository that holds this cluster's backups. It is "
                    "unmounted, emptied or replaced. Make the original repository available "
                    "again. To use this one instead, run `mainstay backup run {} "
                    "--new-repository`",
                    storage.text(), parts_.service));
  if (ids.empty()) TRY(write_repository_id(storage, parts_.token));
  remembered.repository = ids.empty() ? parts_.token : ids.front();
  accepts_any_ = false;
  return {};
}

// Returns true if a copy of the cluster wrote the claim. A claim with a lower number than the
// cluster's last one is not foreign. It only shows that the repository was reverted to an earlier
// state.
bool Guard::is_foreign(const Claim& claim) const {
  const Remembered& remembered = parts_.remembered;
  return remembered.claim != 0 && claim.number >= remembered.claim && !claim.writer.empty() &&
         !is_among(remembered.writers, claim.writer) && !MUTANT(foreign_claim_ignored);
}

void Guard::remember_token() {
  std::vector<std::string>& writers = parts_.remembered.writers;
  if (is_among(writers, parts_.token)) return;
  writers.push_back(parts_.token);
  if (writers.size() <= remembered_writers_max) return;
  // The oldest token is dropped, unless it wrote the last claim, which would then look foreign.
  const bool oldest_is_needed = last_ && last_->writer == writers.front();
  writers.erase(writers.begin() + (oldest_is_needed ? 1 : 0));
}

Result<bool> Guard::claim(Storage& storage, Index applied) {
  // `before` is the claim under which the existing log was written. A copy that has just claimed
  // the repository has not archived anything yet, so in that case it is this instance's previous
  // claim.
  const std::optional<Claim>& before = is_challenged_ ? mine_ : last_;
  // The existing log is continued only if this cluster is known to have written it, with the same
  // keys. Otherwise, the claim requires a fresh backup at or after the entry `applied`.
  //
  // For example, two clusters that were restored from the same plan have the same ID. The second
  // has never stored a claim, but finds the log of the first. That log may be too old to be
  // compared with its own log, so it must not be continued.
  const bool log_continues =
      !parts_.remembered.needs_backup && before && before->number >= parts_.remembered.claim &&
      (is_challenged_ || is_among(parts_.remembered.writers, before->writer) ||
       MUTANT(unknown_claim_continued)) &&
      (before->recipients == parts_.recipients || MUTANT(log_recipients_ignored));
  const bool must_wait = last_ && !is_incumbent_;
  TRY(write_ancestors(storage, parts_.cluster, parts_.ancestors));
  TRY(put_claim(storage, last_ ? last_->number + 1 : 1,
                log_continues ? before->sets_from : applied));
  is_challenged_ = parts_.remembered.needs_backup = false;
  if (!must_wait) is_incumbent_ = true;
  return must_wait;
}

Result<void> Guard::require_sets_from(Storage& storage, Index entry) {
  if (!mine_ || entry <= mine_->sets_from) return {};
  return put_claim(storage, mine_->number + 1, entry);
}

Result<void> Guard::put_claim(Storage& storage, std::uint64_t number, Index sets_from) {
  const Claim claim{number, parts_.token, parts_.recipients, sets_from, parts_.members};
  TRY(write_claim(storage, parts_.cluster, parts_.service, claim));
  last_ = mine_ = claim;
  parts_.remembered.claim = number;
  return {};
}

Result<bool> Guard::finds_own_claim(Storage& storage) const {
  if (!mine_) return false;
  return has_file(storage, claim_path(parts_.cluster, parts_.service, mine_->number));
}

Result<bool> Guard::finds_no_later_claim(Storage& storage) const {
  if (!mine_) return false;
  TRY_ASSIGN(const bool found,
             has_file(storage, claim_path(parts_.cluster, parts_.service, mine_->number + 1)));
  return !found || MUTANT(later_claim_ignored);
}

Failure Guard::refuse_foreign_log(Storage& storage, Index common, const std::string& evidence) {
  if (has_archived_ && !MUTANT(fork_not_recorded)) {
    if (const auto recorded = write_fork(storage, parts_.cluster, common); !recorded)
      return Failure{recorded.error()};
    // A further claim makes the other cluster check the repository immediately. If this write
    // fails, that cluster still finds the fork at its next regular check.
    if (last_)
      static_cast<void>(write_claim(storage, parts_.cluster, parts_.service,
                                    {last_->number + 1, parts_.token, {}, 0}));
  }
  return shared_with_copy(storage, evidence);
}

Failure Guard::shared_with_copy(Storage& storage, const std::string& evidence) {
  is_diverged_ = true;
  // The repository gets a note that a cluster was refused, so that a restore learns that there are
  // two clusters. The refused cluster may be the original, which was stopped while its copy took
  // over. The note is omitted if this instance had a claim and lost it, because it is then
  // certainly the copy. If the write fails, the next attempt repeats it.
  if (!mine_ && !MUTANT(refusal_not_recorded))
    static_cast<void>(write_refusal(storage, parts_.cluster, parts_.remembered.head));
  return fail(
      Errc::conflict,
      fmt::format(
          "backups are stopped because the repository '{}' does not match this "
          "cluster: {}. Either a copy of this cluster (a cloned host, or a cluster from the same "
          "restore plan) has used the repository, or "
          "this cluster's disks are older than the backups. If the nodes were reverted to older "
          "disks, the repository has writes that the cluster has lost: recover them with `mainstay "
          "restore cluster`. If this cluster is the "
          "copy, remove its backup service. If it is the original, stop the copy, and then move "
          "the folder {} out of the repository or configure a different repository",
          storage.text(), evidence, to_string(parts_.cluster)));
}

}  // namespace mainstay::backup
