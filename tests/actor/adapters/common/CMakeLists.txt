mainstay_test(adapter_common_test
  SOURCES settings_test.cpp
  DEPENDS mainstay_actors_adapters_common)
