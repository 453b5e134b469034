// Defines the instances of templates that pch_templates.hpp declares.
#define MAINSTAY_INSTANCE template
#include "config/cmake/pch_templates.hpp"
