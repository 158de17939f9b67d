#include "cmd/cli/program.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <exception>
#include <new>
#include <string_view>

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

/// A destructor that needs memory, as that of a large JSON document does, cannot throw.
[[noreturn]] void end_without_unwinding()
{
    try {
        if (auto const exception = std::current_exception()) {
            std::rethrow_exception(exception);
        }
    } catch (std::bad_alloc const&) {
        constexpr std::string_view k_message = "rmqha: error: out of memory\n";
        [[maybe_unused]] auto const written = ::write(STDERR_FILENO, k_message.data(), k_message.size());
        std::_Exit(static_cast<int>(rmqha::base::ExitCode::unavailable));
    } catch (std::exception const& error) {
        rmqha::output::Console().error(error.what(),
                                       "This is a bug in rmqha. Please report it with the command you ran.");
    }
    std::abort();
}

} // namespace

int main(int argc, char** argv)
{
    keep_standard_descriptors();
    std::set_terminate(end_without_unwinding);
    try {
        rmqha::base::Stop stop;
        rmqha::base::SignalWatch const watch(stop); // before any other thread
        return rmqha::cmd::run_program(argc, argv, {.stop = stop}).code;
    } catch (std::exception const& error) {
        rmqha::output::Console().error(error.what(), "");
        return static_cast<int>(rmqha::base::ExitCode::internal);
    }
}
