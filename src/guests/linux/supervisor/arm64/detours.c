// The vDSO has no entry for shortcuts on this processor, so every call traps.
#include "decoder.h"

bool plan_detour(const unsigned char *lead, Address call, long number, Address trampoline, Detour *detour) {
  return false;
}

bool is_trampoline(const Code code) {
  return false;
}
