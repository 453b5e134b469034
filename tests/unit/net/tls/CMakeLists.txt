mainstay_test(tls_test
  SOURCES api_context_test.cpp certificates_test.cpp context_test.cpp digest_test.cpp distrust_test.cpp identity_test.cpp openssl_test.cpp
          signature_test.cpp stream_test.cpp
  DEPENDS mainstay_tls mainstay_sys OpenSSL::SSL OpenSSL::Crypto)
