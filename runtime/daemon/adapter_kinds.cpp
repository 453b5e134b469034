#include "runtime/daemon/adapter_kinds.hpp"

#include "actors/adapters/edi/edi_adapter.hpp"
#include "actors/adapters/file/file_adapter.hpp"
#include "actors/adapters/http/http_adapter.hpp"
#include "actors/adapters/mqtt/mqtt_adapter.hpp"
#include "actors/adapters/odbc/odbc_adapter.hpp"
#include "actors/adapters/postgres/postgres_adapter.hpp"
#include "runtime/daemon/adapter_libraries.hpp"

namespace mainstay::daemon {

void add_built_in_kinds(integration::AdapterKinds& kinds) {
  kinds.add("edi", adapters::make_edi_adapter, adapters::describe_edi_adapter);
  kinds.add("file", adapters::make_file_adapter, adapters::describe_file_adapter);
  kinds.add("http", adapters::make_http_adapter, adapters::describe_http_adapter);
  kinds.add("mqtt", adapters::make_mqtt_adapter, adapters::describe_mqtt_adapter);
  kinds.add("odbc", adapters::make_odbc_adapter, adapters::describe_odbc_adapter);
  kinds.add("postgres", adapters::make_postgres_adapter, adapters::describe_postgres_adapter);
  add_shipped_kinds(kinds);
}

}  // namespace mainstay::daemon
