mainstay_test(adapter_file_test
  SOURCES csv_test.cpp file_adapter_test.cpp file_kill_test.cpp file_rate_test.cpp formats_test.cpp xml_tags_test.cpp
          xml_test.cpp row_rules_test.cpp xlsx_test.cpp doubtful_files_test.cpp
  DEPENDS mainstay_actors_adapters_file mainstay_sys mainstay_rapidcheck PkgConfig::TOMLPLUSPLUS ZLIB::ZLIB)
mainstay_test(table_layouts_test SOURCES layouts_test.cpp
  DEPENDS mainstay_actors_adapters_file mainstay_tool PkgConfig::TOMLPLUSPLUS ZLIB::ZLIB)
