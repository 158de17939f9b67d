# Manual pages: NAME.SECTION.scd by scdoc. Without scdoc the program is built all the same, without pages.
find_program(SCDOC scdoc)
if(NOT SCDOC)
    message(STATUS "scdoc not found: no manual pages")
    return()
endif()

file(GLOB pages CONFIGURE_DEPENDS *.scd)
set(made)
foreach(source ${pages})
    get_filename_component(page ${source} NAME_WLE)
    set(result ${CMAKE_CURRENT_BINARY_DIR}/${page})
    add_custom_command(
        OUTPUT ${result}
        COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/expand ${RMQHA_PROGRAM} ${source} > ${result}.scd
        COMMAND ${SCDOC} < ${result}.scd > ${result}
        DEPENDS ${source} expand rmqha
        VERBATIM)
    list(APPEND made ${result})
endforeach()
add_custom_target(man ALL DEPENDS ${made})
install(FILES ${made} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
