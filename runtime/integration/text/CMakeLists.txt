mainstay_library(text
  SOURCES charset.cpp decoder.cpp documents.cpp encoding.cpp row.cpp shape.cpp sheet_table.cpp source.cpp table.cpp
          header.cpp report_rows.cpp damage.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS fmt::fmt)
