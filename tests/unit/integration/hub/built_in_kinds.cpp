#include "tests/unit/integration/hub/built_in_kinds.hpp"

#include "actors/adapters/edi/edi_adapter.hpp"
#include "actors/adapters/file/file_adapter.hpp"
#include "actors/adapters/http/http_adapter.hpp"
#include "actors/adapters/mqtt/mqtt_adapter.hpp"
#include "actors/adapters/odbc/odbc_adapter.hpp"
#include "actors/adapters/postgres/postgres_adapter.hpp"
#include "actors/adapters/tryton/tryton_adapter.hpp"

namespace mainstay::integration {

// The kinds have no factories, because the hub's tests bring their own adapters.
const AdapterKinds& built_in_kinds() {
  static const AdapterKinds all = [] {
    AdapterKinds kinds;
    kinds.add("edi", {}, adapters::describe_edi_adapter);
    kinds.add("file", {}, adapters::describe_file_adapter);
    kinds.add("http", {}, adapters::describe_http_adapter);
    kinds.add("mqtt", {}, adapters::describe_mqtt_adapter);
    kinds.add("odbc", {}, adapters::describe_odbc_adapter);
    kinds.add("postgres", {}, adapters::describe_postgres_adapter);
    kinds.add("tryton", {}, adapters::describe_tryton_adapter);
    return kinds;
  }();
  return all;
}

void use_kind(AdapterDefinition& definition, const std::string& kind, const std::string& settings) {
  definition.kind = kind;
  definition.settings = json::parse(settings).value();
  definition.capabilities = built_in_kinds().capabilities_of(kind, definition.settings);
}

}  // namespace mainstay::integration
