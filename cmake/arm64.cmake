# The toolchain file of the preset arm64: the cross compiler of scripts/toolchain, Debian's arm64 libraries, and qemu-user to run the result.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_C_COMPILER aarch64-linux-gnu-gcc)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
find_program(RMQHA_QEMU qemu-aarch64 REQUIRED) # by its path: some tests empty the PATH
# A processor without pointer authentication, whose emulation makes the tests several times slower.
set(CMAKE_CROSSCOMPILING_EMULATOR ${RMQHA_QEMU} -cpu cortex-a72)
set(ENV{PKG_CONFIG_LIBDIR} /usr/lib/aarch64-linux-gnu/pkgconfig:/usr/share/pkgconfig)
set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE arm64)
