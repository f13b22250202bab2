/* Leaves out the static constructor that gives libstdc++ its reserve of memory for exceptions. A host opens a plugin that
   has a constructor in a child process first, which delays each start of kondctl. Without the reserve, a plugin that
   throws while no memory is left aborts, and the host reports that. */
SECTIONS {
  /DISCARD/ : { *libstdc++.a:eh_alloc.o(.init_array .init_array.*) }
} INSERT BEFORE .init_array;
