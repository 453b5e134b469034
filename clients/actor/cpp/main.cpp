#include "handlers.hpp"

int main() {
  return mainstay::actor::serve({make_kind()});
}
