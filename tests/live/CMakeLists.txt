# Tests against real brokers: for each version a cluster of three nodes, started and stopped by a fixture.
set(RMQHA_LIVE_VERSIONS "3.13;4.3" CACHE STRING "RabbitMQ versions of the live tests (of those scripts/brokers knows)")
set(RMQHA_LIVE_CHOICE all CACHE STRING
    "Live tests to run: main (a command's main promise), all")
set(RMQHA_LIVE_STATE ${CMAKE_BINARY_DIR}/live-state)

file(GLOB RMQHA_LIVE_TESTS CONFIGURE_DEPENDS *.cpp)
add_executable(live_tests ${RMQHA_LIVE_TESTS})
compile_together(live_tests test_ bench consume failover monitor policy queue)
target_link_libraries(live_tests PRIVATE rmqha_test_support rmqha_test_main)
add_dependencies(live_tests rmqha)
target_compile_definitions(rmqha_test_support PRIVATE
    RMQHA_BINARY="$<TARGET_FILE:rmqha>" RMQHA_BROKERS="${PROJECT_SOURCE_DIR}/scripts/brokers" RMQHA_LIVE_STATE="${RMQHA_LIVE_STATE}")

add_subdirectory(../twin twin)

list(GET RMQHA_LIVE_VERSIONS -1 newest)
foreach(version IN LISTS RMQHA_LIVE_VERSIONS)
    # What is about rmqha's own work, and not about the broker, runs on the newest version only.
    set(choice "")
    if(RMQHA_LIVE_CHOICE STREQUAL "main")
        set(choice "[main]")
    endif()
    if(NOT version STREQUAL newest)
        string(APPEND choice "~[once]")
    endif()
    # [live] disturbs no node, [cluster] does and makes the cluster whole again: each has a cluster for itself, and there
    # one at a time. [own] starts clusters of its own, and goes on beside both.
    foreach(label live cluster)
        set(name ${version}-${label})
        foreach(action up down)
            add_test(NAME cluster-${action}-${name}
                COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cluster_fixture.sh ${action} $<TARGET_FILE:rmqha>
                        ${PROJECT_SOURCE_DIR}/scripts/brokers ${RMQHA_LIVE_STATE} ${version} test-${name})
        endforeach()
        set_tests_properties(cluster-up-${name} PROPERTIES FIXTURES_SETUP cluster-${name} TIMEOUT 900)
        set_tests_properties(cluster-down-${name} PROPERTIES FIXTURES_CLEANUP cluster-${name} TIMEOUT 300)
    endforeach()
    # The run's name makes the arguments, and with them the files of discovered tests, different per version. What lasts
    # longest begins first: the tests that disturb nodes, one after the other.
    foreach(label IN ITEMS live cluster)
        set(cost 20)
        if(label STREQUAL cluster)
            set(cost 30)
        endif()
        set(name ${version}-${label})
        catch_discover_tests(live_tests
            TEST_SPEC "[${label}]${choice}" TEST_PREFIX "${version}/" EXTRA_ARGS --name ${version}
            PROPERTIES LABELS ${label} TIMEOUT 1800 COST ${cost} ENVIRONMENT RMQHA_TEST_CLUSTER=test-${name}
                       FIXTURES_REQUIRED cluster-${name} RESOURCE_LOCK cluster-${name})
    endforeach()
    catch_discover_tests(live_tests
        TEST_SPEC "[own]${choice}" TEST_PREFIX "${version}/" EXTRA_ARGS --name ${version}
        PROPERTIES LABELS cluster TIMEOUT 1800 COST 10 ENVIRONMENT RMQHA_TEST_CLUSTER=test-${version}-live
                   FIXTURES_REQUIRED cluster-${version}-live)
endforeach()

# On the oldest version, where mirrors give the most commands something to change.
list(GET RMQHA_LIVE_VERSIONS 0 oldest)
add_test(NAME ${oldest}/dry-run
    COMMAND ${PROJECT_SOURCE_DIR}/tests/dry_run/walk $<TARGET_FILE:rmqha> ${RMQHA_LIVE_STATE} test-${oldest}-live)
