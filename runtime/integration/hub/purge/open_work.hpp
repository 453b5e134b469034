// Collects the unfinished work that prevents records from being purged, such as pending operations,
// open dead letters and unexported changes. It only reads the view.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/definition.hpp"

namespace mainstay::integration {

class OpenWork {
 public:
  // `adapters` lists all adapters that may run again, and `undefined` those among them that no node
  // defines. Errors: conflict, if there is too much open work to check.
  static Result<OpenWork> read(const record::StateReader& view, const Definitions& definitions,
                               const std::set<std::string>& adapters,
                               std::set<std::string> undefined = {});

  // Returns why the record must not be purged, or "". `number` is its business number, such as an
  // order number, or "".
  std::string about(const RecordVersion& version, const std::string& number) const;

 private:
  void read_exports(const record::StateReader& view, const Definitions& definitions,
                    const std::string& adapter);
  // Records the adapter's open operations, discrepancies and dead letters. Returns false if there
  // are too many.
  bool read_queues(const record::StateReader& view, const std::string& adapter);
  // Returns the reason "adapter X has <what>", with advice if no node defines that adapter.
  std::string held_by(const std::string& adapter, const char* what) const;

  std::set<std::string> undefined_;
  // The revision up to which each collection is exported, by collection and adapter.
  std::map<std::pair<std::string, std::string>, record::Revision> exported_;
  // Why a record must stay, by collection and key. An entry with the collection "" holds a key or
  // business number that may refer to a record in any collection.
  std::map<std::pair<std::string, std::string>, std::string> reasons_;
};

}  // namespace mainstay::integration
