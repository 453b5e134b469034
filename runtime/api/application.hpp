// The extension point through which an application of the runtime, such as the integration hub,
// joins the HTTP API. It adds its own routes, and contributes to a few routes of the runtime.
#pragma once

#include <memory>
#include <span>
#include <string>

namespace mainstay::api {

struct Access;
struct Call;
struct GrantRule;
struct PagedList;
struct PlannedChange;
class Routes;

// The base class adds nothing to the API. All functions must be thread-safe.
class Application {
 public:
  Application() = default;
  Application(const Application&) = delete;
  Application& operator=(const Application&) = delete;
  virtual ~Application() = default;

  // Registers the application's routes, each of which must have a row in access_table().
  virtual void add_routes(Routes& routes) const;
  // The results of these two functions must stay valid as long as the application exists.
  virtual std::span<const Access> access_table() const;
  virtual std::span<const GrantRule> grant_rules() const;

  // Returns a sentence that tells how to declare a collection that does not exist.
  virtual std::string how_to_declare(const std::string& collection) const;
  // Responds with all items of a list as a CSV file. That is the application's job, because only it
  // knows which fields a spreadsheet may treat as numbers. The base class rejects the request.
  virtual void answer_csv(const std::shared_ptr<const Call>& call, const PagedList& list) const;

  // Adds warnings to the dry run of a restore that would change a record of the collection.
  virtual void warn_about_restore(const Call& call, const std::string& collection,
                                  PlannedChange& plan) const;
  // Adds warnings to the dry run of a change that would make the nodes run `release`.
  virtual void warn_about_release(const std::string& release, PlannedChange& plan) const;
};

}  // namespace mainstay::api
