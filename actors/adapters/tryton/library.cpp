// The entry point of the Tryton adapter's shared library.
#include "actors/adapters/tryton/tryton_adapter.hpp"
#include "runtime/integration/adapter.hpp"

MAINSTAY_ADAPTERS(kinds) {
  using namespace mainstay::adapters;
  kinds.add("tryton", make_tryton_adapter, describe_tryton_adapter);
}
