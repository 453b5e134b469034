#include "allocator.hpp"

int main() {
  return mainstay::actor::serve({make_allocator()});
}
