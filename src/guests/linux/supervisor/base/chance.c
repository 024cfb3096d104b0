// Randomness from the simulator's seed.
#include "base.h"

static uint64_t first_state, states[USE_COUNT];

void seed_chance(uint64_t seed) {
  first_state = mix(0, seed);
  for (size_t use = 0; use < COUNT(states); use++) states[use] = mix(first_state, use);
}

void restart_chance(Use use, uint64_t label) {
  states[use] = mix(mix(first_state, use), label);
}

uint64_t draw(Use use) {
  return draw_from(&states[use]);
}

uint64_t state_of_chance(Use use) {
  return states[use];
}

void draw_bytes(void *to, size_t length) {
  for (size_t at = 0; at < length; at += sizeof(uint64_t)) {
    uint64_t bits = draw(FOR_PROGRAM);
    memcpy((char *)to + at, &bits, least(sizeof bits, length - at));
  }
}

uint64_t hash_bytes(uint64_t hash, const void *bytes, size_t length) {
  for (size_t at = 0; at < length; at += sizeof hash) {
    uint64_t word = 0;
    if (length - at >= sizeof word) memcpy(&word, (const char *)bytes + at, sizeof word);
    else memcpy(&word, (const char *)bytes + at, length - at);
    hash = (hash ^ word) * 0x9e3779b97f4a7c15;
    hash ^= hash >> 32;
  }
  return hash;
}
