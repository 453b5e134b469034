#include "actors/admin/report_book.hpp"

#include <utility>

namespace mainstay::admin {

void ReportBook::link_up(NodeId node, BootId boot, const std::string& release) {
  cluster::Heard& heard = reports_[node];
  if (heard.latest && heard.latest->view.boot != boot) {
    heard = {};
    recent_.erase(node);
  }
  heard.linked = true;
  heard.release = release;
}

void ReportBook::link_down(NodeId node) {
  reports_[node].linked = false;
}

void ReportBook::add(NodeId node, cluster::NodeReport report, MonotonicTime now) {
  std::deque<Entry>& recent = recent_[node];
  // After a long gap, the old reports are dropped, so that changes during the gap do not appear to
  // be recent.
  if (!recent.empty() && now - recent.back().received > cluster::report_age_max) recent.clear();
  recent.push_back({now, std::make_shared<const cluster::NodeReport>(std::move(report))});
  // Drops old reports. Among the reports that are at least `report_comparison_span` old, only the
  // newest is kept, so that the latest report can be compared with it.
  const auto is_earlier = [now](const Entry& entry) {
    return now - entry.received >= cluster::report_comparison_span;
  };
  while (recent.size() > 1 && is_earlier(recent[1])) recent.pop_front();
  cluster::Heard& heard = reports_[node];
  heard.latest = recent.back().report;
  heard.received = now;
  heard.earlier = is_earlier(recent.front()) ? recent.front().report : nullptr;
}

}  // namespace mainstay::admin
