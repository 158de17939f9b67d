#include "logs/decoder.hpp"
#include "support/catch.hpp"

#include <zlib.h>

using namespace rmqha;

namespace {

std::string packed(std::string const& text)
{
    z_stream packer{};
    REQUIRE(::deflateInit2(&packer, 6, Z_DEFLATED, 16 + MAX_WBITS, 8, Z_DEFAULT_STRATEGY) == Z_OK);
    std::string bytes(::deflateBound(&packer, text.size()) + 32, '\0');
    packer.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(text.data()));
    packer.avail_in = static_cast<uInt>(text.size());
    packer.next_out = reinterpret_cast<Bytef*>(bytes.data());
    packer.avail_out = static_cast<uInt>(bytes.size());
    REQUIRE(::deflate(&packer, Z_FINISH) == Z_STREAM_END);
    bytes.resize(packer.total_out);
    ::deflateEnd(&packer);
    return bytes;
}

/// The text of bytes that come in pieces of that size, the first of six or more.
std::string decoded(std::string_view bytes, std::size_t piece, std::string* problem = nullptr)
{
    logs::Decoder decoder;
    std::string text;
    for (auto size = std::max(piece, logs::Decoder::k_beginning); !bytes.empty(); size = piece) {
        decoder.give(bytes.substr(0, size));
        bytes.remove_prefix(std::min(size, bytes.size()));
        for (auto more = decoder.next(); !more.empty(); more = decoder.next()) {
            CHECK(more.size() <= 300'000);
            text += more;
        }
    }
    if (problem != nullptr) {
        *problem = decoder.problem();
    } else {
        CHECK(decoder.problem().empty());
    }
    return text;
}

std::string utf16(std::u16string const& text, bool little)
{
    std::string bytes;
    for (auto const unit : text) {
        auto const low = static_cast<char>(unit & 0xFF);
        auto const high = static_cast<char>(unit >> 8);
        bytes += little ? std::string{low, high} : std::string{high, low};
    }
    return bytes;
}

} // namespace

TEST_CASE("a log is unpacked, however its bytes come")
{
    std::string text;
    for (int line = 0; line < 50'000; ++line) {
        text += "2026-01-31 12:00:00.000000+00:00 [info] <0." + std::to_string(line) + ".0> a line\n";
    }
    auto const bytes = packed(text);
    CHECK(decoded(bytes, 1) == text);
    CHECK(decoded(bytes, 4096) == text);
    CHECK(decoded(bytes, bytes.size()) == text);
    CHECK(decoded(packed("") + packed("one\n") + packed("two\n") + std::string(512, '\0'), 7) == "one\ntwo\n");
}

TEST_CASE("of a packed log that breaks off or is damaged what came before counts")
{
    std::string text;
    for (int number = 0; number < 50'000; ++number) {
        text += std::to_string(number * 7919 % 100'003) + "\n";
    }
    auto bytes = packed(text);
    std::string problem;
    auto const half = decoded(std::string_view(bytes).substr(0, bytes.size() / 2), 1000, &problem);
    CHECK(half.size() > 1000);
    CHECK(text.starts_with(half));
    CHECK(problem == "its compressed data is cut off");
    for (auto at = bytes.size() / 2; at < bytes.size() / 2 + 100; ++at) {
        bytes[at] = static_cast<char>(~bytes[at]);
    }
    CHECK(decoded(bytes, 1000, &problem).size() > 1000);
    CHECK(problem == "its compressed data is damaged");
}

TEST_CASE("UTF-16 is read in either order, with its mark or without")
{
    std::u16string const text = u"node \u00E9 \u20AC \U0001F407 up\r\n";
    std::string const wanted = "node \xC3\xA9 \xE2\x82\xAC \xF0\x9F\x90\x87 up\r\n";
    for (auto const piece : {1U, 2U, 3U, 1000U}) {
        CHECK(decoded(utf16(u"\uFEFF" + text, true), piece) == wanted);
        CHECK(decoded(utf16(u"\uFEFF" + text, false), piece) == wanted);
        CHECK(decoded(utf16(text, true), piece) == wanted);
    }
}

TEST_CASE("other text is left as it is, but for its mark")
{
    CHECK(decoded("2026-01-31 \xFF \xE9", 3) == "2026-01-31 \xFF \xE9");
    CHECK(decoded("\xEF\xBB\xBF"
                  "2026",
                  3) == "2026");
}

TEST_CASE("what other programs compressed is called so")
{
    std::string problem;
    CHECK(decoded("\xFD\x37zXZ and so on", 100, &problem).empty());
    CHECK(problem == "compressed with xz");
}
