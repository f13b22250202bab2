/* Leaves out the static constructors that come with a static libstdc++. A host opens a plugin that has a constructor in a
   child process first, which delays each start of kondctl.
   - eh_alloc.o gives libstdc++ its reserve of memory for exceptions. Without the reserve, a plugin that throws while no
     memory is left aborts, and the host reports that.
   - On arm64, lse-init.o finds out whether the processor has the newer atomic instructions. Without it, the plugin uses
     the instructions that every arm64 processor has. */
SECTIONS {
  /DISCARD/ : {
    *libstdc++.a:eh_alloc.o(.init_array .init_array.*)
    *libgcc.a:lse-init.o(.init_array .init_array.*)
  }
} INSERT BEFORE .init_array;
