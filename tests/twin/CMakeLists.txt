# A few seeds of the twin on the [live] clusters: in place on each version, and from the oldest to the newest. They guard a main
# promise, and so run for every RMQHA_LIVE_CHOICE.
function(add_twin_test name seeds)
    set(clusters ${ARGN})
    list(TRANSFORM clusters REPLACE "(.+)" "cluster-\\1-live")
    set(contexts --context test-${ARGV2}-live)
    if(ARGC GREATER 3)
        list(APPEND contexts --to-context test-${ARGV3}-live)
    endif()
    add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/twin --program $<TARGET_FILE:rmqha> ${contexts} --seeds ${seeds})
    set_tests_properties(${name} PROPERTIES LABELS live TIMEOUT 1800 COST 20
        ENVIRONMENT "XDG_STATE_HOME=${RMQHA_LIVE_STATE};XDG_CONFIG_HOME=${RMQHA_LIVE_STATE}/config"
        FIXTURES_REQUIRED "${clusters}" RESOURCE_LOCK "${clusters}")
endfunction()

set(versions "")
foreach(version IN LISTS RMQHA_LIVE_VERSIONS)
    # Its topologies have policies for one type of queue.
    if(version VERSION_GREATER_EQUAL 3.12)
        list(APPEND versions ${version})
        add_twin_test(${version}/twin 1-4 ${version})
    endif()
endforeach()
if(versions)
    list(GET versions 0 oldest)
    list(GET versions -1 newest)
    if(oldest VERSION_LESS newest)
        add_twin_test(${newest}/twin-from-${oldest} 1-3 ${oldest} ${newest})
    endif()
endif()
