# The adapter is a loadable library, built as a user's would be. Its tests link the same code as a static library, which is not installed.
add_library(mainstay_actors_adapters_tryton STATIC
            effect_documents.cpp effects.cpp effects_notes.cpp effects_orders.cpp effects_production.cpp effects_shipping.cpp
            effects_stock.cpp json_rpc.cpp models.cpp picking.cpp position.cpp reader.cpp related.cpp row_messages.cpp sweep.cpp
            tryton_adapter.cpp values.cpp)
target_link_libraries(mainstay_actors_adapters_tryton PRIVATE mainstay_options PUBLIC mainstay::integration mainstay::actors_adapters_web)
mainstay_use_pch(mainstay_actors_adapters_tryton runtime ${MAINSTAY_PRODUCT_LEVEL})

add_library(mainstay_tryton MODULE library.cpp)
target_link_libraries(mainstay_tryton PRIVATE mainstay_options mainstay_actors_adapters_tryton)
mainstay_use_pch(mainstay_tryton runtime ${MAINSTAY_PRODUCT_LEVEL})
set(exports ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
target_link_options(mainstay_tryton PRIVATE LINKER:--version-script=${exports},--gc-sections)
# The library has no search path of its own, because that would hide the libraries that packages put beside the daemon.
set_target_properties(mainstay_tryton PROPERTIES OUTPUT_NAME tryton LINK_DEPENDS ${exports} SKIP_BUILD_RPATH ON DEFINE_SYMBOL ""
                                                 LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/${MAINSTAY_SHIPPED_ADAPTERS_DIR})
# ./quickstart does not build it, and its build can still be installed.
if(MAINSTAY_QUICK)
  set(if_built OPTIONAL)
endif()
install(TARGETS mainstay_tryton LIBRARY DESTINATION ${MAINSTAY_SHIPPED_ADAPTERS_DIR} ${if_built})
