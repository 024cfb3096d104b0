// What ../vdso/vdso.c needs of the processor.
//
// vdso.flags leaves out GNU's table of hashes. Go 1.19 looks there under a wrong hash, and would then trap for each
// reading of the clock.
#pragma once

// Some kernels have addresses of only 39 bits. This lies above Java's compressed heap, and below Go's heap.
#define VDSO_ADDRESS 0xf00000000L
#define EXPORTED(name) __kernel_##name

static inline long call_kernel(long number, long first, void *second) {
  register long x8 __asm__("x8") = number;
  register long x0 __asm__("x0") = first;
  register void *x1 __asm__("x1") = second;
  __asm__ volatile("svc #0" : "+r"(x0) : "r"(x8), "r"(x1) : "memory");
  return x0;
}
