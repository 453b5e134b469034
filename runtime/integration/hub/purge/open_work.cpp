#include "runtime/integration/hub/purge/open_work.hpp"

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/regions/conflicts.hpp"

namespace mainstay::integration {

using json::Value;

std::string OpenWork::held_by(const std::string& adapter, const char* what) const {
  std::string reason = "adapter " + adapter + " has " + what;
  if (undefined_.contains(adapter))
    reason +=
        ". No node has its definition. If it is retired, run `mainstay flow pause " + adapter + "`";
  return reason;
}

void OpenWork::read_exports(const record::StateReader& view, const Definitions& definitions,
                            const std::string& adapter) {
  // Records up to which revision the adapter has exported a collection. The same position applies
  // to the records from which that collection's derived fields are computed, such as the shipments
  // of orders.
  const auto note = [&](const std::string& collection, record::Revision revision) {
    exported_[{collection, adapter}] = revision;
    exported_[{std::string{facts_of(collection)}, adapter}] = revision;
  };
  const record::Revision position = export_position(view, adapter).revision;
  for (const auto& definition : definitions.usable) {
    if (definition->name != adapter) continue;
    for (const ExportDefinition& exported : definition->exports)
      note(exported.collection, position);
    // An added export has not processed any existing record yet.
    for (const ExportDefinition* added : added_exports(view, *definition))
      note(added->collection, 0);
    return;
  }
  // This node lacks the definition, so the stored position row names the exported collections.
  const Value saved = find_value(view, hub::positions, adapter + "/feed").value_or(Value{});
  for (const Value& collection : json::items_at(saved, "exports"))
    note(collection.text(), position);
}

bool OpenWork::read_queues(const record::StateReader& view, const std::string& adapter) {
  constexpr std::size_t rows_max = 10'000;
  std::size_t rows = 0;
  const auto each = [&](const char* collection, const auto& take) {
    scan_open(view, collection, adapter,
              [&](std::string_view, const Value& row, const record::Record&) {
                take(row);
                return ++rows < rows_max;
              });
  };
  const auto note_source = [this](const Value& effect, const std::string& reason) {
    if (const Value* source = effect.find("source"))
      reasons_[{text_of(*source, "collection"), text_of(*source, "key")}] = reason;
  };
  each(hub::effects,
       [&](const Value& row) { note_source(row, held_by(adapter, "not delivered it yet")); });
  each(hub::discrepancies, [&](const Value& row) {
    reasons_[{"", text_of(row, "key")}] = held_by(adapter, "an open discrepancy about it");
  });
  each(hub::letters, [&](const Value& row) {
    const std::string reason = held_by(adapter, "an open dead letter about it");
    for (const char* name : {"subject", "trace"}) reasons_[{"", text_of(row, name)}] = reason;
    if (text_of(row, "direction") != "out") return;
    if (const auto effect = find_value(view, hub::effects, effect_key(adapter, text_of(row, "id"))))
      note_source(*effect, reason);
  });
  return rows < rows_max;
}

Result<OpenWork> OpenWork::read(const record::StateReader& view, const Definitions& definitions,
                                const std::set<std::string>& adapters,
                                std::set<std::string> undefined) {
  OpenWork work;
  work.undefined_ = std::move(undefined);
  for (const std::string& adapter : adapters) {
    work.read_exports(view, definitions, adapter);
    if (!work.read_queues(view, adapter))
      return fail(Errc::conflict,
                  "cannot purge, because adapter " + adapter +
                      " has too many pending operations, dead letters or discrepancies to check. "
                      "Try again when its queues are shorter");
  }
  namespace mail = cluster::mail;
  for (const std::string& kind : mail::stored_kinds(view))
    mail::scan(view, kind, queue_prefix(mail::Lane::dead),
               [&](std::string_view, std::string_view name) {
                 // Only dead letters about a change to a record that the actor follows are
                 // relevant. Their sender is "<collection>/<key>".
                 if (mail::is_sent(name)) return true;
                 const std::string from =
                     mail::find(view, kind, std::string{name}).value_or(mail::Row{}).sender;
                 if (const std::size_t slash = from.find('/'); slash != std::string::npos)
                   work.reasons_[{from.substr(0, slash), from.substr(slash + 1)}] =
                       "it has an open dead letter at the actor kind " + kind;
                 return true;
               });
  record::scan_conflicts(view, "open", [&work](const record::Conflict& conflict) {
    work.reasons_[{conflict.collection, conflict.key}] = "it has an undecided conflict";
    return true;
  });
  return work;
}

// Returns the first reason that prevents the record's purge, or "". It looks in this order for:
//
//   1. Open work that names the record's collection and key.
//   2. A dead letter or discrepancy that names no collection. It may refer to the record by its
//      key, by its business number, or as "<collection>:<key>".
//   3. An adapter that has not exported this version. `names` is a collection and an adapter.
std::string OpenWork::about(const RecordVersion& version, const std::string& number) const {
  if (const auto found = reasons_.find({version.collection, version.key}); found != reasons_.end())
    return found->second;
  for (const std::string& name :
       {version.key, number, version.collection + ":" + key_part(version.key)})
    if (const auto found = reasons_.find({"", name}); found != reasons_.end() && !name.empty())
      return found->second;
  for (const auto& [names, revision] : exported_)
    if (names.first == version.collection && revision < version.record.revision)
      return held_by(names.second, "not exported it yet");
  return "";
}

}  // namespace mainstay::integration
