cmake_minimum_required(VERSION 3.25)
project(rmqha VERSION 0.3.0 DESCRIPTION "RabbitMQ clusters: connect, publish, monitor, fail over" LANGUAGES CXX)

option(RMQHA_TESTS "Build the tests" ON)
option(RMQHA_BENCH "Build the benchmarks, with the tests" OFF)
option(RMQHA_FUZZ "Build the fuzz targets, with the tests" OFF)
option(RMQHA_WERROR "Treat warnings as errors, and check format strings while compiling" OFF)
set(RMQHA_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize= takes them: address,undefined or thread")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release)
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
pkg_check_modules(TOMLPLUSPLUS REQUIRED IMPORTED_TARGET tomlplusplus)
pkg_check_modules(PCRE2 REQUIRED IMPORTED_TARGET libpcre2-8)
pkg_check_modules(MICROHTTPD REQUIRED libmicrohttpd>=0.9.75)

# The other builds gain more from precompiled headers, which a compiler cache cannot handle.
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER AND CMAKE_BUILD_TYPE STREQUAL "Debug")
    set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
endif()

add_library(rmqha_options INTERFACE)
# g++ 12 sees an overlap in std::string's operator+ where there is none (gcc bug 105651), and nlohmann's JSON reach beyond a map
# that it does not touch.
target_compile_options(rmqha_options INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict -Wno-array-bounds -Wno-maybe-uninitialized>
    -Wall -Wextra -Wpedantic -Wconversion -Wsign-conversion -Wshadow -Wnon-virtual-dtor -Wno-missing-field-initializers
    $<$<BOOL:${RMQHA_WERROR}>:-Werror>)
