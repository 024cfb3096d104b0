/* An empty function for each value of a `short`, on which the supervisor can put a breakpoint. */
.section .sites, "ax"
.globl sites
.hidden sites
.balign 4
sites:
.rept 65536
  ret
  .balign 4
.endr
