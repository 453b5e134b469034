#include "bench/load/dialect.hpp"

#include <iterator>

#include <boost/beast/core/detail/base64.hpp>
#include <fmt/format.h>

#include "bench/load/session.hpp"

namespace mainstay::bench {

namespace {

std::string post(std::string_view host, std::string_view path, const std::string& body) {
  return fmt::format(
      "POST {} HTTP/1.1\r\nHost: {}\r\nContent-Type: application/json\r\nContent-Length: "
      "{}\r\n\r\n{}",
      path, host, body.size(), body);
}

// Returns the quote character to put around a value. A generated order is already a JSON object,
// but a value of plain letters must become a JSON string.
std::string_view quote_for(std::string_view value) {
  return value.starts_with('{') ? "" : "\"";
}

// Returns the value of the Host header. If there is a token, the Authorization header is appended.
std::string host_and_token(std::string_view host, std::string_view token) {
  if (token.empty()) return std::string{host};
  return fmt::format("{}\r\nAuthorization: Bearer {}", host, token);
}

class Mainstay final : public Dialect {
 public:
  Mainstay(std::string_view host, std::string_view token) : host_{host_and_token(host, token)} {}

  std::string write_request(std::uint64_t key, std::string_view value,
                            std::string_view idempotency_key) const override {
    const std::string_view quote = quote_for(value);
    return fmt::format(
        "PUT /v1/collections/bench/records/{} HTTP/1.1\r\nHost: {}{}{}\r\nContent-Type: "
        "application/json\r\nContent-Length: {}\r\n\r\n{}{}{}",
        key_name(key), host_,
        idempotency_key.empty() ? "" : "\r\nIdempotency-Key: ", idempotency_key,
        value.size() + 2 * quote.size(), quote, value, quote);
  }

  std::string read_request(std::uint64_t key) const override {
    return fmt::format("GET /v1/collections/bench/records/{} HTTP/1.1\r\nHost: {}\r\n\r\n",
                       key_name(key), host_);
  }

  std::string write_many_request(std::uint64_t first, std::uint64_t count,
                                 const NextValue& next_value) const override {
    std::string body = R"({"operations":[)";
    for (std::uint64_t i = 0; i < count; ++i) {
      const std::string_view value = next_value();
      fmt::format_to(std::back_inserter(body),
                     R"({0}{{"put":{{"collection":"bench","key":"{1}","value":{2}{3}{2}}}}})",
                     i == 0 ? "" : ",", key_name(first + i), quote_for(value), value);
    }
    body += "]}";
    return post(host_, "/v1/batch", body);
  }

  bool read_done(unsigned status) const override { return status == 200 || status == 404; }

 private:
  std::string host_;
};

// Calls an actor with a POST request. The same request works for Mainstay and for Restate.
class ActorCall final : public Dialect {
 public:
  ActorCall(std::string_view host, std::string_view token, std::string_view path)
      : host_{host_and_token(host, token)}, path_{path} {}

  std::string write_request(std::uint64_t key, std::string_view value,
                            std::string_view idempotency_key) const override {
    return post(idempotency_key.empty()
                    ? host_
                    : fmt::format("{}\r\nIdempotency-Key: {}", host_, idempotency_key),
                path_of(key), fmt::format("{0}{1}{0}", quote_for(value), value));
  }

  std::string read_request(std::uint64_t key) const override {
    return post(host_, path_of(key), "null");
  }

  bool read_done(unsigned status) const override { return status == 200; }

 private:
  std::string path_of(std::uint64_t key) const {
    const std::size_t at = path_.find("{}");
    return at == std::string::npos ? path_ : std::string{path_}.replace(at, 2, key_name(key));
  }

  std::string host_, path_;
};

class Etcd final : public Dialect {
 public:
  explicit Etcd(std::string_view host) : host_{host} {}

  std::string write_request(std::uint64_t key, std::string_view value,
                            std::string_view) const override {
    return post(
        host_, "/v3/kv/put",
        fmt::format(R"({{"key":"{}","value":"{}"}})", base64(key_name(key)), base64(value)));
  }

  std::string read_request(std::uint64_t key) const override {
    return post(host_, "/v3/kv/range", fmt::format(R"({{"key":"{}"}})", base64(key_name(key))));
  }

  bool read_done(unsigned status) const override { return status == 200; }

 private:
  static std::string base64(std::string_view raw) {
    namespace codec = boost::beast::detail::base64;
    std::string text(codec::encoded_size(raw.size()), '\0');
    text.resize(codec::encode(text.data(), raw.data(), raw.size()));
    return text;
  }

  std::string host_;
};

}  // namespace

std::string Dialect::write_many_request(std::uint64_t, std::uint64_t, const NextValue&) const {
  return {};
}

std::unique_ptr<Dialect> make_dialect(std::string_view name, std::string_view host,
                                      std::string_view token, std::string_view path) {
  if (name == "call") return std::make_unique<ActorCall>(host, token, path);
  if (name == "mainstay") return std::make_unique<Mainstay>(host, token);
  if (name == "etcd") return std::make_unique<Etcd>(host);
  return nullptr;
}

}  // namespace mainstay::bench
