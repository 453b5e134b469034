# Included from the top with MAINSTAY_NEXT: what the test release has instead of the one that is made.
set(PROJECT_VERSION 0.11.0)
set(MAINSTAY_KNOWN_FORMS ${CMAKE_CURRENT_LIST_DIR}/known_forms.cpp)
