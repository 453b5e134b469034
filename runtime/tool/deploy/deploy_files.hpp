// The files of config/deploy, which are part of the tool.
#pragma once

#include <string_view>

namespace mainstay::tool {

std::string_view host_script();
std::string_view playbook();

}  // namespace mainstay::tool
