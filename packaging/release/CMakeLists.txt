# What `cmake --install` installs besides headers and plugins. Each part is a component, and becomes a package of its own.
include(GNUInstallDirs)

# Relative to the prefix. Programs look there from their own directory, so this is no CMAKE_INSTALL_LIBDIR, which varies.
set(plugin_directory lib/konductor/1)

set(share ${PROJECT_BINARY_DIR}/share)
set(page ${share}/man/man1/kondctl.1)
add_custom_command(OUTPUT ${page}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/manuals $<TARGET_FILE:kondctl> ${share} ${CMAKE_CROSSCOMPILING_EMULATOR}
  DEPENDS manuals kondctl ${konductor_plugins}
  COMMENT "Writing manual pages and shell completion"
  VERBATIM)
add_custom_target(manuals ALL DEPENDS ${page})

install(TARGETS kondctl COMPONENT kondctl)
install(FILES ${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT kondctl)
foreach(shell bash-completion zsh fish)
  install(DIRECTORY ${share}/${shell} DESTINATION ${CMAKE_INSTALL_DATADIR} COMPONENT kondctl)
endforeach()
# k9s loads the plugins in this directory of /usr and /usr/local by itself.
install(FILES ../k9s.yaml DESTINATION ${CMAKE_INSTALL_DATADIR}/k9s/plugins RENAME konductor.yaml COMPONENT kondctl)
# By these names kubectl finds its plugin `kubectl konductor`, and what completes that command.
foreach(link kubectl-konductor kubectl_complete-konductor)
  file(CREATE_LINK kondctl ${CMAKE_CURRENT_BINARY_DIR}/${link} SYMBOLIC)
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${link} TYPE BIN COMPONENT kondctl)
endforeach()

# Without a plugin the programs still want the directory.
foreach(program operator kondctl)
  install(DIRECTORY DESTINATION ${plugin_directory} COMPONENT ${program})
endforeach()

install(FILES konductor.8 DESTINATION ${CMAKE_INSTALL_MANDIR}/man8 COMPONENT operator)
install(FILES konductor.service DESTINATION lib/systemd/system COMPONENT operator)
install(FILES copyright ../../LICENSE ../../CHANGELOG.md DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT konductor)

if(PROJECT_IS_TOP_LEVEL)
  include(packages.cmake)
endif()
