// The lengths of instructions, after the opcode maps of Intel's manual (volume 2, appendix A).
#include "decoder.h"

// What follows each opcode:
//   . nothing    m ModRM    b one byte    w two bytes    e three bytes    z two or four    v two, four or eight
//   o an address    B ModRM and one byte    Z ModRM and z    t, T ModRM, and b or z if it is a test
//   p it is a prefix    r REX    * another map    x it is invalid
static const char FIRST_MAP[] = "mmmmbzxxmmmmbzx*mmmmbzxxmmmmbzxxmmmmbzpxmmmmbzpxmmmmbzpxmmmmbzpx"
                                "rrrrrrrrrrrrrrrr................xx*mppppzZbB....bbbbbbbbbbbbbbbb"
                                "BZxBmmmmmmmmmmmm..........x.....oooo....bz......bbbbbbbbvvvvvvvv"
                                "BBw.**BZe.w..bx.mmmmxxx.mmmmmmmmbbbbbbbbzzxb....p.pp..tT......mm";
static const char SECOND_MAP[] = "mmmmx.....x.xm.Bmmmmmmmmmmmmmmmmmmmmxxxxmmmmmmmm......x.*x*xxxxx"
                                 "mmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmBBBBmmm.mmxxmmmm"
                                 "zzzzzzzzzzzzzzzzmmmmmmmmmmmmmmmm...mBmmm...mBmmmmmmmmmmmmmBmmmmm"
                                 "mmBmBBBm........mmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmm";

#define ESCAPE 0x0f
#define OPERAND_SIZE 0x66
#define REX_W 0x08

static size_t modrm_length(const unsigned char *code) {
  int mod = code[0] >> 6;
  int base = code[0] & 7;
  bool has_sib = mod != 3 && base == 4;
  if (has_sib) base = code[1] & 7;
  return 1 + has_sib + (mod == 1 ? 1 : mod == 2 || (mod == 0 && base == 5) ? 4 : 0);
}

// Passes the opcode of an instruction in another map than the first, and returns what follows it.
static char pass_longer_opcode(const unsigned char **at) {
  const unsigned char *code = *at;
  int map = 1;
  if (code[0] == ESCAPE) {
    map = code[1] == 0x38 ? 2 : code[1] == 0x3a ? 3 : 1;
    *at += map == 1 ? 2 : 3;
  } else if (code[0] == 0xc5) { // VEX of two bytes
    *at += 3;
  } else { // VEX of three bytes, or EVEX
    map = code[1] & (code[0] == 0xc4 ? 0x1f : 0x07);
    *at += code[0] == 0xc4 ? 4 : 5;
  }
  return map == 1 ? SECOND_MAP[(*at)[-1]] : map == 3 ? 'B' : map == 0 || map > 6 ? 'x' : 'm';
}

size_t instruction_length(const unsigned char *code) {
  const unsigned char *at = code;
  size_t word = 4;
  bool is_wide = false;
  for (; FIRST_MAP[*at] == 'p' && at - code < LONGEST_INSTRUCTION; at++) word = *at == OPERAND_SIZE ? 2 : word;
  if (FIRST_MAP[*at] == 'r') is_wide = *at++ & REX_W;
  if (is_wide) word = 4;
  char form = FIRST_MAP[*at];
  if (form == '*') form = pass_longer_opcode(&at);
  else at++;
  if (form == 't' || form == 'T') form = (*at >> 3 & 7) > 1 ? 'm' : form == 't' ? 'B' : 'Z';
  if (!strchr(".mbwezvoBZ", form)) return 0;
  if (strchr("mBZ", form)) at += modrm_length(at);
  if (form == 'b' || form == 'B') at += 1;
  else if (form == 'w' || form == 'e') at += form == 'w' ? 2 : 3;
  else if (form == 'o' || (form == 'v' && is_wide)) at += 8;
  else if (strchr("zZv", form)) at += word;
  return at - code > LONGEST_INSTRUCTION ? 0 : at - code;
}

bool is_call_instruction(const unsigned char *code) {
  return code[0] == ESCAPE && code[1] == 0x05;
}

size_t length_if_unsteppable(const unsigned char *code) {
  return is_call_instruction(code) ? 2 : code[0] == PUSH_FLAGS ? 1 : 0;
}

bool is_repeated(const unsigned char *code) {
  size_t length = instruction_length(code);
  if (length < 2 || length > 4 || (!memchr(code, 0xf2, length - 1) && !memchr(code, 0xf3, length - 1))) return false;
  return code[length - 1] >= 0xa4 && code[length - 1] <= 0xaf && strchr("pr", FIRST_MAP[code[length - 2]]);
}

long cost_of(const unsigned char *code) {
  if (code[0] == 0xf3 && code[1] == 0x90) return 400; // pause
  if (is_call_instruction(code)) return 1000;
  if (code[0] == ESCAPE && code[1] == 0xae) return 200; // a fence
  return code[0] == 0xf0 || code[FIRST_MAP[code[0]] == 'r'] == 0x87 ? 40 : 1; // lock, or xchg
}

// Each atomic change is one instruction.

bool begins_atomic_sequence(const unsigned char *code) {
  return false;
}

bool is_in_atomic_sequence(const unsigned char *code) {
  return false;
}

bool end_atomic_sequence(pid_t thread, Registers *registers, const unsigned char *code) {
  return false;
}
