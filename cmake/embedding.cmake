# Files that are put into the program: this writes embedded.cpp.

# The charts of "bench report" are in its pages, and so in the program.
find_file(RMQHA_CHART_JS chart.min.js PATHS /usr/share /usr/local/share PATH_SUFFIXES javascript/chart.js nodejs/chart.js/dist
    DOC "Chart.js, version 3 or later, minified")
if(RMQHA_CHART_JS)
    file(READ ${RMQHA_CHART_JS} CHART_LIBRARY)
    if(NOT CHART_LIBRARY MATCHES "Chart.js v([0-9]+)" OR CMAKE_MATCH_1 LESS 3)
        message(FATAL_ERROR "${RMQHA_CHART_JS} is not Chart.js 3 or later")
    endif()
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${RMQHA_CHART_JS})
else()
    message(STATUS "chart.min.js not found: reports have no charts. Install libjs-chart.js, or give -DRMQHA_CHART_JS=FILE")
endif()
file(READ cmd/bench/charts.js CHART_SCRIPT)
file(READ share/haproxy.cfg HAPROXY_EXAMPLE)
file(READ completions/rmqha.bash BASH_COMPLETION)
file(READ completions/_rmqha ZSH_COMPLETION)
file(READ completions/rmqha.fish FISH_COMPLETION)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cmd/bench/charts.js
    share/haproxy.cfg completions/rmqha.bash completions/_rmqha completions/rmqha.fish)
configure_file(cmd/cli/embedded.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp @ONLY)
