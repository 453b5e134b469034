mainstay_library(upgrade
  SOURCES answers.cpp installation.cpp judge.cpp plan.cpp plan_rows.cpp progress.cpp releases.cpp
  DEPENDS mainstay_base mainstay_cluster mainstay_record mainstay_sys)
