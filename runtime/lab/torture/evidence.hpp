// Collects the results of the torture test's checks, by the name of the check. The final verdict is
// made from them. For each check, it counts the examined items and the violations, and keeps the
// text of only the first few violations. Thread-safe.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace mainstay::torture {

// The number of violations per check whose text is kept.
inline constexpr std::size_t findings_kept_max = 20;

struct Check {
  std::string name;
  std::string unit;  // The kind of item that is examined, such as "calls" or "records".
  // The number of items that were examined.
  std::uint64_t examined = 0;
  // The number of violations. `findings` has the texts of the first ones.
  std::uint64_t wrong = 0;
  std::string note;  // One line of additional information.
  std::vector<std::string> findings;
  bool waived = false;  // True if the check had nothing to examine in this run.

  // A check that should have examined something but did not proves nothing, so it does not pass.
  bool passed() const { return wrong == 0 && (examined > 0 || waived); }
  std::string_view verdict() const { return wrong > 0 ? "FAIL" : (examined > 0 ? "PASS" : "NONE"); }
};

class Evidence {
 public:
  // Registers a check. The verdict lists the checks in the order of these calls. A registered check
  // that never examines anything does not pass.
  void expect(std::string_view name, std::string_view unit);
  // These functions count examined items, report a violation and set the note. The check must have
  // been registered with expect().
  void count_examined(std::string_view name, std::uint64_t count = 1);
  void wrong(std::string_view name, std::string finding);
  void note(std::string_view name, std::string note);
  // Lets a check pass although it examined nothing, because its situation did not occur in this
  // run.
  void waive(std::string_view name);

  std::vector<Check> checks() const;

 private:
  Check& find(std::string_view name);
  mutable std::mutex mutex_;
  std::vector<Check> checks_;
};

}  // namespace mainstay::torture
