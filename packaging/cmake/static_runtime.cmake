# Links libstdc++ and libgcc into each program and plugin, because the distributions that they run on have older versions
# than our compiler. Konductor's own plugins also include this file when they are built alone.
# The symbols of these libraries stay private, so a plugin of a third party that loads the system's libstdc++ uses only that one.
add_link_options(-static-libstdc++ -static-libgcc LINKER:--exclude-libs,ALL)
# Without these options, the libraries' unused code and their debug information would be most of a plugin.
add_link_options("$<$<CONFIG:Release>:LINKER:--gc-sections,--strip-debug>")
