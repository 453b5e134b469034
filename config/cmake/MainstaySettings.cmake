# Language level, warnings, hardening, sanitizers, compiler cache and linker: what every target of the project shares.
set(minimum_GNU 16)
set(minimum_Clang 22)
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${minimum_${CMAKE_CXX_COMPILER_ID}}")
  message(FATAL_ERROR "Mainstay needs GCC ${minimum_GNU} or clang ${minimum_Clang}, but ${CMAKE_CXX_COMPILER} is version "
                      "${CMAKE_CXX_COMPILER_VERSION}. Put a newer one on the PATH or in the variable CXX, and remove ${CMAKE_BINARY_DIR}.")
endif()
set(CMAKE_C_STANDARD 23)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # The project has no modules.
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)

if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "Build type" FORCE)
endif()
# Without NDEBUG, assertions stay on in release builds. -g1 keeps line numbers at a fraction of the link time.
# MainstayOptimization.cmake lowers the level of some targets in the default build type.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1")
set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O2 -g1")
if(MAINSTAY_SANITIZE OR MAINSTAY_COVERAGE)
  set(CMAKE_CXX_FLAGS_RELWITHDEBINFO "-O1 -g1")
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-fdebug-default-version=4) # Debian 12's Valgrind and dwz cannot read clang's DWARF 5.
  # clang would otherwise use the standard library of Debian's own GCC.
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH gcc_directory)
  add_compile_options(--gcc-install-dir=${gcc_directory})
  add_link_options(--gcc-install-dir=${gcc_directory})
endif()

# The loader may not know a GCC that is installed outside /usr. This probe calls a function that is new in GCC 16's C++ runtime.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING)
  try_run(probe_status probe_built SOURCE_FROM_CONTENT probe.cpp "#include <atomic>\nint main() { std::atomic<char>{}.notify_all(); }"
          NO_CACHE RUN_OUTPUT_VARIABLE probe_output)
  if(probe_built AND NOT probe_status EQUAL 0)
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libstdc++.so.6 OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE)
    file(REAL_PATH ${library} library)
    cmake_path(GET library PARENT_PATH directory)
    message(FATAL_ERROR "Programs that ${CMAKE_CXX_COMPILER} builds do not start: ${probe_output}"
                        "As root, write the line ${directory} into /etc/ld.so.conf.d/00-gcc.conf, and run ldconfig.")
  endif()
endif()

