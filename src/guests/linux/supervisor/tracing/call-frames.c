// Finds a function's caller by the tables in `.eh_frame` (DWARF 5, section 6.4). On x64, compilers leave out frame
// pointers by default, and so does the C library, through which every `abort` and `exit` goes.
#include "tracing.h"

#include <elf.h>

#define MOST_ENTRY_BYTES 4096
#define MOST_SAVED_ROWS 8

// How DWARF numbers the registers of x64.
enum { FRAME_POINTER = 6, STACK_POINTER = 7, RETURN_ADDRESS = 16 };

// Where the kernel saves these registers for a handler of signals, from the stack pointer after the handler's return.
enum { SAVED_FRAME_POINTER = 120, SAVED_STACK_POINTER = 160, SAVED_INSTRUCTION = 168 };

// The frame's address is a register plus an offset. The other offsets count from that address, and 0 stands for none.
typedef struct {
  uint64_t base;
  int64_t offset, frame_pointer, return_address;
} Row;

// An entry of `.eh_frame`, and how much of it has been read.
typedef struct {
  uint8_t bytes[MOST_ENTRY_BYTES];
  size_t at, length;
} Record;

// The state of a function's instructions, which compute the row of the address `until`.
typedef struct {
  Row row, initial, saved[MOST_SAVED_ROWS];
  size_t depth;
  uint64_t code_unit;
  int64_t data_unit;
  Address at, until;
} Machine;

static uint64_t fixed(Record *record, int bytes) {
  uint64_t value = 0;
  for (int index = 0; index < bytes && record->at < record->length; index++)
    value |= (uint64_t)record->bytes[record->at++] << 8 * index;
  return value;
}

static int64_t leb128(Record *record, bool is_signed) {
  uint64_t value = 0;
  uint64_t byte = 0x80;
  int shift = 0;
  for (; (byte & 0x80) && shift < 63; shift += 7) {
    byte = fixed(record, 1);
    value |= (byte & 0x7f) << shift;
  }
  return (int64_t)(is_signed && (byte & 0x40) ? value | UINT64_MAX << shift : value);
}

static void skip_block(Record *record) {
  uint64_t length = leb128(record, false);
  record->at += least(length, record->length - record->at);
}

static bool read_record(const Thread *thread, Address from, Record *record) {
  uint32_t length = 0;
  record->at = 0;
  if (!peek(thread, from, &length, sizeof length) || length > MOST_ENTRY_BYTES) return false;
  record->length = length;
  return peek(thread, from + sizeof length, record->bytes, length);
}

static void save(Row *row, uint64_t number, int64_t offset) {
  if (number == FRAME_POINTER) row->frame_pointer = offset;
  if (number == RETURN_ADDRESS) row->return_address = offset;
}

static void restore(Machine *machine, uint64_t number) {
  const Row *initial = &machine->initial;
  save(&machine->row, number, number == FRAME_POINTER ? initial->frame_pointer : initial->return_address);
}

static int64_t scaled(const Machine *machine, Record *record, bool is_signed) {
  return (int64_t)((uint64_t)leb128(record, is_signed) * (uint64_t)machine->data_unit);
}

// False for an instruction that compilers emit only in rare functions.
static bool follow(Machine *machine, Record *record) {
  Row *row = &machine->row;
  uint64_t code = fixed(record, 1);
  uint64_t number = code & 0x3f;
  switch (code >= 0x40 ? code & 0xc0 : code) {
    case 0x00:
      return true; // nop
    case 0x40:
      machine->at += number * machine->code_unit;
      return true; // advance_loc
    case 0x02:
      machine->at += fixed(record, 1) * machine->code_unit;
      return true; // advance_loc1
    case 0x03:
      machine->at += fixed(record, 2) * machine->code_unit;
      return true; // advance_loc2
    case 0x04:
      machine->at += fixed(record, 4) * machine->code_unit;
      return true; // advance_loc4
    case 0x80:
      save(row, number, scaled(machine, record, false));
      return true; // offset
    case 0xc0:
      restore(machine, number);
      return true; // restore
    case 0x06:
      restore(machine, leb128(record, false));
      return true; // restore_extended
    case 0x07: // undefined
    case 0x08:
      save(row, leb128(record, false), 0);
      return true; // same_value
    case 0x0d:
      row->base = leb128(record, false);
      return true; // def_cfa_register
    case 0x0e:
      row->offset = leb128(record, false);
      return true; // def_cfa_offset
    case 0x2e:
      leb128(record, false);
      return true; // GNU_args_size
    case 0x0c:
      row->base = leb128(record, false), row->offset = leb128(record, false);
      return true; // def_cfa
    case 0x05: // offset_extended
    case 0x11: // offset_extended_sf
      number = leb128(record, false);
      save(row, number, scaled(machine, record, code == 0x11));
      return true;
    case 0x0a: // remember_state
      if (machine->depth == MOST_SAVED_ROWS) return false;
      machine->saved[machine->depth++] = *row;
      return true;
    case 0x0b: // restore_state
      if (machine->depth == 0) return false;
      *row = machine->saved[--machine->depth];
      return true;
    default:
      return false;
  }
}

