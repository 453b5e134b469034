mainstay_library(actors_adapters_odbc
  SOURCES column.cpp connection.cpp dialect.cpp driver.cpp odbc_adapter.cpp odbc_settings.cpp poll_position.cpp polled_table.cpp poller.cpp
          relation.cpp window.cpp writer.cpp exact_cell.cpp polled_lines.cpp replacement.cpp attributes.cpp
          odbc_capabilities.cpp polled_groups.cpp polled_marks.cpp poller_marks.cpp
  DEPENDS mainstay_base mainstay_integration
  PRIVATE_DEPENDS mainstay_actors_adapters_common mainstay_actors_adapters_sql mainstay_config mainstay_sys PkgConfig::ODBC)
