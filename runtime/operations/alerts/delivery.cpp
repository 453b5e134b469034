#include "runtime/operations/alerts/delivery.hpp"

#include <algorithm>
#include <string_view>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/remote/curl_handle.hpp"
#include "runtime/operations/alerts/formats.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::alerts {

namespace {

constexpr std::size_t problem_bytes_max = 400;

struct SmtpResponses {
  std::string first_rejection;
  std::vector<int> codes;
  remote::CurlHandle* curl = nullptr;  // It is non-null only during the transfer.
};

// Returns the recipients that got a temporary error (4xx). `codes` holds the SMTP response codes in
// order. The server sends one response per recipient, directly before its response 354 to DATA.
std::vector<std::string> deferred_among(const std::vector<std::string>& recipients,
                                        const std::vector<int>& codes) {
  const auto end = static_cast<std::size_t>(std::ranges::find(codes, 354) - codes.begin());
  std::vector<std::string> deferred;
  for (std::size_t i = 0; i < recipients.size() && recipients.size() <= end; ++i)
    if (codes[end - recipients.size() + i] / 100 == 4) deferred.push_back(recipients[i]);
  return deferred;
}

// The libcurl callback that records each SMTP response line. It is needed because libcurl reports
// only the number of an SMTP error, and no error at all if any recipient was accepted. Codes 500
// and 502 do not count as rejections. An old server responds to EHLO with them, and libcurl then
// falls back to HELO.
std::size_t keep_response(char* data, std::size_t size, std::size_t count, void* kept) {
  const std::string_view line{data, size * count};
  auto& [rejection, codes, curl] = *static_cast<SmtpResponses*>(kept);
  const int code = digits_at(line, 0, 3);
  // A '-' after the code marks a line that is not the last of its response.
  if (line.size() > 3 && line[3] != '-') codes.push_back(code);
  // Code 354 means that the server is ready for the mail's content.
  if (code == 354 && curl != nullptr)
    curl->set(CURLOPT_SERVER_RESPONSE_TIMEOUT, static_cast<long>(mail_time_max.count() / 1'000));
  if (rejection.empty() && code >= 400 && code != 500 && code != 502)
    rejection = trimmed(line, " \r\n");
  return line.size();
}

void prepare(remote::CurlHandle& curl, const Channel& channel, const std::stop_token& stop) {
  curl.limit(delivery_time_max, stop);
  if (!channel.ca_file.empty()) curl.set(CURLOPT_CAINFO, channel.ca_file.c_str());
  curl.receive(limits::mib);
}

// Returns the SMTP URL. libcurl uses the path of the URL as the host name for EHLO.
std::string mail_url(const Channel& channel) {
  const std::string host = sys::read_file("/proc/sys/kernel/hostname", 256).value_or("");
  return channel.url + "/" + greeting_name(host, channel.from);
}

// Makes one attempt to send the mail, using the SMTP login `mechanisms`.
Delivery submit_mail(const Channel& channel, const Message& message, const std::stop_token& stop,
                     const char* mechanisms, bool& is_login_denied) {
  const std::string mail = mail_of(channel, message);
  // It must outlive `curl`, which still writes to it while closing the connection.
  SmtpResponses responses;
  remote::CurlHandle curl;
  prepare(curl, channel, stop);
  curl.set(CURLOPT_URL, mail_url(channel).c_str());
  curl.set(CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(delivery_time_max.count()));
  // A message without notices is a test message.
  curl.set(
      CURLOPT_TIMEOUT_MS,
      static_cast<long>((message.notices.empty() ? test_mail_time_max : mail_time_max).count()));
  curl.set(CURLOPT_PROXY, "");
  // This timeout also limits the wait for the response to QUIT. keep_response() extends it once the
  // server is ready to receive the mail's content.
  curl.set(CURLOPT_SERVER_RESPONSE_TIMEOUT, static_cast<long>(delivery_time_max.count() / 1'000));
  if (channel.requires_tls) curl.set(CURLOPT_USE_SSL, static_cast<long>(CURLUSESSL_ALL));
  if (!channel.user.empty()) {
    curl.set(CURLOPT_LOGIN_OPTIONS, mechanisms);
    curl.set(CURLOPT_USERNAME, channel.user.c_str());
    curl.set(CURLOPT_PASSWORD, channel.secret.c_str());
  }
  curl.set(CURLOPT_MAIL_FROM, channel.from.c_str());
  for (const std::string& address : channel.to) curl.add(address);
  curl.set(CURLOPT_MAIL_RCPT, curl.lines());
  curl.set(CURLOPT_MAIL_RCPT_ALLLOWFAILS, 1L);
  curl.set(CURLOPT_HEADERFUNCTION, &keep_response);
  curl.set(CURLOPT_HEADERDATA, static_cast<void*>(&responses));
  curl.send(mail);
  responses.curl = &curl;
  const auto done = curl.perform();
  responses.curl = nullptr;
  is_login_denied = done.code == CURLE_LOGIN_DENIED;
  const std::string& rejection = responses.first_rejection;
  if (done.code == CURLE_OK)
    return {true, rejection.empty() ? "" : "the mail server rejected a recipient: " + rejection,
            deferred_among(channel.to, responses.codes)};
  if (!rejection.empty()) return {false, "the mail server responded: " + rejection};
  if (done.code == CURLE_USE_SSL_FAILED)
    return {false, "the mail server offers no STARTTLS. To send without it, set tls = \"none\""};
  return {false, done.why};
}

// Tries the plain login mechanisms first, and the hashed ones only if the login is denied. By
// default, libcurl would try only the strongest mechanism on offer, which often cannot work with a
// password. A plain login is safe, because a password is only ever sent over TLS.
Delivery send_mail(const Channel& channel, const Message& message, const std::stop_token& stop) {
  bool is_denied = false;
  Delivery plain = submit_mail(channel, message, stop, "AUTH=PLAIN;AUTH=LOGIN", is_denied);
  if (!is_denied) return plain;
  Delivery hashed =
      submit_mail(channel, message, stop, "AUTH=DIGEST-MD5;AUTH=CRAM-MD5;AUTH=NTLM", is_denied);
  return is_denied ? plain : hashed;
}

Delivery send_request(const Channel& channel, const Message& message, const std::stop_token& stop) {
  const WebRequest request = request_of(channel, message);
  remote::CurlHandle curl;
  prepare(curl, channel, stop);
  curl.set(CURLOPT_URL, request.url.c_str());
  curl.set(CURLOPT_USERAGENT, "Mainstay");
  curl.use_proxy(channel.proxy);
  for (const std::string& header : request.headers) curl.add(header);
  curl.set(CURLOPT_HTTPHEADER, curl.lines());
  if (!request.body.empty()) curl.set(CURLOPT_POSTFIELDS, request.body.c_str());
  if (const auto done = curl.perform(); done.code != CURLE_OK) return {false, done.why};
  const std::string rejection = rejection_in(channel, curl.status(), curl.take_received());
  return {rejection.empty(), rejection};
}

}  // namespace

std::string greeting_name(std::string host, const std::string& sender) {
  std::erase_if(host, [](char c) { return !is_alphanumeric(c) && c != '-' && c != '.'; });
  if (host.find('.') != std::string::npos) return host;
  return (host.empty() ? "mainstay" : host) + "." + sender.substr(sender.find('@') + 1);
}

Delivery deliver(const Channel& channel, const Message& message, const std::stop_token& stop) {
  Delivery result =
      (channel.kind == ChannelKind::email ? send_mail : send_request)(channel, message, stop);
  // libcurl's error text quotes an unusable proxy setting, including its password, so the setting
  // is removed from the text.
  if (const std::size_t at = result.problem.find(channel.proxy);
      !channel.proxy.empty() && at != std::string::npos)
    result.problem.replace(at, channel.proxy.size(), "proxy");
  result.problem = one_line(result.problem, problem_bytes_max);
  return result;
}

}  // namespace mainstay::alerts
