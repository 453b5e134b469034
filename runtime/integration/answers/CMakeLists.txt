mainstay_library(answers
  SOURCES moves.cpp orders.cpp question.cpp recall.cpp search.cpp sheet.cpp stock.cpp
          code_names.cpp cut_off.cpp job_products.cpp lot_books.cpp lot_graph.cpp lot_records.cpp
          lot_shortage.cpp lot_trace.cpp lot_trail.cpp missing_messages.cpp packs.cpp
          order_moves.cpp order_progress.cpp recall_shipments.cpp stock_entries.cpp
  DEPENDS mainstay_base mainstay_record
  PRIVATE_DEPENDS mainstay_integration mainstay_text)
