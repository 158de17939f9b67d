#include "runner/runner.hpp"

namespace rmqha::runner {

std::vector<FileText> Runner::read_all(std::string const& node, std::vector<FileEnd> const& files,
                                       base::TimePoint deadline, base::Stop const& stop)
{
    std::vector<FileText> texts;
    for (auto const& [path, most] : files) {
        try {
            std::string text;
            auto const stream = read(node, path, most);
            for (auto block = stream->next(deadline, stop); !block.empty(); block = stream->next(deadline, stop)) {
                text += block;
            }
            texts.emplace_back(std::move(text));
        } catch (base::Error const& error) {
            texts.emplace_back(error);
        }
    }
    return texts;
}

std::unique_ptr<Stream> Runner::read_journal(std::string const& node, std::vector<std::string> const& /*options*/)
{
    throw base::Error(base::ExitCode::data, node + ": has no journal");
}

} // namespace rmqha::runner
