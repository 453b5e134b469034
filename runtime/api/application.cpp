#include "runtime/api/application.hpp"

#include "runtime/api/context.hpp"

namespace mainstay::api {

void Application::add_routes(Routes&) const {}

std::span<const Access> Application::access_table() const {
  return {};
}

std::span<const GrantRule> Application::grant_rules() const {
  return {};
}

std::string Application::how_to_declare(const std::string& collection) const {
  return "Declare it with PUT /v1/collections/" + collection;
}

void Application::answer_csv(const CallPtr& call, const PagedList&) const {
  call->refuse({Errc::unsupported, "this endpoint does not write CSV. Omit 'format'"});
}

void Application::warn_about_restore(const Call&, const std::string&, PlannedChange&) const {}

void Application::warn_about_release(const std::string&, PlannedChange&) const {}

}  // namespace mainstay::api
