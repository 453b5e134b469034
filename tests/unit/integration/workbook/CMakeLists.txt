mainstay_test(workbook_test SOURCES cell_value_test.cpp spool_test.cpp workbook_test.cpp DEPENDS mainstay_workbook ZLIB::ZLIB)
