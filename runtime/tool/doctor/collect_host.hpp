// Collects the doctor's evidence from the local host, whether or not its node is running. It
// examines the configuration file and the files, directories and ports that it names.
#pragma once

#include <string>
#include <vector>

#include "runtime/tool/doctor/evidence.hpp"

namespace mainstay::tool::doctor {

// Examines the node that `file` configures. `file` is "" if only the environment configures the
// node. The result does not yet say which node responds at the API address. note_who_answers() adds
// that.
HostSeen inspect_host(const std::string& file, const config::Settings& environment);

// Returns the configuration files to examine. These are the `given` files, or else the file of the
// node that the environment configures, if there is one.
std::vector<std::string> configurations_to_examine(const std::vector<std::string>& given,
                                                   const config::Settings& environment);

// Sets `HostSeen::answers` to the ID of the responding node, for each host whose node may be
// running. Call it after the nodes have been queried.
void note_who_answers(Evidence& evidence);

// Examines only a data directory, for a node whose configuration file is not available.
HostSeen inspect_data(const std::string& data_directory);

}  // namespace mainstay::tool::doctor
