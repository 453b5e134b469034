mainstay_library(integration_api
  SOURCES adapters.cpp answers.cpp definitions.cpp flow_picture.cpp flow_position.cpp flow_remap.cpp flows.cpp hub_application.cpp
          item_factors.cpp letter_groups.cpp letters.cpp notices.cpp previews.cpp purge.cpp questions.cpp reconciliations.cpp trace.cpp
  DEPENDS mainstay_api mainstay_integration
  PRIVATE_DEPENDS mainstay_answers mainstay_tls fmt::fmt)
