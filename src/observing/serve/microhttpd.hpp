#pragma once

#include "base/deferred.hpp"

#include <microhttpd.h>

namespace rmqha::serve {

// The functions of libmicrohttpd that we use; within this namespace these names hide the library's own, which is not
// linked.
inline base::Deferred<decltype(::MHD_add_response_header)> const MHD_add_response_header{RMQHA_MICROHTTPD,
                                                                                         "MHD_add_response_header"};
inline base::Deferred<decltype(::MHD_create_response_from_buffer)> const MHD_create_response_from_buffer{
    RMQHA_MICROHTTPD, "MHD_create_response_from_buffer"};
inline base::Deferred<decltype(::MHD_destroy_response)> const MHD_destroy_response{RMQHA_MICROHTTPD,
                                                                                   "MHD_destroy_response"};
inline base::Deferred<decltype(::MHD_get_connection_info)> const MHD_get_connection_info{RMQHA_MICROHTTPD,
                                                                                         "MHD_get_connection_info"};
inline base::Deferred<decltype(::MHD_get_daemon_info)> const MHD_get_daemon_info{RMQHA_MICROHTTPD,
                                                                                 "MHD_get_daemon_info"};
inline base::Deferred<decltype(::MHD_get_timeout)> const MHD_get_timeout{RMQHA_MICROHTTPD, "MHD_get_timeout"};
inline base::Deferred<decltype(::MHD_lookup_connection_value)> const MHD_lookup_connection_value{
    RMQHA_MICROHTTPD, "MHD_lookup_connection_value"};
inline base::Deferred<decltype(::MHD_queue_response)> const MHD_queue_response{RMQHA_MICROHTTPD, "MHD_queue_response"};
inline base::Deferred<decltype(::MHD_run)> const MHD_run{RMQHA_MICROHTTPD, "MHD_run"};
inline base::Deferred<decltype(::MHD_start_daemon)> const MHD_start_daemon{RMQHA_MICROHTTPD, "MHD_start_daemon"};
inline base::Deferred<decltype(::MHD_stop_daemon)> const MHD_stop_daemon{RMQHA_MICROHTTPD, "MHD_stop_daemon"};

} // namespace rmqha::serve
