// SplitMix64, for the supervisor and the vDSO.
#pragma once
#include <stdint.h>

static inline uint64_t mix(uint64_t hash, uint64_t value) {
  uint64_t bits = hash + value + 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

static inline uint64_t draw_from(uint64_t *state) {
  return mix(*state += 0x9e3779b97f4a7c15, 0);
}
