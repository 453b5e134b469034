// The doctor for the node's own use.
#pragma once

#include <functional>

#include "runtime/api/api.hpp"
#include "runtime/doctor/diagnosis.hpp"

namespace mainstay::api {

// The function returns what GET /v1/doctor?strict=true shows to an admin. It may wait for the disk.
// `backend` and `clock` must outlive it.
std::function<doctor::Diagnosis()> own_doctor(Backend& backend, const sys::Clock& clock,
                                              ApiOptions options);

}  // namespace mainstay::api
