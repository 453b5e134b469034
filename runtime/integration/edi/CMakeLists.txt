mainstay_library(integration_edi
  SOURCES acknowledgement.cpp charset.cpp envelope.cpp guide.cpp guide_text.cpp guides_edifact.cpp guides_x12.cpp
          levels.cpp report.cpp segments.cpp destinations.cpp
  DEPENDS mainstay_base mainstay_text)
