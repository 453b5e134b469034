mainstay_test(adapter_http_test
  SOURCES answers_test.cpp body_text_test.cpp http_adapter_test.cpp http_calls_test.cpp kingdee_test.cpp links_test.cpp
          details_test.cpp login_test.cpp operations_test.cpp pages_test.cpp paging_test.cpp positions_test.cpp signature_test.cpp
          since_test.cpp transport_test.cpp webhook_test.cpp gateways_test.cpp absence_test.cpp
  DEPENDS mainstay_actors_adapters_http mainstay_http mainstay_integration mainstay_sys mainstay_tls
          OpenSSL::Crypto PkgConfig::TOMLPLUSPLUS)
