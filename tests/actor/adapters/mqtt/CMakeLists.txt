# What needs a broker: tests/system/integration/mosquitto.
mainstay_test(adapters_mqtt_test
  SOURCES arrivals_test.cpp counter_series_test.cpp counters_test.cpp order_change_test.cpp host_state_test.cpp
          mqtt_adapter_test.cpp production_test.cpp sparkplug_host_test.cpp sparkplug_payload_test.cpp
  DEPENDS mainstay_actors_adapters_mqtt mainstay_http)
