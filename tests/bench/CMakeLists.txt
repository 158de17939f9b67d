# Benchmarks: built on demand (-DRMQHA_BENCH=ON), never run by ctest. README.md says how, and what they have shown.
enable_language(C)

add_executable(nullsink nullsink.cpp)
target_link_libraries(nullsink PRIVATE rmqha_options Threads::Threads)

foreach(client IN ITEMS publish_c consume_c)
    add_executable(${client} ${client}.c)
    target_link_libraries(${client} PRIVATE PkgConfig::RABBITMQ)
    set_target_properties(${client} PROPERTIES C_STANDARD 11)
    target_compile_options(${client} PRIVATE -Wall -Wextra)
    target_compile_definitions(${client} PRIVATE _GNU_SOURCE) # getline
endforeach()

add_executable(failover_time failover_time.cpp)
target_link_libraries(failover_time PRIVATE rmqha_test_support)

add_executable(inventory_time inventory_time.cpp)
target_link_libraries(inventory_time PRIVATE rmqha_test_support)

add_custom_target(benchmarks DEPENDS rmqha nullsink publish_c consume_c failover_time inventory_time)
