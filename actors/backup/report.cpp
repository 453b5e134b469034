#include "actors/backup/report.hpp"

#include <utility>

#include "actors/kit/deadline.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::services {

namespace {

namespace backups = cluster::backups;
using json::Value;

constexpr Millis write_at_least_every{3'600'000};
constexpr Millis write_within{10'000};

}  // namespace

Report::Report(service::Self& self, const char* collection, const std::string& repository)
    : self_{self}, collection_{collection}, row_{Value::object()} {
  const std::string cluster = to_string(self.store().identity().cluster);
  const auto known = record::find_value(*service::must(self.view()), collection, self.service());
  if (known && text_of(*known, "cluster") == cluster) row_ = *known;
  // These fields describe the previous instance's run, so they are dropped. If the repository has
  // changed, the fields about the previous repository are dropped too.
  for (const char* temporary_field : {"running", "problem", "problem_since", "revision"})
    row_.erase(temporary_field);
  if (row_.find("repository") != nullptr && text_of(row_, "repository") != repository)
    for (const char* repository_field :
         {"restorable_until", "entry", "archived_entry", "catalogue", "full", "increment", "hole",
          "last_gap", "rivals", "pruning", "last", "passed_at"})
      row_.erase(repository_field);
  row_.set("cluster", Value::string(cluster));
  row_.set("repository", Value::string(repository));
}

void Report::set(const char* name, Value value) {
  const Value* known = row_.find(name);
  // Returns if the field already has this value, or is absent and should be removed.
  if (known != nullptr ? *known == value : value.is(json::Type::null)) return;
  changed_ = true;
  if (value.is(json::Type::null))
    row_.erase(name);
  else
    row_.set(name, std::move(value));
}

void Report::set_clusters(const char* name, const std::vector<ClusterId>& clusters) {
  json::Array ids;
  for (const ClusterId& one : clusters) ids.push_back(Value::string(to_string(one)));
  set(name, ids.empty() ? Value{} : Value::array(std::move(ids)));
}

void Report::reached(WallTime until, consensus::Index entry, record::Revision revision,
                     consensus::Index archived) {
  // Progress alone does not mark the row as changed, except in two cases. In one case, no revision
  // was restorable before. In the other, archiving has just passed a log entry that changed the
  // cluster version. The other nodes keep their logs from this row's "entry" on, and a downgrade
  // completes only when they have discarded the entry of the version change. An outdated row would
  // therefore delay the downgrade.
  const consensus::Index version_changed = self_.store().log().version_changed();
  const bool passes_version = number("entry") < version_changed && version_changed <= entry;
  if (revision_ == 0 || passes_version) changed_ = true;
  row_.set("archived_entry", Value::number(archived));
  revision_ = revision;
  row_.set("restorable_until", Value::string(time_text(until)));
  row_.set("entry", Value::number(entry));
  row_.set("revision", Value::number(revision));
}

void Report::out_of_reach() {
  revision_ = 0;
  set("revision", {});
}

bool Report::is_due() const {
  const MonotonicTime now = kit::now_of(self_);
  if (changed_ || written_ == MonotonicTime{} || now - written_ >= write_at_least_every)
    return true;
  // Progress is written only if the cluster has had more than bookkeeping writes, such as this row
  // itself.
  if (revision_ == written_revision_) return false;
  const auto view = self_.view();
  return view && !backups::is_idle_since(**view, written_revision_);
}

void Report::write() {
  if (under_way_ || !is_due()) return;
  row_.set("at", Value::string(time_text(self_.wall())));
  // An older release updates only "at". If the two fields differ later, such a release has run the
  // service, and the field "catalogue" (the stored facts about the repository) may be outdated.
  if (find("catalogue") != nullptr) row_.set("catalogue_at", Value{*find("at")});
  changed_ = false;
  under_way_ = true;
  ++submitted_;
  written_ = kit::now_of(self_);
  written_revision_ = revision_;
  self_.submit(0, record::single(record::put_action(collection_, self_.service(), row_)),
               write_within);
}

std::uint64_t Report::insist() {
  changed_ = true;
  return submitted_ + 1;
}

void Report::on_written(const service::Submitted& written) {
  under_way_ = false;
  const bool done = written.outcome && !written.outcome->refused;
  if (done) stored_ = submitted_;
  if (done) return write();  // The row may have changed again in the meantime.
  changed_ = true;
  // The write's only precondition is that the service is still assigned to this node. If it fails,
  // another node has taken over, so this instance exits.
  if (written.outcome && written.outcome->refused == Errc::precondition_failed) self_.quit();
}

}  // namespace mainstay::services
