// The options of `mainstay deploy` for several sites: zone labels and the link to another region.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "runtime/tool/deploy/deploy_folder.hpp"

namespace mainstay::tool {

struct SiteOptions {
  std::vector<std::string> zones;  // Empty, or one for each host. So is the next.
  std::vector<std::uint32_t> priorities;
  std::vector<std::string> region_endpoints;
  std::string region_ca, region_token_file;
};
void add_site_options(CLI::App* command, SiteOptions& options);

// Errors: invalid_argument, and those of reading the files.
Result<void> check_site_options(const SiteOptions& options, std::size_t hosts);

// Writes the options into the files of a complete folder, and keeps everything else in them.
// Returns the files that were created or changed. Errors: conflict, io_error.
Result<std::vector<std::string>> apply_site_options(const SiteOptions& options,
                                                    const std::filesystem::path& folder,
                                                    const std::vector<DeployHost>& hosts);

// Returns a sentence for each zone whose loss these nodes would not survive.
std::vector<std::string> layout_warnings(const std::vector<config::Config>& nodes);

}  // namespace mainstay::tool
