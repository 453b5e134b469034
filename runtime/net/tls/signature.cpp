#include "runtime/net/tls/signature.hpp"

#include <openssl/cms.h>

#include "runtime/net/tls/files.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::tls {

namespace {

using CmsPtr = std::unique_ptr<CMS_ContentInfo, Freer<CMS_ContentInfo_free>>;

// Adds the intermediate certificates, which follow the first certificate in the PEM text.
void add_chain(CMS_ContentInfo& signature, const std::string& pem) {
  const BioPtr bio{BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
  const auto next = [&bio] {
    return CertificatePtr{PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr)};
  };
  next();
  while (const CertificatePtr one = next()) CMS_add1_cert(&signature, one.get());
  take_openssl_errors();  // Reaching the end of the file leaves an error in the queue.
}

}  // namespace

Result<std::string> sign_text(const std::filesystem::path& certificate,
                              const std::filesystem::path& key, std::string_view text) {
  TRY_ASSIGN(const CertificatePtr signer, load_certificate(certificate));
  TRY_ASSIGN(const KeyPtr secret, load_key(key));
  const BioPtr content{BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))};
  const CmsPtr signature{CMS_sign(signer.get(), secret.get(), nullptr, content.get(),
                                  CMS_BINARY | CMS_DETACHED | CMS_NOSMIMECAP)};
  if (!signature) return bad_file(certificate, "cannot be used for signing");
  TRY_ASSIGN(const std::string pem, sys::read_file(certificate, pem_bytes_max));
  add_chain(*signature, pem);
  const BioPtr out{BIO_new(BIO_s_mem())};
  if (i2d_CMS_bio(out.get(), signature.get()) == 1) return bytes_of(*out);
  return bad_file(certificate, "cannot be used for signing");
}

}  // namespace mainstay::tls
