# Tests against real brokers: for each version a cluster of three nodes, started and stopped by a fixture.
file(GLOB_RECURSE RMQHA_LIVE_TESTS CONFIGURE_DEPENDS *.cpp)
add_executable(live_tests ${RMQHA_LIVE_TESTS})
compile_together(live_tests [a-z]+/test_ bench consume failover monitor policy queue)
target_link_libraries(live_tests PRIVATE rmqha_test_support rmqha_test_main)
add_dependencies(live_tests rmqha)
# The only way to have catch_discover_tests put a command before each test.
set_target_properties(live_tests PROPERTIES CROSSCOMPILING_EMULATOR ${RMQHA_GATE})

list(GET RMQHA_LIVE_VERSIONS -1 newest)
foreach(version IN LISTS RMQHA_LIVE_VERSIONS)
    # What is about rmqha's own work, and not about the broker, runs on the newest version only.
    set(choice "")
    if(NOT version STREQUAL newest)
        set(choice "~[once]")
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
    # longest begins first.
    set(tags "[main]" "~[main]")
    set(labels live-main live)
    foreach(tag label IN ZIP_LISTS tags labels)
        set(common TEST_PREFIX "${version}/" EXTRA_ARGS --name ${version} PROPERTIES TIMEOUT 1800 ${RMQHA_GATED})
        foreach(kind IN ITEMS live cluster)
            set(name ${version}-${kind})
            catch_discover_tests(live_tests TEST_SPEC "[${kind}]${tag}${choice}" ${common} LABELS ${label} COST 20
                ENVIRONMENT RMQHA_TEST_CLUSTER=test-${name} FIXTURES_REQUIRED cluster-${name} RESOURCE_LOCK cluster-${name})
        endforeach()
        if(NOT version STREQUAL newest) # each takes minutes, and CI has time for them once
            set(label live)
        endif()
        catch_discover_tests(live_tests TEST_SPEC "[own]${tag}${choice}" ${common} LABELS ${label} COST 30
            ENVIRONMENT RMQHA_TEST_CLUSTER=test-${version}-live FIXTURES_REQUIRED cluster-${version}-live)
    endforeach()

    # The long tests, which Catch hides.
    set(tags oracle soak migration rolling)
    set(labels health-oracle soak migration-soak rolling-soak)
    foreach(tag label IN ZIP_LISTS tags labels)
        add_gated_test(${version}/${label} ${label} $<TARGET_FILE:live_tests> "[.${tag}]")
        set_tests_properties(${version}/${label} PROPERTIES ENVIRONMENT RMQHA_TEST_CLUSTER=test-${version}-cluster
            FIXTURES_REQUIRED cluster-${version}-cluster RESOURCE_LOCK cluster-${version}-cluster)
    endforeach()
endforeach()

# Each folder is an area, and its tests are also the suite live-AREA.
set(areas ${CMAKE_CURRENT_BINARY_DIR}/areas.cmake)
list(JOIN RMQHA_LIVE_VERSIONS , versions)
add_custom_command(TARGET live_tests POST_BUILD VERBATIM COMMAND ${CMAKE_COMMAND} -DVERSIONS=${versions} -DOUTPUT=${areas}
    "-DPROGRAM=${CMAKE_CROSSCOMPILING_EMULATOR};$<TARGET_FILE:live_tests>" -P ${CMAKE_CURRENT_SOURCE_DIR}/label_areas.cmake)
file(WRITE ${areas}.optional "include(\"${areas}\" OPTIONAL)\n")
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${areas}.optional)