set_tests_properties(${oldest}/dry-run PROPERTIES LABELS live TIMEOUT 1800 COST 25
    FIXTURES_REQUIRED cluster-${oldest}-live RESOURCE_LOCK cluster-${oldest}-live)

set(chosen_cases "")
if(RMQHA_LIVE_CHOICE STREQUAL "main")
    set(chosen_cases Main)
endif()
foreach(version IN LISTS RMQHA_LIVE_VERSIONS)
    add_test(NAME ${version}/moving
        COMMAND ${PROJECT_SOURCE_DIR}/tests/moving/cases $<TARGET_FILE:rmqha> test-${version}-live ${chosen_cases})
    set_tests_properties(${version}/moving PROPERTIES LABELS live TIMEOUT 1800 ENVIRONMENT XDG_STATE_HOME=${RMQHA_LIVE_STATE}
        FIXTURES_REQUIRED cluster-${version}-live RESOURCE_LOCK cluster-${version}-live)
endforeach()

set(flow_scenes all)
if(RMQHA_LIVE_CHOICE STREQUAL "main")
    set(flow_scenes StuckAndFull StuckSingleActive Refusing LostBinding LongJob SlowWorker DelayQueue BoundedBuffer)
endif()
add_test(NAME ${newest}/flow COMMAND ${PROJECT_SOURCE_DIR}/tests/flow/oracle $<TARGET_FILE:rmqha> test-${newest}-live ${flow_scenes})
add_test(NAME ${newest}/clients COMMAND ${PROJECT_SOURCE_DIR}/tests/flow/cases $<TARGET_FILE:rmqha> test-${newest}-live)
set_tests_properties(${newest}/flow ${newest}/clients PROPERTIES LABELS live TIMEOUT 1800 ENVIRONMENT XDG_STATE_HOME=${RMQHA_LIVE_STATE}
    FIXTURES_REQUIRED cluster-${newest}-live RESOURCE_LOCK cluster-${newest}-live)

add_test(NAME ${newest}/access COMMAND ${PROJECT_SOURCE_DIR}/tests/access/cases $<TARGET_FILE:rmqha> ${newest})
set_tests_properties(${newest}/access PROPERTIES LABELS cluster TIMEOUT 1800 COST 15)

# From the oldest version that can be a site to the newest.
foreach(version IN LISTS RMQHA_LIVE_VERSIONS)
    if(version VERSION_GREATER_EQUAL 3.13)
        add_test(NAME ${newest}/sites COMMAND ${PROJECT_SOURCE_DIR}/tests/sites/cases $<TARGET_FILE:rmqha> ${version} ${newest} ${chosen_cases})
        set_tests_properties(${newest}/sites PROPERTIES LABELS cluster TIMEOUT 3600 COST 25)
        break()
    endif()
endforeach()

foreach(version IN LISTS RMQHA_LIVE_VERSIONS)
    add_test(NAME ${version}/catalog COMMAND ${PROJECT_SOURCE_DIR}/tests/upgrade/compare_catalog ${version})
    set_tests_properties(${version}/catalog PROPERTIES LABELS live TIMEOUT 600)
endforeach()

if(RMQHA_LIVE_CHOICE STREQUAL "all" AND newest VERSION_GREATER_EQUAL 3.13)
    add_test(NAME ${newest}/zones COMMAND ${PROJECT_SOURCE_DIR}/tests/zones/cases $<TARGET_FILE:rmqha> ${newest})
    set_tests_properties(${newest}/zones PROPERTIES LABELS cluster TIMEOUT 3600 RESOURCE_LOCK guides)
endif()

# Each guide makes its own hosts, with the RabbitMQ versions that it shows.
if(RMQHA_LIVE_CHOICE STREQUAL "all")
    file(GLOB guides CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/*.md)
    foreach(guide IN LISTS guides)
        get_filename_component(name ${guide} NAME_WE)
        add_test(NAME guide/${name} COMMAND ${PROJECT_SOURCE_DIR}/tests/guides/run $<TARGET_FILE:rmqha> ${guide})
        set_tests_properties(guide/${name} PROPERTIES LABELS cluster TIMEOUT 3600 SKIP_RETURN_CODE 77 RESOURCE_LOCK guides)
    endforeach()
endif()
