// Lets a node run the doctor's checks on itself, without an HTTP request. The doctor (`mainstay
// doctor`) looks for problems in the cluster and suggests fixes.
#pragma once

#include <functional>

#include "runtime/api/api.hpp"
#include "runtime/operations/doctor/diagnosis.hpp"

namespace mainstay::api {

// Returns a function that computes the same diagnosis as GET /v1/doctor?strict=true does for an
// admin. That function may block on the disk. `backend` and `clock` must outlive it.
std::function<doctor::Diagnosis()> own_doctor(Backend& backend, const sys::Clock& clock,
                                              ApiOptions options);

}  // namespace mainstay::api