# Hardening: an overwritten stack or an index outside a container ends the process instead of corrupting data.
add_compile_options(-fstack-protector-strong -D_GLIBCXX_ASSERTIONS)
# Fortification needs the optimizer, and would hide calls from the sanitizers. Some compilers define the macro themselves.
if(NOT MAINSTAY_SANITIZE AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  add_compile_options("SHELL:-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2")
endif()

# A GCC that was built for glibc 2.29 or earlier measures timeouts on the wall clock. Setting that clock back would then stall threads.
set(MAINSTAY_MONOTONIC_TIMEOUTS
    _GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1 _GLIBCXX_USE_PTHREAD_MUTEX_CLOCKLOCK=1 _GLIBCXX_USE_PTHREAD_RWLOCK_CLOCKLOCK=1)
add_compile_definitions(${MAINSTAY_MONOTONIC_TIMEOUTS})

find_program(MAINSTAY_CCACHE ccache)
if(MAINSTAY_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  # Precompiled headers are only cacheable with these sloppiness settings (ccache manual, "Precompiled headers").
  # Huge pages make the compiler about 5 % faster, where the kernel offers them.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      ${CMAKE_COMMAND} -E env GLIBC_TUNABLES=glibc.malloc.hugetlb=1
      CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
      CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1 CCACHE_PCH_EXTSUM=1 ${MAINSTAY_CCACHE})
endif()

# Unity builds include sources by their absolute path. Keeping that path out of __FILE__ lets clones in other directories share the cache.
add_compile_options(-ffile-prefix-map=${CMAKE_SOURCE_DIR}/=)

add_link_options(LINKER:--as-needed)
find_program(MAINSTAY_LLD ld.lld)
if(MAINSTAY_LLD)
  add_link_options(-fuse-ld=lld)
endif()

# clang-tidy's build goes without: it proves that no include is missing.
option(MAINSTAY_PCH "Use precompiled headers" ON)

# Eight sources of a target are compiled as one unit, and more in the quick build. That is several times faster, because their headers are
# read once. The names in the unnamed namespaces of a target must therefore differ. The build for clang-tidy compiles each file alone.
if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()

# Warnings are errors only in the quick build with GCC 16 on Debian 12, so that another compiler or other libraries do not stop a build.
# At higher levels of optimization, GCC also warns about paths that cannot run.
cmake_host_system_information(RESULT system QUERY DISTRIB_VERSION_CODENAME)
set(checked_compiler OFF)
if(MAINSTAY_QUICK AND "${system} ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^bookworm GNU 16\\.")
  set(checked_compiler ON)
endif()
option(MAINSTAY_WERROR "Treat compiler warnings as errors" ${checked_compiler})

add_library(mainstay_options INTERFACE)
target_compile_options(mainstay_options INTERFACE -Wall -Wextra $<$<BOOL:${MAINSTAY_WERROR}>:-Werror> -Wnon-virtual-dtor -Wold-style-cast
                                                  -Woverloaded-virtual -fno-omit-frame-pointer)
# Position-independent code without its detours: functions of one source may be inlined into each other, and those of shared libraries are
# called without a stub.
target_compile_options(mainstay_options INTERFACE -fno-semantic-interposition)
add_compile_options(-fno-plt)
if(NOT CMAKE_UNITY_BUILD)
  target_compile_options(mainstay_options INTERFACE -Wshadow)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # Of sources that are compiled as one, each is taken for a header of the next: a local name may be that of a neighbour's function, which
  # clang cannot tell from one that hides another local name; and a class may keep what only its own source knows.
  target_compile_options(mainstay_options INTERFACE -Wshadow=local -Wno-subobject-linkage)
endif()
if(MAINSTAY_PCH)
  # A precompiled header needs the same flags as its users, and some outside libraries bring -pthread along.
  add_compile_options(-pthread)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # Keeps the precompiled header visible in preprocessed text, else ccache cannot hash it (ccache manual, "Precompiled headers").
    target_compile_options(mainstay_options INTERFACE -fpch-preprocess)
  else()
    add_compile_options("SHELL:-Xclang -fno-pch-timestamp") # ccache wants no time in what it hashes.
    # CMake would also name its generated header by an absolute path, which keeps clones from sharing the cache. See mainstay_use_pch.
    set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
  endif()
  # With gcc, a target with flags of its own falls back to the plain headers instead of failing.
  set(CMAKE_PCH_WARN_INVALID OFF)
endif()
if(MAINSTAY_MUTANTS)
  target_compile_definitions(mainstay_options INTERFACE MAINSTAY_MUTANTS=1)
endif()
if(MAINSTAY_COVERAGE)
  # The place is built in, since not every program that a test starts gets its environment.
  add_compile_options(-fprofile-instr-generate=${CMAKE_BINARY_DIR}/profile/%4m.profraw -fcoverage-mapping)
  add_link_options(-fprofile-instr-generate)
endif()
# How much longer than usual tests may take, and how much less those do that could do any amount (tests/harness/effort.hpp): instrumented
# programs are slow.
set(MAINSTAY_TEST_SLOWNESS 1)
if(MAINSTAY_SANITIZE OR MAINSTAY_COVERAGE)
  set(MAINSTAY_TEST_SLOWNESS 5)
endif()
if(MAINSTAY_SANITIZE)
  add_compile_options(-fsanitize=${MAINSTAY_SANITIZE} -fno-sanitize-recover=all)
  if(MAINSTAY_SANITIZE MATCHES undefined)
    add_compile_options(-fsanitize=vptr) # clang's group "undefined" lacks this check of dynamic types.
    add_link_options(-fsanitize=vptr)
    add_compile_options(-fsanitize-recover=null) # The report fails the stage, and a real use of the pointer crashes anyway.
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # GCC takes instrumented code for out of bounds (std::string inside Result).
    add_compile_options(-Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread -Wno-maybe-uninitialized)
    # Asio's fences; the thread sanitizer cannot see them, but no data is shared by them alone here.
    add_compile_options(-Wno-tsan)
  endif()
  add_link_options(-fsanitize=${MAINSTAY_SANITIZE})
endif()
