// What ../vdso/vdso.c needs of the processor.
#pragma once

// TSan accepts mappings only in a few ranges. That of the stack and the libraries begins at 0x7e80'0000'0000 or below.
#define VDSO_ADDRESS 0x7eff00000000L
#define EXPORTED(name) __vdso_##name

static inline long call_kernel(long number, long first, void *second) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second) : "rcx", "r11", "memory");
  return number;
}
