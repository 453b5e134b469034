# Any bytes into every decoder. codec_fuzzer and frame_fuzzer run for as long as one likes; fuzz_smoke_test is the short,
# deterministic form in the normal build. The same for texts: http_fuzzer, json_fuzzer, config_fuzzer, table_fuzzer and
# text_smoke_test.
add_library(mainstay_fuzz_feed STATIC EXCLUDE_FROM_ALL feed.cpp)
target_link_libraries(mainstay_fuzz_feed PRIVATE mainstay_options PUBLIC mainstay_compat_samples)
mainstay_use_pch(mainstay_fuzz_feed runtime)

mainstay_test(fuzz_smoke_test
  SOURCES fuzz_smoke_test.cpp
  DEPENDS mainstay_fuzz_feed)

add_library(mainstay_fuzz_feed_text STATIC EXCLUDE_FROM_ALL feed_text.cpp)
target_link_libraries(mainstay_fuzz_feed_text PRIVATE mainstay_options PUBLIC mainstay_base mainstay_text mainstay_config mainstay_http)
mainstay_use_pch(mainstay_fuzz_feed_text runtime)

mainstay_test(text_smoke_test
  SOURCES text_smoke_test.cpp
  DEPENDS mainstay_fuzz_feed_text)

# Requests, through the handlers of the API over the state machine in memory: body_fuzzer, head_fuzzer and body_smoke_test.
add_library(mainstay_fuzz_feed_body STATIC EXCLUDE_FROM_ALL feed_body.cpp)
target_link_libraries(mainstay_fuzz_feed_body PRIVATE mainstay_options Boost::json PUBLIC mainstay_integration_api)
mainstay_use_pch(mainstay_fuzz_feed_body runtime)

mainstay_test(body_smoke_test
  SOURCES body_smoke_test.cpp
  DEPENDS mainstay_fuzz_feed_body)

# Mappings of the integration hub and documents for them: mapping_fuzzer and mapping_smoke_test.
add_library(mainstay_fuzz_feed_mapping STATIC EXCLUDE_FROM_ALL feed_mapping.cpp)
target_link_libraries(mainstay_fuzz_feed_mapping PRIVATE mainstay_options PUBLIC mainstay_integration)
mainstay_use_pch(mainstay_fuzz_feed_mapping runtime)

mainstay_test(mapping_smoke_test
  SOURCES mapping_smoke_test.cpp
  DEPENDS mainstay_fuzz_feed_mapping)

# What edge nodes say: sparkplug_fuzzer and sparkplug_smoke_test.
add_library(mainstay_fuzz_feed_sparkplug STATIC EXCLUDE_FROM_ALL feed_sparkplug.cpp)
target_link_libraries(mainstay_fuzz_feed_sparkplug PRIVATE mainstay_options PUBLIC mainstay_actors_adapters_mqtt)
mainstay_use_pch(mainstay_fuzz_feed_sparkplug runtime)

mainstay_test(sparkplug_smoke_test
  SOURCES sparkplug_smoke_test.cpp
  DEPENDS mainstay_fuzz_feed_sparkplug)

# All other parsers, in the groups of parsers.hpp: one fuzzer for each group, and parsers_smoke_test.
set(parser_layers actor_engine alerts backup cluster daemon_adapters doctor remote integration_edi oidc store workbook actors_service_host
                  actors_backup actors_replicator actors_services)
foreach(kind common edi file folder http mqtt odbc postgres sql tryton web)
  list(APPEND parser_layers actors_adapters_${kind})
endforeach()
list(TRANSFORM parser_layers PREPEND mainstay_)
add_library(mainstay_fuzz_parsers STATIC EXCLUDE_FROM_ALL
            parsers.cpp parsers_of_files.cpp parsers_of_messages.cpp parsers_of_settings.cpp parsers_of_storage.cpp)
target_link_libraries(mainstay_fuzz_parsers PRIVATE mainstay_options ${parser_layers} mainstay_tls ZLIB::ZLIB PUBLIC mainstay_base)
target_compile_definitions(mainstay_fuzz_parsers PRIVATE MAINSTAY_SOURCE="${CMAKE_SOURCE_DIR}")
mainstay_use_pch(mainstay_fuzz_parsers actors)

# This group has its own library, because it links the tool and replaces the functions that reach servers and child processes.
add_library(mainstay_fuzz_exchanges STATIC EXCLUDE_FROM_ALL parsers_of_exchanges.cpp)
target_link_libraries(mainstay_fuzz_exchanges PRIVATE mainstay_options ${parser_layers} mainstay_consensus mainstay_tool PkgConfig::CURL
                      PUBLIC mainstay_fuzz_parsers)
