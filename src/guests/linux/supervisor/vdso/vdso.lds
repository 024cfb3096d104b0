/* One loaded segment, as the kernel's vDSO has. With two, glibc falls back to system calls in silence. */
PHDRS {
  text PT_LOAD FLAGS(5) FILEHDR PHDRS;
  dynamic PT_DYNAMIC FLAGS(4);
}

SECTIONS {
  vdso_start = .;
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :text
  .gnu.hash : { *(.gnu.hash) }
  .dynsym : { *(.dynsym) }
  .dynstr : { *(.dynstr) }
  .gnu.version : { *(.gnu.version) }
  .gnu.version_d : { *(.gnu.version_d) }
  .dynamic : { *(.dynamic) } :text :dynamic
  .text : { *(.rodata*) *(.text*) } :text
  /DISCARD/ : { *(.note*) *(.eh_frame*) }
}
