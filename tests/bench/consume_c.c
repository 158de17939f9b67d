/* consume_c: takes messages from a queue and acknowledges a hundred together, on rabbitmq-c: what a careful user of that
 * library would write. `rmqha bench run` is measured against it.
 *
 *   consume_c URI QUEUE COUNT [write]
 *
 * With a fourth argument it writes each body as a line, before the acknowledgement. Up to 1000 messages are sent ahead of their acknowledgement. Ends with 0 when COUNT messages have come. */
#include "client.h"

enum { k_prefetch = 1000, k_ack_each = 100 };

int main(int argc, char** argv)
{
    if (argc != 4 && argc != 5) {
        fputs("usage: consume_c URI QUEUE COUNT [write]\n", stderr);
        return 64;
    }
    uint64_t const count = strtoull(argv[3], NULL, 10);
    amqp_connection_state_t const connection = connect_to(argv[1]);
    amqp_basic_qos(connection, k_channel, 0, k_prefetch, 0);
    require(amqp_get_rpc_reply(connection), "setting the prefetch");
    amqp_basic_consume(connection, k_channel, amqp_cstring_bytes(argv[2]), amqp_empty_bytes, 0, 0, 0, amqp_empty_table);
    require(amqp_get_rpc_reply(connection), "consuming");
    for (uint64_t i = 1; i <= count; ++i) {
        amqp_maybe_release_buffers(connection);
        amqp_envelope_t envelope;
        require(amqp_consume_message(connection, &envelope, NULL, 0), "waiting for a message");
        if (argc == 5) {
            fwrite(envelope.message.body.bytes, 1, envelope.message.body.len, stdout);
            putchar('\n');
        }
        if (i % k_ack_each == 0 || i == count) {
            fflush(stdout);
            int const status = amqp_basic_ack(connection, k_channel, envelope.delivery_tag, 1);
            if (status != AMQP_STATUS_OK) {
                die("acknowledging", amqp_error_string2(status));
            }
        }
        amqp_destroy_envelope(&envelope);
    }
    disconnect(connection);
    return 0;
}
