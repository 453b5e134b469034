mainstay_library(consensus
  SOURCES core.cpp election.cpp formation.cpp input_ring.cpp invariants.cpp log_order.cpp membership.cpp membership_history.cpp
          persist_queue.cpp preference.cpp progress.cpp quorum.cpp read_rounds.cpp reads.cpp recording_codec.cpp replication.cpp
          rollback.cpp
          restored_formation.cpp snapshot.cpp transfer.cpp unstable_log.cpp
  DEPENDS mainstay_base)
