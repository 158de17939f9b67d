# What makes the build faster. It changes the targets of CMakeLists.txt, and gives the tests compile_together() and RMQHA_PRECOMPILED.

# The other builds gain more from precompiled headers, which a compiler cache cannot handle.
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER AND CMAKE_BUILD_TYPE STREQUAL "Debug")
    set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE}) # for the tests
    set_target_properties(rmqha_fast rmqha_lib rmqha_cmd rmqha PROPERTIES CXX_COMPILER_LAUNCHER ${CCACHE})
endif()

if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug") # no flag of the program depends on RMQHA_TESTS, so that adding the tests does not compile it again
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

if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug") # whoever works on one file builds that
    set_source_files_properties(src/observing/serve/http_server.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON) # g++ would warn of its types
    compile_together(rmqha_fast src/[a-z]+/ "base|output|config|http" "amqp|client|management" tunnel messaging "bench|agents" logs)
    compile_together(rmqha_lib src/[a-z]+/ "queues|safety|failover|drill|workload" "release|policy|zones|audit" "login|discovery|orchestrator|incident" setup topology "flow|usage|bundle" site "session|health|alerts|recording|serve" "transfer|migration|dump|dumpfile"
        "local|erlang|runner|procedure|recover|maintenance|membership|deploy")
endif()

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
