// The work that the hub or a person still has to do for records, which rules out their purge. Pure.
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
  // `adapters` names all that may run again, and `undefined` those of them that no node defines.
  // Errors: conflict, if there is too much open work to tell which records it concerns.
  static Result<OpenWork> read(const record::StateReader& view, const Definitions& definitions,
                               const std::set<std::string>& adapters,
                               std::set<std::string> undefined = {});

  // Returns why the record must stay, or "". `number` is its business number, or "".
  std::string about(const RecordVersion& version, const std::string& number) const;

 private:
  void read_exports(const record::StateReader& view, const Definitions& definitions,
                    const std::string& adapter);
  bool read_queues(const record::StateReader& view, const std::string& adapter);
  std::string held_by(const std::string& adapter, const char* what) const;

  std::set<std::string> undefined_;
  // By collection and adapter: the revision up to which it is exported.
  std::map<std::pair<std::string, std::string>, record::Revision> exported_;
  // By collection and key. Under the collection "" are the names that may mean any record.
  std::map<std::pair<std::string, std::string>, std::string> reasons_;
};

}  // namespace mainstay::integration
