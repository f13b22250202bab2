# cmake -D FILES=a;b -D OUTPUT=FILE -P embed.cmake: writes {"NAME", "CONTENT"}, for each text file, as C++.
set(pairs "")
foreach(path IN LISTS FILES)
  cmake_path(GET path FILENAME name)
  file(READ ${path} content)
  string(APPEND pairs "{\"${name}\", R\"embedded(${content})embedded\"},\n")
endforeach()
file(WRITE ${OUTPUT} "${pairs}")
