// Stores the notices that an adapter reports to the operator, as the integration hub would.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

struct NoticeBoard {
  void take(const std::vector<integration::Notice>& notices) {
    for (const integration::Notice& notice : notices) {
      const std::string name = notice.kind + " " + notice.document;
      if (notice.detail.empty())
        all.erase(name);
      else
        all.insert(name);
    }
  }
  void connect(integration::ExtendedAdapter& adapter) {
    const auto sink = [this](const std::vector<integration::Notice>& notices,
                             std::string_view kind) {
      if (!kind.empty())
        std::erase_if(all, [kind](const std::string& name) { return name.starts_with(kind); });
      take(notices);
      return Result<void>{};
    };
    const auto reader = [this](std::string_view kind) -> Result<std::vector<std::string>> {
      std::vector<std::string> documents;
      for (const std::string& name : all)
        if (name.starts_with(kind)) documents.push_back(name.substr(kind.size() + 1));
      return documents;
    };
    adapter.take_notices({sink, reader});
  }

  std::set<std::string> all;  // Each element has the form "<kind> <document>".
};

}  // namespace mainstay::adapters
