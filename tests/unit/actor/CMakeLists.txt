mainstay_test(durable_actor_test
  SOURCES sandbox_test.cpp shard_test.cpp mail_test.cpp model_test.cpp follow_rules_test.cpp
          serial_test.cpp draft_test.cpp follow_test.cpp json_test.cpp inspect_test.cpp typed_test.cpp
  DEPENDS mainstay_actor_engine mainstay_actor_sandbox
  FULL_SIZE ACTOR_SEEDS=5000)
mainstay_test(actor_program_test OWN_PROGRAM SOURCES actor_test.cpp DEPENDS mainstay_actor)
mainstay_add_test(actor_compiler_test COMMAND python3 -B tests/unit/actor/compiler_test.py ${CMAKE_CXX_COMPILER})

mainstay_mutation_gate(mainstay-actor-mutants
  LAYERS actor_engine
  MUTANTS tests/unit/actor/mutants.def
  SOURCES serial_test.cpp draft_test.cpp follow_test.cpp shard_test.cpp model_test.cpp
  DEPENDS mainstay_actor)
