# Only scripts/test --containers runs these; see README.md.
foreach(platform docker kubernetes)
    add_test(NAME containers.${platform} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:rmqha> ${platform})
    set_tests_properties(containers.${platform} PROPERTIES LABELS containers RUN_SERIAL ON SKIP_RETURN_CODE 77 TIMEOUT 3600)
endforeach()
