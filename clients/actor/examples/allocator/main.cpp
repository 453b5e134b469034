#include "allocator.hpp"

int main() {
  return mainstay::actor::serve({allocator::make_kind()});
}
