mainstay_test(text_test SOURCES decoder_test.cpp documents_test.cpp encoding_test.cpp table_test.cpp DEPENDS mainstay_text)
