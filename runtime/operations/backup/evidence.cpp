#include "runtime/operations/backup/evidence.hpp"

#include "runtime/operations/backup/format/short_time.hpp"

namespace mainstay::backup {

Result<std::string> keep_evidence(Storage& storage, ClusterId cluster, WallTime at,
                                  const json::Value& evidence, const Sign& sign) {
  std::string name = to_string(cluster) + "/evidence/" + short_millis(at) + ".json";
  const std::string text = json::to_text(evidence) + "\n";
  // The signature is written first, so that a visible report always has its signature.
  if (sign) {
    TRY_ASSIGN(const std::string signature, sign(text));
    if (!signature.empty()) TRY(storage.put(name + ".p7s", signature));
  }
  TRY(storage.put(name, text));
  return name;
}

}  // namespace mainstay::backup
