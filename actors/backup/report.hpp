// The status row of a backup or drill service, in the collection hub-backups or hub-drills. Its
// fields are described in schemas/openapi.yaml under Backup and Drill.
//
// A changed row is written immediately. The progress of log archiving is an exception, because
// writing the row adds a log entry, which would be archived and reported in turn. Progress is
// therefore written only while the cluster has other writes, and otherwise once an hour.
#pragma once

#include <string>

#include "actors/kit/service.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::services {

class Report {
 public:
  // Starts from the row that the previous instance stored, if that row is about this cluster.
  Report(service::Self& self, const char* collection, const std::string& repository);

  const json::Value& row() const { return row_; }
  const json::Value* find(const char* name) const { return row_.find(name); }
  std::uint64_t number(const char* name) const { return json::number_at(row_, name); }
  void set(const char* name, json::Value value);  // A JSON null removes the field.
  // Sets the field to an array of IDs, or removes it if there are none.
  void set_clusters(const char* name, const std::vector<ClusterId>& clusters);

  // Records that every write acknowledged before `until` can be restored. `entry` and `revision`
  // identify the last such write. `archived` is the last log entry in an archive file.
  void reached(WallTime until, consensus::Index entry, record::Revision revision,
               consensus::Index archived);
  // Withdraws the restorable revision, because the latest writes cannot be restored.
  void out_of_reach();

  // Submits the row if a write is due. Call it periodically.
  void write();
  // Forces the next write() to submit the row, and returns a ticket for has_stored().
  std::uint64_t insist();
  // Returns whether the cluster has committed the row as it was at insist(), or a later version.
  bool has_stored(std::uint64_t ticket) const { return stored_ >= ticket; }
  void on_written(const service::Submitted& written);

 private:
  bool is_due() const;

  service::Self& self_;
  const char* const collection_;
  json::Value row_;
  // `under_way_` is true while a write of the row is waiting for its outcome.
  bool changed_ = true, under_way_ = false;
  // The sequence numbers of the last submitted and the last committed write.
  std::uint64_t submitted_ = 0, stored_ = 0;
  MonotonicTime written_{};
  record::Revision revision_ = 0;          // The last revision that can be restored.
  record::Revision written_revision_ = 0;  // The value of `revision_` in the last write.
};

}  // namespace mainstay::services
