mainstay_library(answers
  SOURCES filter.cpp moves.cpp orders.cpp question.cpp recall.cpp search.cpp sheet.cpp stock.cpp
          cut_off.cpp
          code_names.cpp lot_accounts.cpp lot_balance.cpp lot_graph.cpp lot_trace.cpp
          missing_messages.cpp packs.cpp
          lot_numbers.cpp lot_trail.cpp order_progress.cpp recall_shipments.cpp stock_entries.cpp
  DEPENDS mainstay_base mainstay_record
  PRIVATE_DEPENDS mainstay_integration mainstay_text)
