# Compiles and lints the Java client. Its behavior is tested in tests/system/conformance.
mainstay_add_test(client_java_build_test COMMAND clients/java/make ${CMAKE_CURRENT_BINARY_DIR})
mainstay_add_test(client_java_style_test ENVIRONMENT JAVA_ARGS=-XX:TieredStopAtLevel=1
                  COMMAND checkstyle -c clients/java/checkstyle.xml clients/java/src tests/system/conformance/Driver.java)
