// The handlers of this kind of actor, which the program and its test share.
#pragma once

#include "runtime/actor/actor.hpp"

// Each actor keeps a total, and forgets it after an hour without a call.
mainstay::actor::Kind make_kind();
