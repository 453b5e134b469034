// An entry of the supervision tree below a service or the adapter host: an adapter, one of its
// workers, an actor that a service has spawned, or a worker process.
#pragma once

#include <cstdint>
#include <string>

namespace mainstay::cluster {

struct Branch {
  std::string name;
  std::string supervisor;  // The name of its parent in the tree.
  std::string state;
  std::uint64_t restarts = 0;
  // The reason why this adapter, worker, actor or process last ended, or empty.
  std::string last_end = {};
  std::uint64_t pid = 0;  // It is 0 unless this is a running process.
};

}  // namespace mainstay::cluster
