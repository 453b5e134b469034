#include "runtime/integration/hub/authors.hpp"

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

json::Value RecordVersion::value() const {
  return record.tombstone ? json::Value{}
                          : json::parse(record.value.view()).value_or(json::Value{});
}

std::optional<RecordVersion> version_at(const record::StateReader& view,
                                        const std::string& collection, const std::string& key,
                                        record::Revision revision) {
  auto found = view.find_record(collection, key);
  if (found && found->revision > revision) {
    found.reset();
    view.scan_history(collection, key, revision, [&found](const record::Record& old) {
      found = old;
      return false;
    });
  }
  if (!found) return std::nullopt;
  return RecordVersion{collection, key, *std::move(found)};
}

std::optional<RecordVersion> version_before(const record::StateReader& view,
                                            const RecordVersion& version) {
  return version_at(view, version.collection, version.key, version.record.revision - 1);
}

// The records that a message produces are written in the same commit as the message's row in the
// inbox collection. If the version's commit contains an inbox row, the author is therefore a
// message. The commit may contain several inbox rows, but any of them will do, because all its
// messages come from one fetch from the source.
Author author_of(const record::StateReader& view, const RecordVersion& version) {
  std::string message;
  view.scan_commits(version.record.revision - 1, [&](const record::Commit& commit) {
    if (commit.revision != version.record.revision) return false;
    for (const record::Change& change : commit.changes)
      if (change.collection == hub::inbox) message = change.key;
    return false;
  });
  if (!message.empty()) {
    const auto row = record::find_value(view, hub::inbox, message);
    if (!row || row->find(read_again_member) == nullptr) return Author::message;
    return json::flag_at(*row, read_again_member) ? Author::recovered_message : Author::new_message;
  }
  const auto before = version_before(view, version);
  return only_derives(version.collection, before ? before->value() : json::Value{}, version.value())
             ? Author::derivation
             : Author::client;
}

}  // namespace mainstay::integration
