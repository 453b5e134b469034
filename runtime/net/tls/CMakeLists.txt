mainstay_library(tls
  SOURCES api_context.cpp certificates.cpp channel.cpp context.cpp digest.cpp distrust.cpp files.cpp identity.cpp jws.cpp
          openssl.cpp signature.cpp stream.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS mainstay_sys OpenSSL::SSL OpenSSL::Crypto)
