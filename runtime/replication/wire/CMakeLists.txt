# Of consensus only the value types are used, which are headers.
mainstay_library(wire
  SOURCES command_codec.cpp frame.cpp log_codec.cpp row_codec.cpp seal.cpp sealed_message.cpp
  DEPENDS mainstay_base mainstay_record
  PRIVATE_DEPENDS mainstay_schemas)
