// A service library that claims to be built for another release.
#include "actors/kit/service.hpp"

extern "C" __attribute__((visibility("default"))) const char* const mainstay_service_release =
    "0.4.9";
extern "C" __attribute__((visibility("default"))) void mainstay_add_services(
    mainstay::service::Kinds& /*kinds*/) {}
