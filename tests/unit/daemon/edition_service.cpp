// A service library whose check of the settings reveals which build is loaded. Tests make another
// build by replacing the edition's text in a copy of the file.
#include "actors/kit/service.hpp"

using namespace mainstay;

class Edition {
 public:
  explicit Edition(service::Self&) {}
  static Result<void> check(const json::Value& settings) {
    static const char* volatile const edition = "edition-1";
    if (settings.find("reveal") == nullptr) return {};
    return fail(Errc::invalid_argument, std::string{edition});
  }
  caf::behavior make_behavior() { return {}; }
};

MAINSTAY_SERVICES(kinds) {
  kinds.add<Edition>("edition");
}
