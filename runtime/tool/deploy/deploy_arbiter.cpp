#include "runtime/tool/deploy/deploy_arbiter.hpp"

#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

Result<void> install_arbiter(const Run& run, const DeployedSite& arbiter,
                             const DeploySettings& settings) {
  TRY_ASSIGN(Deployment deployment, Deployment::prepare(run, arbiter, settings, false));
  TRY(deployment.roll_out(NodeStart::all));
  TRY(deployment.wait_until_ready());
  TRY_ASSIGN(const SiteClient admin, SiteClient::open(run, arbiter.directory));
  ContextFlags flags = admin.run().flags;
  flags.token_file = arbiter.directory / "regions.token";
  // The test request uses the token from an earlier run. If it succeeds, the collection and the
  // token exist. If it fails, both are created, because the arbiter is new or has lost its disk.
  if (SiteClient{run, flags}.run().get(collection_target("region-arbiter"))) return {};
  TRY(admin.command({"collection", "declare", "region-arbiter"}));
  return admin.create_token({"regions", "--role", "writer", "--collection", "region-arbiter"},
                            flags.token_file);
}

Result<void> name_arbiter(const sys::Path& arbiter, const sys::Path& folder) {
  TRY_ASSIGN(const config::Config there, first_configuration_in(arbiter));
  TRY_ASSIGN(const config::Config node, first_configuration_in(folder));
  TRY(copy_private_file(arbiter / "ca.pem", folder / "services/arbiter-ca.pem"));
  TRY(copy_private_file(arbiter / "regions.token", folder / "services/arbiter.token"));
  TRY(set_toml_options(folder / "services/region.toml", "settings.arbiter",
                       {{"token_file", text(node.services_directory + "/arbiter.token")},
                        {"ca", text(node.services_directory + "/arbiter-ca.pem")},
                        {"endpoints", json::Value::array({text(there.api_address())})}}));
  return {};
}

}  // namespace mainstay::tool
