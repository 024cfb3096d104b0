// What ../vdso/vdso.c needs of the processor.
#pragma once

#define VDSO_ADDRESS 0x6fff00000000L
#define EXPORTED(name) __vdso_##name

static inline long call_kernel(long number, long first, void *second) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(first), "S"(second) : "rcx", "r11", "memory");
  return number;
}
