#include "cmd/cli/program.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <exception>

namespace {

/// One that was closed (>&-) would be given to the next file that is opened, and written into: then its use fails.
void keep_standard_descriptors()
{
    for (int fd = 0; fd <= 2; ++fd) {
        if (::fcntl(fd, F_GETFD) < 0) {
            ::open("/dev/null", fd == 0 ? O_WRONLY : O_RDONLY); // takes the lowest free
        }
    }
}

} // namespace

int main(int argc, char** argv)
{
    keep_standard_descriptors();
    try {
        rmqha::base::Stop stop;
        rmqha::base::SignalWatch const watch(stop); // before any other thread
        return rmqha::cmd::run_program(argc, argv, {.stop = stop}).code;
    } catch (std::exception const& error) {
        rmqha::output::Console().error(error.what(), "");
        return static_cast<int>(rmqha::base::ExitCode::internal);
    }
}
