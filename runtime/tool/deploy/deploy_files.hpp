// Returns the files from config/deploy, which are compiled into the tool.
#pragma once

#include <string_view>

namespace mainstay::tool {

std::string_view host_script();
std::string_view edits_script();
std::string_view playbook();
std::string_view data_script();
std::string_view balancer_example();  // Returns config/examples/haproxy-regions.cfg.

}  // namespace mainstay::tool
