# The label of a test is its suite in README.md, with "-main" if CI runs it.
set(RMQHA_LIVE_VERSIONS "3.13;4.3" CACHE STRING "RabbitMQ versions of the live tests (of those scripts/brokers knows)")
set(RMQHA_LIVE_STATE ${CMAKE_BINARY_DIR}/live-state)

# What starts a test that is not pytest's, so that "scripts/test --for" can hold it back.
set(RMQHA_GATE ${CMAKE_CURRENT_SOURCE_DIR}/results/gate)
set(RMQHA_GATED SKIP_REGULAR_EXPRESSION ^time-is-up)
# Limits are against tests that never end: no machine is too slow for them.
set(RMQHA_TEST_TIMEOUT 1500)

# add_gated_test(NAME LABEL COMMAND...)
function(add_gated_test name label)
    add_test(NAME ${name} COMMAND ${RMQHA_GATE} ${ARGN})
    set_tests_properties(${name} PROPERTIES LABELS ${label} ${RMQHA_GATED})
    if(label MATCHES "^(cli|structure|share-main)$")
        set_tests_properties(${name} PROPERTIES TIMEOUT ${RMQHA_TEST_TIMEOUT})
    endif()
endfunction()

find_package(Catch2 REQUIRED)
include(Catch)

if(RMQHA_BENCH)
    add_subdirectory(bench)
endif()
# Of tests it is the building that takes long, not the running.
set_directory_properties(PROPERTIES COMPILE_OPTIONS -O0) # in place of the hardening flags

file(GLOB RMQHA_SUPPORT CONFIGURE_DEPENDS support/*.cpp)
# Catch's main() apart: the benchmarks have their own, and use the rest.
list(REMOVE_ITEM RMQHA_SUPPORT ${CMAKE_CURRENT_SOURCE_DIR}/support/catch_main.cpp)
add_library(rmqha_test_main OBJECT support/catch_main.cpp)
target_include_directories(rmqha_test_main PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(rmqha_test_main PUBLIC rmqha_options Catch2::Catch2)
add_library(rmqha_test_support STATIC ${RMQHA_SUPPORT})
target_include_directories(rmqha_test_support PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(rmqha_test_support PUBLIC rmqha_lib Catch2::Catch2 PRIVATE OpenSSL::SSL)
# For one file each, so that all tests can share one precompiled header.
set_property(SOURCE support/brokers.cpp PROPERTY COMPILE_DEFINITIONS
    RMQHA_BINARY="$<TARGET_FILE:rmqha>" RMQHA_BROKERS="${PROJECT_SOURCE_DIR}/scripts/brokers" RMQHA_LIVE_STATE="${RMQHA_LIVE_STATE}")
set_source_files_properties(support/recorded.cpp PROPERTIES COMPILE_DEFINITIONS RMQHA_TEST_DATA="${CMAKE_CURRENT_SOURCE_DIR}/data")

file(GLOB RMQHA_UNIT_TESTS CONFIGURE_DEPENDS unit/test_*.cpp)
add_executable(unit_tests ${RMQHA_UNIT_TESTS})
compile_together(unit_tests unit/test_ agents amqp "audit|bundle|usage" base bench client cmd config deploy "discovery|login|tunnel" drill failover flow health "logs|incident" maintenance "management|messaging"
    membership recording output policy local queues "recover|release" runner safety serve site "session|alerts|workload" setup sweep topology
    "transfer|migration|dump" zones)
target_link_libraries(unit_tests PRIVATE rmqha_test_support rmqha_test_main rmqha_cmd)
# Linked first, so that their optimised instances of templates win over those of the tests: the sweep takes a third of the time.
target_link_options(unit_tests PRIVATE "LINKER:--whole-archive,$<TARGET_FILE:rmqha_lib>,$<TARGET_FILE:rmqha_cmd>,--no-whole-archive")
# All in one go: as a process for each they take three times as long, and ctest loses those with a semicolon in their name.
set(unit_program ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:unit_tests>)
add_gated_test(unit_tests unit ${unit_program} -d yes ~[sweep])
add_gated_test(sweep unit ${unit_program} -d yes [sweep])
set_tests_properties(unit_tests sweep PROPERTIES TIMEOUT 3600 COST 100)
if(CMAKE_CROSSCOMPILING) # emulation takes ten times as long
    set_tests_properties(unit_tests sweep PROPERTIES TIMEOUT 14400)
endif()
if(IS_DIRECTORY /dev/shm) # half of its time would go to fsync
    set_tests_properties(sweep PROPERTIES ENVIRONMENT TMPDIR=/dev/shm)
endif()

add_subdirectory(live)
if(RMQHA_PRECOMPILED)
    target_precompile_headers(rmqha_test_support PRIVATE support/catch.hpp ${RMQHA_PRECOMPILED} <fstream> <random> <regex> <sstream>)
    target_precompile_headers(unit_tests REUSE_FROM rmqha_test_support)
    target_precompile_headers(live_tests REUSE_FROM rmqha_test_support)
endif()
include(pytest.cmake)
if(RMQHA_FUZZ)
    add_subdirectory(fuzz)
endif()

# Arguments -> exit code, stdout, stderr; see cli/run.
file(GLOB RMQHA_CLI_CASES CONFIGURE_DEPENDS cli/*.cmd)
foreach(case ${RMQHA_CLI_CASES})
    get_filename_component(name ${case} NAME_WE)
    add_gated_test(cli.${name} cli ${CMAKE_CURRENT_SOURCE_DIR}/cli/run ${RMQHA_PROGRAM} ${case})
endforeach()
add_gated_test(cli.reference cli ${CMAKE_CURRENT_SOURCE_DIR}/cli/reference ${PROJECT_SOURCE_DIR} ${RMQHA_PROGRAM})

foreach(name includes completions manual suites contract input habits results advice)
    add_gated_test(structure.${name} structure ${CMAKE_CURRENT_SOURCE_DIR}/structure/${name} ${PROJECT_SOURCE_DIR} $<TARGET_FILE:rmqha>)
endforeach()
if(CMAKE_BUILD_TYPE STREQUAL "Release")
    add_gated_test(structure.hardening structure ${CMAKE_CURRENT_SOURCE_DIR}/structure/hardening $<TARGET_FILE:rmqha>)
endif()
add_gated_test(structure.share structure ${CMAKE_CURRENT_SOURCE_DIR}/package/share/names ${PROJECT_SOURCE_DIR})

set(package ${CMAKE_CURRENT_SOURCE_DIR}/package)
add_gated_test(share.alert-rules share-main promtool test rules ${package}/share/prometheus-rules-test.yml)
add_gated_test(share.deployment share-main ${package}/share/deployment $<TARGET_FILE:rmqha>)
add_gated_test(browser.reports share-main ${package}/browser/reports $<TARGET_FILE:rmqha> ${CMAKE_CURRENT_SOURCE_DIR}/data/bench)

# These build in directories of their own, with both cores.
list(GET RMQHA_LIVE_VERSIONS -1 newest)
foreach(preset asan tsan)
    add_gated_test(${preset} ${preset} ${CMAKE_CURRENT_SOURCE_DIR}/sanitizers/run ${preset} ${newest})
endforeach()
add_gated_test(package package ${package}/all)
add_gated_test(fuzz fuzz ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/run)
set_tests_properties(asan tsan package fuzz PROPERTIES RUN_SERIAL ON)
