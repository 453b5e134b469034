mainstay_library(actors_adapters_http
  SOURCES answers.cpp body_text.cpp details.cpp further.cpp http_adapter.cpp http_calls.cpp http_settings.cpp links.cpp login.cpp
          login_settings.cpp operations.cpp pages.cpp proof.cpp rows.cpp signature.cpp since.cpp templates.cpp webhook.cpp
          webhook_message.cpp gateways.cpp absence.cpp reply_fields.cpp http_capabilities.cpp
  DEPENDS mainstay_base mainstay_config mainstay_http mainstay_integration mainstay_actors_adapters_common mainstay_actors_adapters_web
  PRIVATE_DEPENDS mainstay_text mainstay_sys mainstay_tls mainstay_actors_adapters_folder)
