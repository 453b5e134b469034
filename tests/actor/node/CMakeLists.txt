mainstay_test(actor_node_test
  SOURCES bootstrap_test.cpp
  DEPENDS mainstay_actors_node)
