// Dispatches HTTP requests to handlers by method and path. A pattern looks like
// "/v1/collections/{collection}/records/{key}", where each {…} matches one segment. Segments are
// percent-decoded after the path is split, so that an encoded slash stays part of its segment.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/net/http/message.hpp"
#include "runtime/net/http/responder.hpp"

namespace mainstay::http {

// Add all routes before use. The router is thread-safe once it is no longer modified.
class Router {
 public:
  using Handler = std::function<void(Request& request, const Responder& responder)>;
  struct Route {
    Method method;
    std::string pattern;
  };

  // Adds a route. A GET route also serves HEAD.
  // REQUIRES: the pattern starts with '/', and has no handler for this method yet.
  void add(Method method, std::string_view pattern, Handler handler);

  // Calls the matching handler. Otherwise it responds with `not_found`, with `method_not_allowed`
  // and an Allow header, or with `invalid_argument` for an invalid percent-encoding.
  void operator()(Request request, const Responder& responder) const;

  // These two functions are the steps of operator(), for a caller that needs to know the pattern.
  // find() returns the position in patterns() of the pattern that matches the path, or the number
  // of patterns if none matches. `found` must be that result for the request's path.
  std::size_t find(std::string_view path) const;
  void dispatch(std::size_t found, Request request, const Responder& responder) const;

  std::vector<std::string> patterns() const;
  std::vector<Route> routes() const;

 private:
  struct Resource {
    std::string pattern;
    std::vector<std::string> segments;  // A parameter such as {key} is stored as "".
    std::vector<std::pair<Method, Handler>> handlers;
  };

  std::vector<Resource> resources_;
};

}  // namespace mainstay::http
