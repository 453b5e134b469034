// A stock allocator. Each item is one actor, so its requests never race for the same stock.
#pragma once

#include "runtime/actor/actor.hpp"

// Requests are served whole, by priority and then by arrival. None overtakes one that waits.
//   request {order, quantity, priority}   Replies with the record ITEM/ORDER of `allocations`.
//   cancel {order}                        Withdraws a request, and frees its stock.
//   ship {order}                          Books the stock out. The request is then final.
//   receive {quantity}                    Books a delivery.
//   allocate                              Looks for stock that others have booked.
mainstay::actor::Kind make_allocator();
