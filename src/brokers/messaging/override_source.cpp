#include "messaging/override_source.hpp"

#include "base/error.hpp"
#include "messaging/source_around.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace rmqha::messaging {
namespace {

/// Calls `visit` with the name, the given value and the message's own, for each property that is given.
template <typename Visit>
void for_each_given(amqp::Properties const& given, amqp::Properties& own, Visit const& visit)
{
    auto const one = [&](char const* name, auto member) {
        if (given.*member) {
            visit(name, given.*member, own.*member);
        }
    };
    using amqp::Properties;
    one("content-type", &Properties::content_type);
    one("content-encoding", &Properties::content_encoding);
    one("transient", &Properties::delivery_mode);
    one("priority", &Properties::priority);
    one("correlation-id", &Properties::correlation_id);
    one("reply-to", &Properties::reply_to);
    one("expiration", &Properties::expiration);
    one("message-id", &Properties::message_id);
    one("timestamp", &Properties::timestamp);
    one("type", &Properties::type);
    one("user-id", &Properties::user_id);
    one("app-id", &Properties::app_id);
}

class OverridingSource final : public SourceAround {
public:
    OverridingSource(std::unique_ptr<Source> source, Overrides overrides)
        : SourceAround(std::move(source)), m_overrides(std::move(overrides))
    {
    }

    Next next(Message& into) override
    {
        auto const result = SourceAround::next(into);
        if (result == Next::message) {
            apply(into);
        }
        return result;
    }

    bool left_over(Message& into) override
    {
        try {
            return SourceAround::left_over(into) && (apply(into), true);
        } catch (base::Error const&) { // next() reports that
            return false;
        }
    }

private:
    void apply(Message& message) const
    {
        auto const& [exchange, key, properties] = m_overrides;
        message.exchange = exchange.value_or(message.exchange);
        message.routing_key = key ? key->render(message.body) : message.routing_key;
        for_each_given(properties, message.properties, [](char const*, auto const& given, auto& own) { own = given; });
        auto& headers = message.properties.headers;
        std::erase_if(headers, [this](amqp::Field const& one) {
            return ((m_overrides.exchange || m_overrides.key) && (one.name == "CC" || one.name == "BCC")) ||
                   std::ranges::count(m_overrides.properties.headers, one.name, &amqp::Field::name) > 0;
        });
        headers.insert(headers.end(), properties.headers.begin(), properties.headers.end());
    }

    Overrides m_overrides;
};

class ComparingSource final : public SourceAround {
public:
    ComparingSource(std::unique_ptr<Source> source, Overrides overrides, std::function<void(std::string const&)> report)
        : SourceAround(std::move(source)), m_overrides(std::move(overrides)), m_report(std::move(report))
    {
    }

    Next next(Message& into) override
    {
        auto const result = SourceAround::next(into);
        if (result == Next::message) {
            compare(into);
        }
        return result;
    }

private:
    void compare(Message& message)
    {
        auto const& [exchange, key, properties] = m_overrides;
        note_if(exchange && *exchange != message.exchange, "exchange");
        note_if(key && !m_reported.contains("routing-key") && !has_key(message), "routing-key");
        for_each_given(properties, message.properties,
                       [this](char const* name, auto const& given, auto const& own) { note_if(given != own, name); });
        for (auto const& header : properties.headers) {
            note_if(std::ranges::count(message.properties.headers, header) == 0, "header");
        }
    }

    bool has_key(Message const& message) const
    {
        try {
            return m_overrides.key->render(message.body) == message.routing_key;
        } catch (base::Error const&) { // then the key is the message's own
            return false;
        }
    }

    void note_if(bool differs, char const* part)
    {
        if (differs && m_reported.insert(part).second) {
            m_report(part);
        }
    }

    Overrides m_overrides;
    std::function<void(std::string const&)> m_report;
    std::set<std::string, std::less<>> m_reported;
};

} // namespace

std::unique_ptr<Source> make_overriding_source(std::unique_ptr<Source> source, Overrides overrides)
{
    return std::make_unique<OverridingSource>(std::move(source), std::move(overrides));
}

std::unique_ptr<Source> make_comparing_source(std::unique_ptr<Source> source, Overrides overrides,
                                              std::function<void(std::string const&)> report)
{
    return std::make_unique<ComparingSource>(std::move(source), std::move(overrides), std::move(report));
}

} // namespace rmqha::messaging
