mainstay_library(workbook
  SOURCES cell_value.cpp package.cpp parts.cpp sheet.cpp spool.cpp table_reader.cpp workbook.cpp xml_stream.cpp
  DEPENDS mainstay_base mainstay_sys mainstay_text
  PRIVATE_DEPENDS fmt::fmt PkgConfig::EXPAT PkgConfig::LIBZIP PkgConfig::UTF8PROC)
