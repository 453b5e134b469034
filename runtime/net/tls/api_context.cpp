#include "runtime/net/tls/api_context.hpp"

#include <algorithm>
#include <array>

#include <arpa/inet.h>

#include "runtime/base/assert.hpp"
#include "runtime/net/tls/distrust.hpp"
#include "runtime/net/tls/files.hpp"
#include "runtime/net/tls/openssl.hpp"

namespace mainstay::tls {

namespace {

// The ALPN list, in which each protocol name follows its length.
constexpr std::array<unsigned char, 9> protocols{8, 'h', 't', 't', 'p', '/', '1', '.', '1'};

// Applies the protocol versions, ciphers and modes that the API's server and clients share.
bool restrict_api(SSL_CTX& context) {
  SSL_CTX_set_session_cache_mode(&context, SSL_SESS_CACHE_OFF);  // Sessions resume only by ticket.
  SSL_CTX_set_options(&context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION);
  // SSL_MODE_RELEASE_BUFFERS frees the record buffers of idle connections.
  SSL_CTX_set_mode(&context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                                 SSL_MODE_RELEASE_BUFFERS);
  return SSL_CTX_set_min_proto_version(&context, TLS1_2_VERSION) == 1 &&
         SSL_CTX_set_cipher_list(&context, "ECDHE+AESGCM:ECDHE+CHACHA20") == 1;
}

// The ALPN callback. It rejects a client that offers only protocols other than HTTP/1.1.
int choose_protocol(SSL*, const unsigned char** chosen, unsigned char* chosen_size,
                    const unsigned char* offered, unsigned offered_size, void*) {
  unsigned char* found = nullptr;
  const int result = SSL_select_next_proto(&found, chosen_size, protocols.data(), protocols.size(),
                                           offered, offered_size);
  *chosen = found;
  return result == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

bool is_address(const std::string& host) {
  std::array<unsigned char, 16> bytes{};
  return ::inet_pton(AF_INET, host.c_str(), bytes.data()) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), bytes.data()) == 1;
}

// Sets the SNI name. This is the macro SSL_set_tlsext_host_name without its C-style cast.
bool name_server(SSL& ssl, std::string host) {
  return SSL_ctrl(&ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data()) == 1;
}

}  // namespace

Result<std::shared_ptr<const ServerContext>> ServerContext::load(const ServerFiles& files) {
  TRY(require_file(files.certificate));
  TRY(require_file(files.key));
  ERR_clear_error();
  SslContextPtr context{SSL_CTX_new(TLS_server_method())};
  if (!context || !restrict_api(*context))
    return fail(Errc::internal, "cannot set up TLS: " + take_openssl_errors());
  SSL_CTX_set_alpn_select_cb(context.get(), choose_protocol, nullptr);
  TRY(load_pair(*context, files.certificate, files.key));
  const WallTime expires =
      std::min(expiry_of(*context), issuer_expiry_of(*context).value_or(WallTime::max()));
  return std::shared_ptr<const ServerContext>{new ServerContext{context.release(), expires}};
}

ServerContext::~ServerContext() {
  SSL_CTX_free(context_);
}

std::unique_ptr<Channel> ServerContext::accept(int socket) const {
  return std::make_unique<Channel>(shared_from_this(), context_, socket, Role::listener);
}

Result<std::unique_ptr<ServerContextSource>> ServerContextSource::open(ServerFiles files) {
  std::unique_ptr<ServerContextSource> source{new ServerContextSource{std::move(files)}};
  const std::lock_guard lock{source->mutex_};
  source->stamp_ = source->stamp();
  TRY(source->load());
  return source;
}

std::shared_ptr<const ServerContext> ServerContextSource::current() const {
  const std::lock_guard lock{mutex_};
  return context_;
}

void ServerContextSource::refresh() {
  const std::lock_guard lock{mutex_};
  std::string now = stamp();
  if (now == stamp_) return;
  stamp_ = std::move(now);
  const auto loaded = load();
  log_renewal("the API certificate", context_->expires(), loaded ? "" : loaded.error().message);
}

// OpenSSL generates a ticket key for each context, so loading another context rotates the key.
bool ServerContextSource::renew_tickets() {
  const std::lock_guard lock{mutex_};
  return load().has_value();
}

Result<void> ServerContextSource::reload() {
  const std::lock_guard lock{mutex_};
  stamp_ = stamp();
  auto loaded = load();
  log_renewal("the API certificate", context_->expires(), loaded ? "" : loaded.error().message);
  return loaded;
}

std::string ServerContextSource::stamp() const {
  return stamp_of(files_.certificate) + "/" + stamp_of(files_.key);
}

Result<void> ServerContextSource::load() {
  TRY_ASSIGN(context_, ServerContext::load(files_));
  return {};
}

Result<std::shared_ptr<const ClientContext>> ClientContext::load(
    const std::filesystem::path& authority) {
  return load(authority, "the CA file");
}

Result<std::shared_ptr<const ClientContext>> ClientContext::load(
    const std::filesystem::path& authority, std::string setting) {
  if (!authority.empty()) TRY(require_file(authority));
  ERR_clear_error();
  SslContextPtr context{SSL_CTX_new(TLS_client_method())};
  if (!context || !restrict_api(*context) ||
      SSL_CTX_set_alpn_protos(context.get(), protocols.data(), protocols.size()) != 0)
    return fail(Errc::internal, "cannot set up TLS: " + take_openssl_errors());
  // note_distrust() records why a certificate was rejected, for the error message.
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, note_distrust);
  const bool trusted = authority.empty() ? SSL_CTX_set_default_verify_paths(context.get()) == 1
                                         : SSL_CTX_load_verify_locations(
                                               context.get(), authority.c_str(), nullptr) == 1;
  if (!trusted) return bad_file(authority, "cannot be used as a CA certificate");
  return std::shared_ptr<const ClientContext>{
      new ClientContext{context.release(), std::move(setting)}};
}

ClientContext::ClientContext(ssl_ctx_st* context, std::string setting)
    : context_{context}, setting_{std::move(setting)} {
  name_ca_setting(*context_, setting_);
}

ClientContext::~ClientContext() {
  SSL_CTX_free(context_);
}

std::unique_ptr<Channel> ClientContext::dial(int socket, const std::string& host) const {
  auto channel = std::make_unique<Channel>(shared_from_this(), context_, socket, Role::dialler);
  X509_VERIFY_PARAM* wanted = SSL_get0_param(channel->ssl());
  const bool set = is_address(host)
                       ? X509_VERIFY_PARAM_set1_ip_asc(wanted, host.c_str()) == 1
                       : X509_VERIFY_PARAM_set1_host(wanted, host.c_str(), host.size()) == 1 &&
                             name_server(*channel->ssl(), host);
  ASSERT_MSG(set, "a host that was connected to is a name or an address");
  return channel;
}

}  // namespace mainstay::tls
