# The Python suites, as tests of ctest. Each starts the clusters that it needs.
list(JOIN RMQHA_LIVE_VERSIONS , brokers)
list(GET RMQHA_LIVE_VERSIONS -1 newest)

# add_pytest(NAME LABEL ARGUMENT...). Debian's packages are for its own Python, which need not be the first on the PATH.
function(add_pytest name label)
    add_test(NAME ${name} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
        COMMAND /usr/bin/python3 -B -m pytest --program=$<TARGET_FILE:rmqha> --brokers=${brokers} ${ARGN})
    set_tests_properties(${name} PROPERTIES LABELS ${label} COST 30 SKIP_RETURN_CODE 77
        ENVIRONMENT "RMQHA_LAB_HOMES=${RMQHA_LIVE_STATE};RMQHA_TEST=${name}")
    if(label MATCHES -main$)
        set_tests_properties(${name} PROPERTIES TIMEOUT 1800)
    endif()
endfunction()

# On the RabbitMQ of the system, whatever the versions are.
add_pytest(basics basics system/basics)

# CI runs all of these,
foreach(suite access catalog dry-run)
    string(REPLACE - _ directory ${suite})
    add_pytest(${suite} ${suite}-main system/${directory})
endforeach()
add_pytest(definitions-oracle definitions-oracle-main oracles/definitions)

# a part of these,
foreach(suite flow moving sites upgrade)
    add_pytest(${suite}.main ${suite}-main system/${suite} -m main)
    add_pytest(${suite} ${suite} system/${suite} -m "not main and not current")
endforeach()
add_pytest(twin.main twin-main oracles/twin -m main)
add_pytest(twin twin oracles/twin -m "not main")

# a part of these on the newest version only,
foreach(suite applications bystanders causes everyday hosts lived-in)
    string(REPLACE - _ directory ${suite})
    add_pytest(${suite}.main ${suite}-main system/${directory} -m main --brokers=${newest})
    add_pytest(${suite} ${suite} system/${directory} -m "not current" -k "not (main and ${newest})")
endforeach()
add_pytest(agreement-oracle.main agreement-oracle-main oracles/agreement -m main --brokers=${newest})
add_pytest(agreement-oracle agreement-oracle oracles/agreement -k "not (main and ${newest})")
add_pytest(fields-oracle.main fields-oracle-main oracles/fields -m main)
add_pytest(fields-oracle fields-oracle oracles/fields -m "not main")

# these on the newest version only,
set(older ${RMQHA_LIVE_VERSIONS})
list(POP_BACK older)
list(JOIN older , older)
foreach(suite symptoms scripts costs)
    add_pytest(${suite}.main ${suite}-main system/${suite} --brokers=${newest})
    if(older)
        add_pytest(${suite} ${suite} system/${suite} --brokers=${older})
    endif()
endforeach()

# and none of these, but for the first guide.
add_pytest(current-applications current-applications system/applications -m current)
add_pytest(zones zones system/zones)
foreach(suite applications bystanders flow incidents sites upgrade)
    add_pytest(${suite}-oracle ${suite}-oracle oracles/${suite})
endforeach()
foreach(platform docker kubernetes incidents releases)
    add_pytest(containers.${platform} containers system/containers -k ${platform})
    set_tests_properties(containers.${platform} PROPERTIES RUN_SERIAL ON)
endforeach()
file(GLOB guides CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/*.md)
list(FILTER guides EXCLUDE REGEX "/kubernetes.md$") # containers.incidents runs it
foreach(guide IN LISTS guides)
    get_filename_component(name ${guide} NAME_WE)
    if(name STREQUAL getting-started)
        add_pytest(guide.${name} guides-main "system/guides/test_guides.py::test_as_printed[${name}]")
    else()
        add_pytest(guide.${name} guides "system/guides/test_guides.py::test_as_printed[${name}]")
        set_tests_properties(guide.${name} PROPERTIES PROCESSORS 2) # they start up to five nodes
    endif()
endforeach()

# What takes longest begins first.
set_tests_properties(lived-in.main scripts.main upgrade.main PROPERTIES COST 40)
