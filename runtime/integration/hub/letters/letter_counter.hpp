// How many dead letters of an adapter are open, for those who ask again and again. The bodies may
// be many and large, so a letter is read once, and again only when it has changed. Thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/integration/hub/row_feed.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

class LetterCounter {
 public:
  struct Open {
    std::size_t in = 0, out = 0;     // wait for people
    std::size_t to_be_tried = 0;     // of what came in
    std::string oldest_to_be_tried;  // when it parked; "": none
  };
  Open count(const record::StateReader& view, const std::string& adapter);

 private:
  struct Letter {
    bool is_in = false;
    bool is_tried = false;
    std::string parked;
  };
  struct Adapter {
    explicit Adapter(const std::string& name);
    void take(std::string_view key, const json::Value& row);

    RowFeed feed;
    std::map<std::string, Letter, std::less<>> letters;
  };

  std::mutex mutex_;
  std::map<std::string, Adapter> adapters_;
};

}  // namespace mainstay::integration
