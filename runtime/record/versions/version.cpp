#include "runtime/record/versions/version.hpp"

#include "runtime/record/state.hpp"
#include "runtime/record/versions/forms_differ.hpp"

namespace mainstay::record {

Result<void> check_floor(ClusterVersion to) {
  if (to >= version_floor) return {};
  return fail(Errc::conflict,
              "cannot change the cluster version to " + std::to_string(to) +
                  ": this release needs version " + std::to_string(version_floor) +
                  " or later. To go further back, downgrade to release 0.9.0 first");
}

bool convert(Record& record, RecordForms forms, ClusterVersion from, ClusterVersion to) {
  bool is_lossy = false;
  // `forms[0]` converts between versions 1 and 2, so version N has the index N - 2.
  for (; from < to; ++from) forms[from - 1].take(record, NodeId{});
  for (; from > to; --from) is_lossy = forms[from - 2].leave(record) || is_lossy;
  return is_lossy;
}

std::uint64_t count_lossy(const StateReader& state, RecordForms forms, ClusterVersion from,
                          ClusterVersion to) {
  std::uint64_t count = 0;
  if (to >= from || !forms_differ(forms, from, to)) return count;
  const auto examine = [&](std::string_view, std::string_view, Record record) {
    count += convert(record, forms, from, to) ? 1 : 0;
    return true;
  };
  state.scan_all_records(examine);
  state.scan_all_history(examine);
  return count;
}

}  // namespace mainstay::record
