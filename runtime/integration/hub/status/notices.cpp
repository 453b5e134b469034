#include "runtime/integration/hub/status/notices.hpp"

#include <map>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

namespace {

constexpr std::size_t notice_text_bytes_max = 1'000;
constexpr std::string_view dismissed_row_start = R"({"dismissed":)";

std::string notice_prefix(std::string_view adapter) {
  return "%notice/" + std::string{adapter} + "/";
}

std::string notice_key(std::string_view adapter, const Notice& notice) {
  return notice_prefix(adapter) + key_part(notice.kind) + "/" + key_part(notice.document);
}

// Returns the notice as it would be stored. Storing replaces invalid UTF-8, so only this form can
// be compared with an existing row.
json::Value stored_notice(const Notice& notice) {
  const Notice cut{notice.kind, notice.document.substr(0, notice_text_bytes_max),
                   notice.detail.substr(0, notice_text_bytes_max)};
  return json::parse(put_action(hub::states, "", to_value(cut)).value.view()).value();
}

// A dismissed notice is replaced by the hash of its text, so that the same text is not shown again.
json::Value dismissed_row(std::string_view detail) {
  return json::Value::object({{"dismissed", json::Value::string(hex_of(xxh3_128(detail)))}});
}

}  // namespace

json::Value to_value(const Notice& notice) {
  return json::Value::object({{"kind", json::Value::string(notice.kind)},
                              {"document", json::Value::string(notice.document)},
                              {"detail", json::Value::string(notice.detail)}});
}

std::vector<record::Action> notice_changes(const record::StateReader& view,
                                           std::string_view adapter,
                                           const std::vector<Notice>& notices,
                                           std::string_view whole_kind) {
  std::map<std::string, const Notice*> wanted;  // A null pointer withdraws the notice.
  if (!whole_kind.empty())
    scan_rows(view, hub::states, notice_prefix(adapter) + key_part(whole_kind) + "/",
              [&wanted](std::string_view key, const json::Value&) {
                wanted.emplace(key, nullptr);
                return true;
              });
  for (const Notice& notice : notices)
    wanted[notice_key(adapter, notice)] = notice.detail.empty() ? nullptr : &notice;
  std::vector<record::Action> actions;
  for (const auto& [key, notice] : wanted) {
    const auto before = find_value(view, hub::states, key);
    if (notice == nullptr) {
      if (before) actions.push_back(record::remove_action(hub::states, key));
      continue;
    }
    const json::Value row = stored_notice(*notice);
    const std::string detail = text_of(row, "detail");
    if (!before || (text_of(*before, "detail") != detail && *before != dismissed_row(detail)))
      actions.push_back(put_action(hub::states, key, row));
  }
  return actions;
}

Result<Step> report_notices(cluster::Port& port, const AdapterEpoch& epoch,
                            const std::vector<Notice>& notices, std::string_view whole_kind) {
  ActionGroups groups;
  {
    TRY_ASSIGN(const auto view, port.view());
    for (record::Action& action : notice_changes(*view, epoch.adapter, notices, whole_kind))
      groups.push_back({std::move(action)});
  }
  return commit_groups(port, epoch, std::move(groups));
}

void scan_notices(const record::StateReader& view, std::string_view adapter, std::string_view after,
                  const std::function<bool(std::string_view id, const Notice&)>& visit) {
  const std::string prefix = notice_prefix(adapter);
  view.scan_records(
      hub::states, prefix, after.empty() ? "" : prefix + std::string{after},
      [&](std::string_view key, const record::Record& record) {
        if (record.tombstone || record.value.view().starts_with(dismissed_row_start)) return true;
        const json::Value row = json::parse(record.value.view()).value_or(json::Value{});
        return visit(key.substr(prefix.size()),
                     {text_of(row, "kind"), text_of(row, "document"), text_of(row, "detail")});
      });
}

std::vector<Notice> notices_of(const record::StateReader& view, std::string_view adapter,
                               std::size_t most) {
  std::vector<Notice> notices;
  scan_notices(view, adapter, "", [&](std::string_view, const Notice& notice) {
    notices.push_back(notice);
    return notices.size() < most;
  });
  return notices;
}

record::Action dismiss_notice(std::string_view adapter, std::string_view id, const Notice& notice) {
  return put_action(hub::states, notice_prefix(adapter) + std::string{id},
                    dismissed_row(notice.detail));
}

NoticeBoard notice_board(cluster::Port& port, const AdapterEpoch& epoch) {
  NoticeBoard board;
  board.sink = [&port, epoch](const std::vector<Notice>& notices,
                              std::string_view whole_kind) -> Result<void> {
    // Step::ended means that the adapter's epoch has ended. It is ignored here, because the
    // worker's own commit then fails too.
    const auto step = report_notices(port, epoch, notices, whole_kind);
    if (!step) return fail(Errc::unavailable, step.error().message);
    return {};
  };
  board.reader = [&port, epoch](std::string_view kind) -> Result<std::vector<std::string>> {
    TRY_ASSIGN(const auto view, port.view());
    std::vector<std::string> documents;
    scan_notices(*view, epoch.adapter, key_part(kind) + "/",
                 [&](std::string_view, const Notice& notice) {
                   if (notice.kind == kind) documents.push_back(notice.document);
                   return notice.kind == kind;
                 });
    return documents;
  };
  return board;
}

}  // namespace mainstay::integration
