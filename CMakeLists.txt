cmake_minimum_required(VERSION 4.4)
project(rmqha VERSION 0.6.0 DESCRIPTION "RabbitMQ clusters: connect, publish, monitor, fail over" LANGUAGES CXX)

option(RMQHA_TESTS "Build the tests" ON)
option(RMQHA_BENCH "Build the benchmarks, with the tests" OFF)
option(RMQHA_FUZZ "Build the fuzz targets, with the tests" OFF)
option(RMQHA_WERROR "Treat warnings as errors; check format strings and the preconditions of the standard library" OFF)
set(RMQHA_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize= takes them: address,undefined or thread")
set(RMQHA_LINKER "" CACHE STRING "The option that selects a linker, such as -fuse-ld=mold; CMake's own checks do not get it")

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    message(FATAL_ERROR "rmqha needs GCC 16 or later, and ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}: see CONTRIBUTING.md")
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # there are none, and scanning rules out unity builds
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release)
endif()

# Debian 13's mold cannot read GCC's linker script for libatomic, which the program does not use.
add_link_options(${RMQHA_LINKER} $<$<CXX_COMPILER_ID:GNU>:-fno-link-libatomic>)

if(NOT CMAKE_LIBRARY_ARCHITECTURE) # CMake does not find it out if the path of the compiler's linker has a blank
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-multiarch OUTPUT_VARIABLE CMAKE_LIBRARY_ARCHITECTURE OUTPUT_STRIP_TRAILING_WHITESPACE)
endif()
include(GNUInstallDirs)
find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(CURL REQUIRED)
find_package(ZLIB REQUIRED)
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(fmt REQUIRED)
# rabbitmq-c's CMake package calls itself 4.5.0 (its soname); pkg-config tells the release.
pkg_check_modules(RABBITMQ REQUIRED IMPORTED_TARGET librabbitmq>=0.11)
# Only its headers: its shared library would take streams of ours to the system's libstdc++.
find_path(RMQHA_TOMLPLUSPLUS toml++/toml.h REQUIRED)
pkg_check_modules(PCRE2 REQUIRED IMPORTED_TARGET libpcre2-8)
pkg_check_modules(MICROHTTPD REQUIRED libmicrohttpd>=0.9.75)

add_library(rmqha_options INTERFACE)
# g++ takes any returned reference for dangling if an argument was a temporary, and suspects each braced list in a branch of "?:".
target_compile_options(rmqha_options INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:-Wno-dangling-reference -Wdangling-pointer=1>
    -Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wshadow -Wnon-virtual-dtor -Wno-missing-field-initializers
    $<$<BOOL:${RMQHA_WERROR}>:-Werror>)
if(RMQHA_SANITIZE)
    target_compile_options(rmqha_options INTERFACE -fsanitize=${RMQHA_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer
        $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>) # which instrumented code sets off in std::regex
    # As a shared library beside ASan, g++'s UBSan ignores log_path.
    target_link_options(rmqha_options INTERFACE -fsanitize=${RMQHA_SANITIZE} $<$<CXX_COMPILER_ID:GNU>:-static-libasan -static-libubsan>)
else()
    # The compiler's libstdc++ is newer than that of Debian 12 and 13. It is hidden from libfmt, which keeps using the system's.
    target_link_options(rmqha_options INTERFACE -static-libstdc++ LINKER:--exclude-libs,ALL)
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Debug" OR RMQHA_SANITIZE OR RMQHA_WERROR)
    target_compile_definitions(rmqha_options INTERFACE _GLIBCXX_ASSERTIONS)
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Release")
    include(cmake/hardening.cmake)
endif()

# What load and long answers go through is optimised more than the rest, which takes a quarter less time to compile so.
set(RMQHA_FAST base output tunnel config http amqp client management messaging bench agents logs)
file(GLOB RMQHA_SOURCES CONFIGURE_DEPENDS src/*/*/*.cpp)
list(JOIN RMQHA_FAST "|" FAST_FOLDERS)
set(RMQHA_FAST_SOURCES ${RMQHA_SOURCES})
list(FILTER RMQHA_FAST_SOURCES INCLUDE REGEX "/src/[a-z]+/(${FAST_FOLDERS})/[^/]*$")
list(REMOVE_ITEM RMQHA_SOURCES ${RMQHA_FAST_SOURCES})

include(cmake/deferred_libraries.cmake)
include(cmake/embedding.cmake)

add_library(rmqha_fast STATIC ${RMQHA_FAST_SOURCES})
# Each layer is an include root: a header is "MODULE/NAME.hpp".
target_include_directories(rmqha_fast PUBLIC src/foundations src/brokers src/observing src/changing src/load)
target_include_directories(rmqha_fast SYSTEM PRIVATE ${RMQHA_TOMLPLUSPLUS})
target_link_libraries(rmqha_fast
    PUBLIC rmqha_options fmt::fmt nlohmann_json::nlohmann_json Threads::Threads
    PRIVATE PkgConfig::RABBITMQ OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB ${CMAKE_DL_LIBS})
target_compile_definitions(rmqha_fast PRIVATE RMQHA_CURL="${RMQHA_CURL}")
set_source_files_properties(src/foundations/base/version.cpp PROPERTIES COMPILE_DEFINITIONS RMQHA_VERSION="${PROJECT_VERSION}"
    SKIP_PRECOMPILE_HEADERS ON)

add_library(rmqha_lib STATIC ${RMQHA_SOURCES} ${CMAKE_CURRENT_BINARY_DIR}/erlang_scripts.cpp)
target_link_libraries(rmqha_lib PUBLIC rmqha_fast PRIVATE PkgConfig::PCRE2 ZLIB::ZLIB)
set_source_files_properties(src/observing/serve/http_server.cpp PROPERTIES COMPILE_DEFINITIONS RMQHA_MICROHTTPD="${RMQHA_MICROHTTPD}"
    SKIP_PRECOMPILE_HEADERS ON)

# A library, since unit tests take the pure functions that make what commands print.
file(GLOB_RECURSE RMQHA_COMMANDS CONFIGURE_DEPENDS cmd/*/*.cpp)
add_library(rmqha_cmd STATIC ${RMQHA_COMMANDS} ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp ${CMAKE_CURRENT_BINARY_DIR}/erlang_scripts.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
target_include_directories(rmqha_cmd PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(rmqha_cmd PUBLIC rmqha_lib PRIVATE CLI11::CLI11)

add_executable(rmqha cmd/main.cpp)
target_link_libraries(rmqha PRIVATE rmqha_cmd)

# What scripts of the build and of the tests run: the program, or in a cross build a wrapper that emulates it.
set(RMQHA_PROGRAM $<TARGET_FILE:rmqha>)
if(CMAKE_CROSSCOMPILING_EMULATOR)
    set(RMQHA_PROGRAM ${CMAKE_BINARY_DIR}/rmqha-emulated)
    list(JOIN CMAKE_CROSSCOMPILING_EMULATOR " " emulator)
    file(GENERATE OUTPUT ${RMQHA_PROGRAM} CONTENT "#!/bin/sh\nexec ${emulator} '$<TARGET_FILE:rmqha>' \"$@\"\n"
        FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
endif()

include(cmake/build_time.cmake)
add_subdirectory(man)
include(cmake/installing.cmake)

if(RMQHA_TESTS)
    enable_testing()
    add_subdirectory(tests)
endif()
