#include "runtime/tool/restore/restore_period.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "runtime/integration/hub/derived.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/restore/restore_history.hpp"

namespace mainstay::tool {

namespace {

bool was_absent(const Past& past, const std::string& key) {
  return std::ranges::binary_search(past.created, key) ||
         std::ranges::binary_search(past.vanished, key);
}

bool has_same_content(const std::string& collection, const json::Value& value,
                      const std::string& text) {
  const auto other = json::parse(text);
  return other && (*other == value || integration::only_derives(collection, value, *other));
}

}  // namespace

std::vector<std::string> limit_to_period(const std::string& collection, Past& begin,
                                         const Past& end, std::vector<RecordToRestore>& records) {
  std::vector<std::string> changed_again;
  std::erase_if(records, [&](const RecordToRestore& record) {
    const auto at_end = end.earlier_values.find(record.key);
    if (at_end == end.earlier_values.end()) {
      if (!was_absent(end, record.key)) return false;
    } else {
      if (has_same_content(collection, at_end->second, record.then)) return true;
      if (has_same_content(collection, at_end->second, record.now)) return false;
    }
    changed_again.push_back(record.key);
    return true;
  });
  for (std::vector<std::string>* keys : {&begin.created, &begin.vanished})
    std::erase_if(*keys, [&end](const std::string& key) { return was_absent(end, key); });
  return changed_again;
}

void warn_of_later_writes(Run& run, const std::string& collection, std::uint64_t revision,
                          const std::vector<RecordToRestore>& records) {
  if (records.empty()) return;
  std::set<std::string> keys;
  for (const RecordToRestore& record : records) keys.insert(record.key);
  std::uint64_t writes = 0;
  std::string newest;
  const auto count_write = [&](const json::Value& change) {
    if (!keys.contains(text_of(change, "key"))) return;
    ++writes;
    newest = text_of(change, "time");
  };
  // With a backup, the revision can be unknown, or older than the cluster's history.
  const bool is_counted =
      revision != 0 && each_change(run, collection, revision, count_write) && writes >= keys.size();
  print_notice(
      run, fmt::format("this undoes {} after the restore point{}, including correct ones. To undo "
                       "only one period, add --until TIME",
                       is_counted ? count_text(writes, "write")
                                  : "at least " + count_text(keys.size(), "write"),
                       is_counted ? " (the last at " + newest + ")" : ""));
}

}  // namespace mainstay::tool
