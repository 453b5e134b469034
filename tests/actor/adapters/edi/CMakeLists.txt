mainstay_test(adapter_edi_test
  SOURCES edi_adapter_test.cpp edi_examples_test.cpp edi_forms_test.cpp rejections_test.cpp
  DEPENDS mainstay_actors_adapters_edi mainstay_integration mainstay_sys PkgConfig::TOMLPLUSPLUS)
mainstay_test(adapter_sap_test
  SOURCES sap_examples_test.cpp
  DEPENDS mainstay_actors_adapters_file mainstay_integration mainstay_sys PkgConfig::TOMLPLUSPLUS)
