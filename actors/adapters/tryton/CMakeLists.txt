mainstay_library(actors_adapters_tryton
  SOURCES
    effect_documents.cpp
    effects.cpp
    effects_notes.cpp
    effects_orders.cpp
    effects_production.cpp
    effects_shipping.cpp
    effects_stock.cpp
    json_rpc.cpp
    models.cpp
    picking.cpp
    position.cpp
    reader.cpp
    row_messages.cpp
    sweep.cpp
    tryton_adapter.cpp
    values.cpp
    related.cpp
  DEPENDS mainstay_base mainstay_sys mainstay_config mainstay_http mainstay_actors_adapters_common mainstay_actors_adapters_web
          mainstay_integration
  PRIVATE_DEPENDS mainstay_actors_adapters_http)
