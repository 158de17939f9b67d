#pragma once

#include "base/deferred.hpp"

#include <curl/curl.h>

namespace rmqha::http {

// The functions of libcurl that we use; within this namespace these names hide the library's own, which is not linked.
inline base::Deferred<decltype(::curl_easy_cleanup)> const curl_easy_cleanup{RMQHA_CURL, "curl_easy_cleanup"};
inline base::Deferred<decltype(::curl_easy_getinfo)> const curl_easy_getinfo{RMQHA_CURL, "curl_easy_getinfo"};
inline base::Deferred<decltype(::curl_easy_init)> const curl_easy_init{RMQHA_CURL, "curl_easy_init"};
inline base::Deferred<decltype(::curl_easy_setopt)> const curl_easy_setopt{RMQHA_CURL, "curl_easy_setopt"};
inline base::Deferred<decltype(::curl_easy_strerror)> const curl_easy_strerror{RMQHA_CURL, "curl_easy_strerror"};
inline base::Deferred<decltype(::curl_free)> const curl_free{RMQHA_CURL, "curl_free"};
inline base::Deferred<decltype(::curl_getdate)> const curl_getdate{RMQHA_CURL, "curl_getdate"};
inline base::Deferred<decltype(::curl_global_init)> const curl_global_init{RMQHA_CURL, "curl_global_init"};
inline base::Deferred<decltype(::curl_multi_add_handle)> const curl_multi_add_handle{RMQHA_CURL,
                                                                                     "curl_multi_add_handle"};
inline base::Deferred<decltype(::curl_multi_cleanup)> const curl_multi_cleanup{RMQHA_CURL, "curl_multi_cleanup"};
inline base::Deferred<decltype(::curl_multi_info_read)> const curl_multi_info_read{RMQHA_CURL, "curl_multi_info_read"};
inline base::Deferred<decltype(::curl_multi_init)> const curl_multi_init{RMQHA_CURL, "curl_multi_init"};
inline base::Deferred<decltype(::curl_multi_perform)> const curl_multi_perform{RMQHA_CURL, "curl_multi_perform"};
inline base::Deferred<decltype(::curl_multi_poll)> const curl_multi_poll{RMQHA_CURL, "curl_multi_poll"};
inline base::Deferred<decltype(::curl_multi_remove_handle)> const curl_multi_remove_handle{RMQHA_CURL,
                                                                                           "curl_multi_remove_handle"};
inline base::Deferred<decltype(::curl_multi_setopt)> const curl_multi_setopt{RMQHA_CURL, "curl_multi_setopt"};
inline base::Deferred<decltype(::curl_multi_strerror)> const curl_multi_strerror{RMQHA_CURL, "curl_multi_strerror"};
inline base::Deferred<decltype(::curl_slist_append)> const curl_slist_append{RMQHA_CURL, "curl_slist_append"};
inline base::Deferred<decltype(::curl_slist_free_all)> const curl_slist_free_all{RMQHA_CURL, "curl_slist_free_all"};
inline base::Deferred<decltype(::curl_url)> const curl_url{RMQHA_CURL, "curl_url"};
inline base::Deferred<decltype(::curl_url_cleanup)> const curl_url_cleanup{RMQHA_CURL, "curl_url_cleanup"};
inline base::Deferred<decltype(::curl_url_get)> const curl_url_get{RMQHA_CURL, "curl_url_get"};
inline base::Deferred<decltype(::curl_url_set)> const curl_url_set{RMQHA_CURL, "curl_url_set"};

} // namespace rmqha::http