static bool follow_all(Machine *machine, Record *record) {
  while (record->at < record->length && machine->at <= machine->until) {
    if (!follow(machine, record)) return false;
  }
  return true;
}

// The address of `.eh_frame_hdr` of the file that is mapped at this address, or 0.
static Address index_of(const Thread *thread, FILE *maps, Address at) {
  Region region = {0};
  Address start = 0;
  rewind(maps);
  while (next_region(maps, &region) && region.from <= at) {
    if (region.offset == 0 && region.path[0] == '/') start = region.from;
  }
  Elf64_Ehdr header;
  if (!peek(thread, start, &header, sizeof header) || memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) return 0;
  for (int index = 0; index < header.e_phnum; index++) {
    Elf64_Phdr segment;
    if (!peek(thread, start + header.e_phoff + index * sizeof segment, &segment, sizeof segment)) return 0;
    if (segment.p_type == PT_GNU_EH_FRAME) return segment.p_vaddr + (header.e_type == ET_DYN ? start : 0);
  }
  return 0;
}

// The address of the last entry whose function begins at or before this address, or 0.
static Address entry_for(const Thread *thread, Address index, Address at) {
  static const uint8_t USUAL_ENCODINGS[] = {1, 0x1b, 0x03, 0x3b};
  struct {
    uint8_t encodings[4];
    uint32_t section, count;
  } head;
  if (!peek(thread, index, &head, sizeof head) || memcmp(head.encodings, USUAL_ENCODINGS, 4) != 0) return 0;
  Address found = 0;
  for (uint64_t low = 0, high = head.count; low < high;) {
    uint64_t middle = (low + high) / 2;
    int32_t pair[2];
    if (!peek(thread, index + sizeof head + middle * sizeof pair, pair, sizeof pair)) return 0;
    if (index + pair[0] > at) high = middle;
    else low = middle + 1, found = index + pair[1];
  }
  return found;
}

static bool leave_handler(const Thread *thread, CallFrame *frame) {
  Address top = frame->stack;
  frame->is_interrupted = true;
  return peek(thread, top + SAVED_FRAME_POINTER, &frame->pointer, sizeof(Address)) &&
         peek(thread, top + SAVED_STACK_POINTER, &frame->stack, sizeof(Address)) &&
         peek(thread, top + SAVED_INSTRUCTION, &frame->instruction, sizeof(Address));
}

static bool leave_function(const Thread *thread, CallFrame *frame, Row row) {
  if (row.base != STACK_POINTER && row.base != FRAME_POINTER) return false;
  Address top = (row.base == STACK_POINTER ? frame->stack : frame->pointer) + row.offset;
  CallFrame caller = {.stack = top, .pointer = frame->pointer};
  if (row.frame_pointer && !peek(thread, top + row.frame_pointer, &caller.pointer, sizeof(Address))) return false;
  if (row.return_address && !peek(thread, top + row.return_address, &caller.instruction, sizeof(Address))) return false;
  caller.instruction -= caller.instruction > 0;
  *frame = caller;
  return true;
}

bool unwind_by_table(const Thread *thread, FILE *maps, CallFrame *frame) {
  static Record common;
  static Record own;
  if (AUDIT_ARCH_OF_MACHINE != AUDIT_ARCH_X86_64) return false;
  Address entry = entry_for(thread, index_of(thread, maps, frame->instruction), frame->instruction);
  if (!read_record(thread, entry, &own) || !read_record(thread, entry + 4 - fixed(&own, 4), &common)) return false;
  Machine machine = {.at = entry + 8 + (int32_t)fixed(&own, 4), .until = frame->instruction};
  if (machine.until - machine.at >= fixed(&own, 4)) return false;
  // After an id and a version, letters name the entry's further parts. `z` says that those have a length.
  fixed(&common, 5);
  if (fixed(&common, 1) != 'z') return false;
  for (uint64_t letter = 'z'; letter != 0; letter = fixed(&common, 1)) {
    if (letter == 'S') return leave_handler(thread, frame);
  }
  machine.code_unit = leb128(&common, false);
  machine.data_unit = leb128(&common, true);
  leb128(&common, false);
  skip_block(&common);
  skip_block(&own);
  if (!follow_all(&machine, &common)) return false;
  machine.initial = machine.row;
  return follow_all(&machine, &own) && leave_function(thread, frame, machine.row);
}
