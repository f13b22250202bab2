# CPack runs this before plugin-api/cmake/package_documents.cmake, for the documents that only kondctl has.
cmake_minimum_required(VERSION 4.4)
set(share ${CPACK_TEMPORARY_INSTALL_DIRECTORY}/kondctl/usr/share)

# kubectl's names for kondctl have its page.
foreach(name kubectl-konductor kubectl_complete-konductor)
  file(CREATE_LINK kondctl.1.gz ${share}/man/man1/${name}.1.gz SYMBOLIC)
endforeach()

if(CPACK_GENERATOR STREQUAL "DEB")
  file(RENAME ${share}/zsh/site-functions ${share}/zsh/vendor-completions)
endif()
