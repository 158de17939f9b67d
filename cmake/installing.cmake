install(TARGETS rmqha DESTINATION ${CMAKE_INSTALL_BINDIR})
foreach(unit rmqha-monitor.service rmqha-failover.service rmqha-site.service)
    configure_file(share/${unit} ${CMAKE_CURRENT_BINARY_DIR}/${unit} @ONLY)
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${unit} DESTINATION lib/systemd/system)
endforeach()
install(FILES share/haproxy.cfg share/prometheus-rules.yml share/grafana-dashboard.json share/answers.schema.json
    DESTINATION ${CMAKE_INSTALL_DATADIR}/rmqha)
install(FILES completions/rmqha.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME rmqha)
set(ZSH_FOLDER site-functions) # of what a package brings, Debian's zsh looks elsewhere
if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
    set(ZSH_FOLDER vendor-completions)
endif()
install(FILES completions/_rmqha DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/${ZSH_FOLDER})
install(FILES completions/rmqha.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)

install(DIRECTORY docs/ DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES share/debian/copyright DESTINATION ${CMAKE_INSTALL_DOCDIR})
include(share/debian/package.cmake)
