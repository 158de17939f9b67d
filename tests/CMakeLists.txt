# The label of a test is its suite in README.md, with "-main" if CI runs it.
set(RMQHA_LIVE_VERSIONS "3.13;4.3" CACHE STRING "RabbitMQ versions of the live tests (of those scripts/brokers knows)")
set(RMQHA_LIVE_STATE ${CMAKE_BINARY_DIR}/live-state)

find_package(Catch2 REQUIRED)
include(Catch)

if(RMQHA_BENCH)
    add_subdirectory(bench)
endif()
# Of tests it is the building that takes long, not the running.
add_compile_options(-O0)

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
compile_together(unit_tests unit/test_ agents amqp "audit|bundle|usage" base bench client cmd config deploy "discovery|login|tunnel" drill failover flow health logs maintenance "management|messaging"
    membership recording output policy local queues "recover|release" runner safety serve site "session|alerts|workload" setup sweep topology
    "transfer|migration|dump" zones)
target_link_libraries(unit_tests PRIVATE rmqha_test_support rmqha_test_main rmqha_cmd)
# Linked first, so that their optimised instances of templates win over those of the tests: the sweep takes a third of the time.
target_link_options(unit_tests PRIVATE "LINKER:--whole-archive,$<TARGET_FILE:rmqha_lib>,$<TARGET_FILE:rmqha_cmd>,--no-whole-archive")
# Limits are against tests that never end: no machine is too slow for them.
set(RMQHA_TEST_TIMEOUT 1500)
# All in one go: as a process for each they take three times as long, and ctest loses those with a semicolon in their name.
add_test(NAME unit_tests COMMAND unit_tests -d yes ~[sweep])
add_test(NAME sweep COMMAND unit_tests -d yes [sweep])
set_tests_properties(unit_tests sweep PROPERTIES LABELS unit TIMEOUT 3600 COST 100)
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
    add_test(NAME cli.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cli/run ${RMQHA_PROGRAM} ${case})
    set_tests_properties(cli.${name} PROPERTIES LABELS cli TIMEOUT ${RMQHA_TEST_TIMEOUT})
endforeach()
add_test(NAME cli.reference COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cli/reference ${PROJECT_SOURCE_DIR} ${RMQHA_PROGRAM})
set_tests_properties(cli.reference PROPERTIES LABELS cli TIMEOUT ${RMQHA_TEST_TIMEOUT})

foreach(name includes completions manual suites contract input habits)
    add_test(NAME structure.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/structure/${name} ${PROJECT_SOURCE_DIR} $<TARGET_FILE:rmqha>)
    set_tests_properties(structure.${name} PROPERTIES LABELS structure TIMEOUT ${RMQHA_TEST_TIMEOUT})
endforeach()
add_test(NAME structure.share COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/package/share/names ${PROJECT_SOURCE_DIR})
set_tests_properties(structure.share PROPERTIES LABELS structure TIMEOUT ${RMQHA_TEST_TIMEOUT})

set(package ${CMAKE_CURRENT_SOURCE_DIR}/package)
add_test(NAME share.alert-rules COMMAND promtool test rules ${package}/share/prometheus-rules-test.yml)
add_test(NAME share.deployment COMMAND ${package}/share/deployment $<TARGET_FILE:rmqha>)
add_test(NAME browser.reports COMMAND ${package}/browser/reports $<TARGET_FILE:rmqha> ${CMAKE_CURRENT_SOURCE_DIR}/data/bench)
set_tests_properties(share.alert-rules share.deployment browser.reports PROPERTIES LABELS share-main TIMEOUT ${RMQHA_TEST_TIMEOUT})

# These two build in directories of their own, with both cores.
add_test(NAME package COMMAND ${package}/all)
add_test(NAME fuzz COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fuzz/run)
foreach(name package fuzz)
    set_tests_properties(${name} PROPERTIES LABELS ${name} RUN_SERIAL ON)
endforeach()
