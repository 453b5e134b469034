#pragma once

#include "runtime/actor/actor.hpp"

// Each actor keeps a total, and forgets it after an hour without a call.
mainstay::actor::Kind make_kind();