if(RMQHA_SANITIZE)
    target_compile_options(rmqha_options INTERFACE -fsanitize=${RMQHA_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
    target_link_options(rmqha_options INTERFACE -fsanitize=${RMQHA_SANITIZE})
endif()
if(CMAKE_BUILD_TYPE STREQUAL "Debug")
    target_compile_definitions(rmqha_options INTERFACE _GLIBCXX_ASSERTIONS)
else() # no flag of the program depends on RMQHA_TESTS, so that adding the tests does not compile it again
    if(NOT RMQHA_WERROR) # checking the format strings takes a tenth of the time
        target_compile_definitions(rmqha_options INTERFACE FMT_CONSTEVAL=)
    endif()
    # Another tenth goes into g++ collecting its garbage, for which there is no need with 3 GiB for each core.
    cmake_host_system_information(RESULT machine QUERY TOTAL_PHYSICAL_MEMORY NUMBER_OF_LOGICAL_CORES)
    list(JOIN machine / mib_per_core)
    math(EXPR mib_per_core ${mib_per_core})
    if(mib_per_core GREATER 3072)
        target_compile_options(rmqha_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)
    endif()
endif()

# It takes a third of the time when sources are compiled together: GROUP… are modules, or commands, joined by "|". Helpers of one
# source must then have other names than those of the others in its group.
function(compile_together target folder)
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
    get_target_property(sources ${target} SOURCES)
    foreach(source IN LISTS sources)
        file(RELATIVE_PATH path ${CMAKE_CURRENT_SOURCE_DIR} ${source})
        foreach(group IN LISTS ARGN)
            if(path MATCHES "^${folder}(${group})[/_.]")
                string(REPLACE "|" "_" name ${group})
                set_property(SOURCE ${source} PROPERTY UNITY_GROUP ${name})
            endif()
        endforeach()
    endforeach()
endfunction()

# What load and long answers go through is optimised more than the rest, which takes a quarter less time to compile so.
set(RMQHA_FAST base output tunnel config http amqp client management messaging bench agents logs)
file(GLOB RMQHA_SOURCES CONFIGURE_DEPENDS src/*/*.cpp)
list(JOIN RMQHA_FAST "|" FAST_FOLDERS)
set(RMQHA_FAST_SOURCES ${RMQHA_SOURCES})
list(FILTER RMQHA_FAST_SOURCES INCLUDE REGEX "/src/(${FAST_FOLDERS})/[^/]*$")
list(REMOVE_ITEM RMQHA_SOURCES ${RMQHA_FAST_SOURCES})

# Loaded when they are needed (base/deferred.hpp), by the names that the development files lead to: "libcurl.so.4".
foreach(library curl microhttpd)
    string(TOUPPER ${library} name)
    find_library(RMQHA_${name}_FILE ${library} REQUIRED)
    file(REAL_PATH ${RMQHA_${name}_FILE} file)
    string(REGEX MATCH "lib[a-z]+\\.so\\.[0-9]+" RMQHA_${name} ${file})
    if(NOT RMQHA_${name})
        message(FATAL_ERROR "${file}: not a shared library with a version")
    endif()
endforeach()

add_library(rmqha_fast STATIC ${RMQHA_FAST_SOURCES})
target_include_directories(rmqha_fast PUBLIC src)
target_link_libraries(rmqha_fast
    PUBLIC rmqha_options fmt::fmt nlohmann_json::nlohmann_json Threads::Threads
    PRIVATE PkgConfig::RABBITMQ PkgConfig::TOMLPLUSPLUS OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB ${CMAKE_DL_LIBS})
target_compile_definitions(rmqha_fast PRIVATE RMQHA_CURL="${RMQHA_CURL}")
set_source_files_properties(src/base/version.cpp PROPERTIES COMPILE_DEFINITIONS RMQHA_VERSION="${PROJECT_VERSION}"
    SKIP_PRECOMPILE_HEADERS ON)

add_library(rmqha_lib STATIC ${RMQHA_SOURCES})
target_link_libraries(rmqha_lib PUBLIC rmqha_fast PRIVATE PkgConfig::PCRE2 ZLIB::ZLIB)
set_source_files_properties(src/serve/http_server.cpp PROPERTIES COMPILE_DEFINITIONS RMQHA_MICROHTTPD="${RMQHA_MICROHTTPD}"
    SKIP_PRECOMPILE_HEADERS ON)
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug") # whoever works on one file builds that
    set_source_files_properties(src/serve/http_server.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON) # g++ would warn of its types
    compile_together(rmqha_fast src/ "base|output|config|http" "amqp|client|management" tunnel messaging "bench|agents" logs)
    compile_together(rmqha_lib src/ "queues|safety|failover|drill|workload" "release|policy|zones|audit" "login|discovery" setup topology "flow|usage|bundle" site "session|health|alerts|recording|serve" "transfer|migration|dump|dumpfile"
        "local|runner|procedure|recover|maintenance|membership|deploy")
endif()

# A library, since unit tests take the pure functions that make what commands print.
file(GLOB_RECURSE RMQHA_COMMANDS CONFIGURE_DEPENDS cmd/*/*.cpp)
# The charts of "bench report" are in its pages, and so in the program.
find_file(RMQHA_CHART_JS chart.min.js PATHS /usr/share /usr/local/share PATH_SUFFIXES javascript/chart.js nodejs/chart.js/dist
    DOC "Chart.js, version 3 or later, minified")
if(NOT RMQHA_CHART_JS)
    message(FATAL_ERROR "chart.min.js not found: install libjs-chart.js, or give its place with -DRMQHA_CHART_JS=FILE")
endif()
file(READ ${RMQHA_CHART_JS} CHART_LIBRARY)
if(NOT CHART_LIBRARY MATCHES "Chart.js v([0-9]+)" OR CMAKE_MATCH_1 LESS 3)
    message(FATAL_ERROR "${RMQHA_CHART_JS} is not Chart.js 3 or later")
endif()
file(READ cmd/bench/charts.js CHART_SCRIPT)
file(READ share/haproxy.cfg HAPROXY_EXAMPLE)
file(READ completions/rmqha.bash BASH_COMPLETION)
file(READ completions/_rmqha ZSH_COMPLETION)
file(READ completions/rmqha.fish FISH_COMPLETION)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${RMQHA_CHART_JS} cmd/bench/charts.js
    share/haproxy.cfg completions/rmqha.bash completions/_rmqha completions/rmqha.fish)
configure_file(cmd/cli/embedded.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp @ONLY)

add_library(rmqha_cmd STATIC ${RMQHA_COMMANDS} ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
target_include_directories(rmqha_cmd PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(rmqha_cmd PUBLIC rmqha_lib PRIVATE CLI11::CLI11)
target_compile_options(rmqha_lib PRIVATE $<$<CONFIG:Release>:-O1>)
target_compile_options(rmqha_cmd PRIVATE $<$<CONFIG:Release>:-Og>) # options and pages: a fifth less time than -O1
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    compile_together(rmqha_cmd cmd/ cli page bench monitor failover queue policy setup site "connect|publish|consume|client" "cluster|context")
endif()

# Reading the same headers again for each group takes a sixth of the time. A compiler cache would not know what they hold.
if(NOT CMAKE_CXX_COMPILER_LAUNCHER AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    set(RMQHA_PRECOMPILED <fmt/chrono.h> <fmt/format.h> <fmt/ranges.h> <nlohmann/json.hpp>
        <algorithm> <chrono> <filesystem> <functional> <future> <map> <ranges> <set> <thread> <variant>)
    foreach(target rmqha_fast rmqha_lib)
        target_precompile_headers(${target} PRIVATE ${RMQHA_PRECOMPILED})
    endforeach()
    target_precompile_headers(rmqha_cmd REUSE_FROM rmqha_lib)
endif()

add_executable(rmqha cmd/main.cpp)
target_link_libraries(rmqha PRIVATE rmqha_cmd)

install(TARGETS rmqha DESTINATION ${CMAKE_INSTALL_BINDIR})
add_subdirectory(man)
foreach(unit rmqha-monitor.service rmqha-failover.service rmqha-site.service)
    configure_file(share/${unit} ${CMAKE_CURRENT_BINARY_DIR}/${unit} @ONLY)
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${unit} DESTINATION lib/systemd/system)
endforeach()
install(FILES share/haproxy.cfg share/prometheus-rules.yml share/grafana-dashboard.json share/answers.schema.json
    DESTINATION ${CMAKE_INSTALL_DATADIR}/rmqha)
install(FILES completions/rmqha.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME rmqha)
set(ZSH_FOLDER site-functions) # of what a package brings, Debian's zsh looks elsewhere
if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
    set(ZSH_FOLDER vendor-completions)
endif()
install(FILES completions/_rmqha DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/${ZSH_FOLDER})
install(FILES completions/rmqha.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)

install(DIRECTORY docs/ DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES share/debian/copyright DESTINATION ${CMAKE_INSTALL_DOCDIR})
include(share/debian/package.cmake)

if(RMQHA_TESTS)
    enable_testing()
    add_subdirectory(tests)
endif()