mainstay_use_pch(mainstay_fuzz_exchanges runtime)
function(replace_in_exchanges NAME)
  string(CONCAT symbol ${ARGN})
  target_compile_definitions(mainstay_fuzz_exchanges PRIVATE WRAP_${NAME}="__wrap_${symbol}")
  target_link_options(mainstay_fuzz_exchanges INTERFACE LINKER:--wrap=${symbol})
endfunction()
replace_in_exchanges(HTTP_SEND _ZN8mainstay8adapters13HttpTransport4sendEbRKNS_6config8EndpointERKNS_4http4CallE
                     NSt6chrono8durationIlSt5ratioILl1ELl1000EEEE)
replace_in_exchanges(CURL_SET curl_easy_setopt)
replace_in_exchanges(CURL_PERFORM curl_easy_perform)
replace_in_exchanges(CURL_GET curl_easy_getinfo)
replace_in_exchanges(CHILD_START _ZN8mainstay3sys12ChildProcess5startENS1_7OptionsE)
replace_in_exchanges(CHILD_SEND _ZN8mainstay3sys12ChildProcess4sendENSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE
                     NSt6chrono10time_pointINS8_3_V212steady_clockENS8_8durationIlSt5ratioILl1ELl1000000000EEEEEE)
replace_in_exchanges(CHILD_RECEIVE _ZN8mainstay3sys12ChildProcess7receiveB5cxx11Em
                     NSt6chrono10time_pointINS2_3_V212steady_clockENS2_8durationIlSt5ratioILl1ELl1000000000EEEEEE)

mainstay_test(parsers_smoke_test
  OWN_PROGRAM
  SOURCES parsers_smoke_test.cpp
  DEPENDS mainstay_fuzz_exchanges)

mainstay_fuzzer(codec_fuzzer SOURCES codec_fuzzer.cpp DEPENDS mainstay_fuzz_feed)
mainstay_fuzzer(frame_fuzzer SOURCES frame_fuzzer.cpp DEPENDS mainstay_fuzz_feed)
mainstay_fuzzer(http_fuzzer SOURCES http_fuzzer.cpp DEPENDS mainstay_fuzz_feed_text)
mainstay_fuzzer(json_fuzzer SOURCES json_fuzzer.cpp DEPENDS mainstay_fuzz_feed_text)
mainstay_fuzzer(config_fuzzer SOURCES config_fuzzer.cpp DEPENDS mainstay_fuzz_feed_text)
mainstay_fuzzer(table_fuzzer SOURCES table_fuzzer.cpp DEPENDS mainstay_fuzz_feed_text)
mainstay_fuzzer(body_fuzzer SOURCES body_fuzzer.cpp DEPENDS mainstay_fuzz_feed_body)
mainstay_fuzzer(head_fuzzer SOURCES head_fuzzer.cpp DEPENDS mainstay_fuzz_feed_body)
mainstay_fuzzer(mapping_fuzzer SOURCES mapping_fuzzer.cpp DEPENDS mainstay_fuzz_feed_mapping)
mainstay_fuzzer(sparkplug_fuzzer SOURCES sparkplug_fuzzer.cpp DEPENDS mainstay_fuzz_feed_sparkplug)
if(MAINSTAY_FUZZ)
  foreach(group edi file workbook definition storage response message value exchange)
    mainstay_fuzzer(${group}_fuzzer SOURCES parsers_fuzzer.cpp DEPENDS mainstay_fuzz_parsers)
    target_compile_definitions(${group}_fuzzer PRIVATE MAINSTAY_PARSERS=${group}_parsers)
  endforeach()
  target_link_libraries(exchange_fuzzer PRIVATE mainstay_fuzz_exchanges)
  # Coverage feedback from everything between the fuzzer and the decoders: what -fsanitize=fuzzer-no-link is short for, which would need
  # precompiled headers of its own. Programs without libFuzzer find hooks that do nothing in the address sanitizer.
  foreach(target mainstay_base mainstay_text mainstay_record mainstay_wire mainstay_schemas mainstay_compat_samples mainstay_fuzz_feed
                 mainstay_config mainstay_http mainstay_fuzz_feed_text mainstay_api mainstay_fuzz_feed_body mainstay_integration
                 mainstay_fuzz_feed_mapping mainstay_fuzz_feed_sparkplug mainstay_fuzz_parsers mainstay_fuzz_exchanges ${parser_layers})
    set(coverage -fsanitize-coverage=inline-8bit-counters,indirect-calls,trace-cmp,pc-table)
    target_compile_options(${target} PRIVATE ${coverage})
    if(TARGET ${target}_unoptimized)
      target_compile_options(${target}_unoptimized PRIVATE ${coverage})
    endif()
  endforeach()
endif()
