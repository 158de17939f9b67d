# The hardening flags of Debian 13's dpkg-buildflags, for every release build: the program reads what brokers and files send it.
add_compile_options(-fstack-protector-strong -fstack-clash-protection -Wformat -Werror=format-security
    $<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},x86_64>:-fcf-protection>
    $<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},aarch64>:-mbranch-protection=standard>
    -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
add_link_options(LINKER:-z,relro)
