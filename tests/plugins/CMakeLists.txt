# Plugins that only tests load. None of them goes to lib/konductor/1 of the build tree, where the product's plugins are.
foreach(folder assembly bad bookshelf elsewhere finance minimal released token_bucket)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()
