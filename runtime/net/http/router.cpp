#include "runtime/net/http/router.hpp"

#include <algorithm>

#include <boost/container/static_vector.hpp>

#include "runtime/base/assert.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::http {

namespace {

// No pattern has this many segments, so a longer path is not split further and matches nothing.
constexpr std::size_t segments_max = 16;

using Segments = boost::container::static_vector<std::string_view, segments_max>;

// REQUIRES: the path starts with '/'.
Segments split(std::string_view path) {
  Segments segments;
  if (path.size() == 1) return segments;
  path.remove_prefix(1);
  while (segments.size() < segments_max) {
    const auto slash = path.find('/');
    segments.push_back(path.substr(0, slash));
    if (slash == std::string_view::npos) break;
    path.remove_prefix(slash + 1);
  }
  return segments;
}

bool is_capture(std::string_view segment) {
  return segment.size() > 2 && segment.front() == '{' && segment.back() == '}';
}

// Decodes captures and query into the request.
Result<void> decode(Request& request, const std::vector<std::string>& pattern,
                    const Segments& segments) {
  request.captures.reserve(2);
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (!pattern[i].empty()) continue;
    TRY_ASSIGN(std::string capture, percent_decode(segments[i]));
    request.captures.push_back(std::move(capture));
  }
  const std::string_view target{request.target};
  const auto question = target.find('?');
  if (question == std::string_view::npos) return {};
  TRY_ASSIGN(request.query, parse_query(target.substr(question + 1)));
  return {};
}

}  // namespace

void Router::add(Method method, std::string_view pattern, Handler handler) {
  ASSERT_MSG(!pattern.empty() && pattern.front() == '/', "a pattern starts with '/'");
  auto at = std::find_if(resources_.begin(), resources_.end(),
                         [&](const Resource& known) { return known.pattern == pattern; });
  if (at == resources_.end()) {
    Resource resource;
    resource.pattern = pattern;
    for (std::string_view segment : split(pattern))
      resource.segments.emplace_back(is_capture(segment) ? std::string_view{} : segment);
    at = resources_.insert(resources_.end(), std::move(resource));
  }
  for (const auto& known : at->handlers) ASSERT_MSG(known.first != method, "a route is added once");
  at->handlers.emplace_back(method, std::move(handler));
}

std::size_t Router::find(std::string_view path) const {
  if (!path.starts_with('/')) return resources_.size();
  const Segments segments = split(path);
  for (const Resource& resource : resources_) {
    if (resource.segments.size() != segments.size()) continue;
    const bool matches = std::equal(segments.begin(), segments.end(), resource.segments.begin(),
                                    [](std::string_view given, const std::string& wanted) {
                                      return wanted.empty() ? !given.empty() : given == wanted;
                                    });
    if (matches) return static_cast<std::size_t>(&resource - resources_.data());
  }
  return resources_.size();
}

void Router::operator()(Request request, const Responder& responder) const {
  const std::size_t found = find(request.path());
  dispatch(found, std::move(request), responder);
}

void Router::dispatch(std::size_t found, Request request, const Responder& responder) const {
  const std::string_view path = request.path();
  if (path.empty() || path.front() != '/') {
    responder.answer(
        problem(Error{Errc::invalid_argument,
                      "the URL in the request line must be a path that starts with '/'"}));
    return;
  }
  const auto refusal = [path](const Error& error) {
    ProblemDetails details;
    details.instance = path;
    return problem(error, details);
  };
  if (found == resources_.size()) {
    responder.answer(refusal(Error{
        Errc::not_found, "there is no resource at this path. See /v1/openapi.json for all paths"}));
    return;
  }
  const Resource* resource = &resources_.at(found);
  const Method wanted = request.method == Method::head ? Method::get : request.method;
  auto at = std::find_if(resource->handlers.begin(), resource->handlers.end(),
                         [&](const auto& known) { return known.first == wanted; });
  if (at == resource->handlers.end()) {
    std::string allow;
    for (const auto& [method, handler] : resource->handlers) {
      allow += (allow.empty() ? "" : ", ") + std::string{to_string(method)};
      if (method == Method::get) allow += ", HEAD";
    }
    Response response =
        refusal(Error{Errc::method_not_allowed, "this path allows only these methods: " + allow});
    response.headers.emplace_back("Allow", allow);
    responder.answer(std::move(response));
    return;
  }
  if (auto decoded = decode(request, resource->segments, split(path)); !decoded) {
    responder.answer(refusal(decoded.error()));
    return;
  }
  at->second(request, responder);
}

std::vector<std::string> Router::patterns() const {
  std::vector<std::string> all;
  all.reserve(resources_.size());
  for (const Resource& resource : resources_) all.push_back(resource.pattern);
  return all;
}

std::vector<Router::Route> Router::routes() const {
  std::vector<Route> all;
  for (const Resource& resource : resources_)
    for (const auto& [method, handler] : resource.handlers)
      all.push_back({method, resource.pattern});
  return all;
}

}  // namespace mainstay::http
