mainstay_test(wire_test
  SOURCES command_codec_test.cpp frame_test.cpp log_codec_test.cpp row_codec_test.cpp seal_test.cpp sealed_message_test.cpp
          valid_commands_test.cpp
  DEPENDS mainstay_wire mainstay_schemas mainstay_rapidcheck)
