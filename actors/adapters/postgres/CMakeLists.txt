mainstay_library(actors_adapters_postgres
  SOURCES connection.cpp hosts.cpp outbox_history.cpp outbox_order.cpp outbox_position.cpp outbox_reader.cpp postgres_adapter.cpp
          postgres_capabilities.cpp postgres_settings.cpp statements.cpp table_checks.cpp
  DEPENDS mainstay_actors_adapters_sql mainstay_base mainstay_integration
  PRIVATE_DEPENDS mainstay_sys mainstay_actors_adapters_common PkgConfig::LIBPQ)
