mainstay_library(actors_adapters_file
  SOURCES csv.cpp file_adapter.cpp file_capabilities.cpp formats.cpp row_rules.cpp xlsx.cpp xml.cpp xml_tags.cpp sheet_cells.cpp
  DEPENDS mainstay_base mainstay_text mainstay_workbook mainstay_integration mainstay_actors_adapters_folder
  PRIVATE_DEPENDS PkgConfig::PUGIXML)
