# Each case makes its own hosts. They need root, take minutes, and run only with `scripts/test --hosts`.
file(STRINGS cases.py cases REGEX "^def test_")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cases.py)
foreach(case IN LISTS cases)
    string(REGEX REPLACE "^def test_([a-z0-9_]+).*" "\\1" name ${case})
    add_test(NAME hosts/${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:rmqha> ${name})
    set_tests_properties(hosts/${name} PROPERTIES LABELS hosts TIMEOUT 3600 SKIP_RETURN_CODE 77 RESOURCE_LOCK guides)
endforeach()
