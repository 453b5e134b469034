mainstay_test(base_test
  SOURCES ascii_test.cpp bytes_test.cpp checksum_test.cpp decimal_test.cpp definition_table_test.cpp histogram_test.cpp ids_test.cpp
          json_items_test.cpp json_members_test.cpp json_test.cpp log_test.cpp random_test.cpp result_test.cpp stagger_test.cpp
          journal_test.cpp json_errors_test.cpp time_test.cpp time_text_test.cpp time_zone_test.cpp utf8_test.cpp
          backoff_test.cpp base64_test.cpp json_validate_test.cpp hex_test.cpp http_date_test.cpp json_fields_test.cpp url_test.cpp
  DEPENDS mainstay_base mainstay_rapidcheck Boost::json)
