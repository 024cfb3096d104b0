// The functions that a thread is in.
#include "tracing.h"

#define MOST_FRAMES 24

// False if the address is not in any code.
static bool print_frame(FILE *to, FILE *maps, Address at) {
  rewind(maps);
  for (Region region; next_region(maps, &region);) {
    if (at < region.from || at >= region.to || !region.is_executable) continue;
    bool is_in_file = region.path[0] == '/';
    fprintf(to, "%lu %s\n", is_in_file ? at - region.from + region.offset : at, is_in_file ? region.path : "");
    return true;
  }
  return false;
}

static bool unwind_by_pointer(const Thread *thread, CallFrame *frame) {
  Address saved[2];
  // Go for arm64 keeps the caller's frame pointer just below the stack.
  if (frame->pointer < frame->stack - sizeof(Address) || !peek(thread, frame->pointer, saved, sizeof saved))
    return false;
  *frame = (CallFrame){.instruction = saved[1] - 1, .stack = frame->pointer + sizeof saved, .pointer = saved[0]};
  return true;
}

const char *stack_of(const Thread *thread) {
  static char *text;
  size_t length = 0;
  Registers registers;
  get_registers(thread->id, &registers);
  free(text);
  FILE *lines = open_memstream(&text, &length);
  FILE *maps = open_about(thread->id, "maps");
  CallFrame frame = {next_instruction(&registers), stack_pointer(&registers), frame_pointer(&registers), false};
  if (!print_frame(lines, maps, frame.instruction)) {
    fprintf(lines, "%lu \n", frame.instruction);
    // A bad address that was called has no frame. On x64, its caller is on top of the stack.
    Address caller = 0;
    if (peek(thread, frame.stack, &caller, sizeof caller) && print_frame(lines, maps, caller - 1))
      frame = (CallFrame){caller - 1, frame.stack + sizeof caller, frame.pointer, false};
  }
  for (int depth = 1; depth < MOST_FRAMES; depth++) {
    if (!unwind_by_table(thread, maps, &frame) && !unwind_by_pointer(thread, &frame)) break;
    if (frame.is_interrupted) fputs("signal\n", lines);
    if (!print_frame(lines, maps, frame.instruction)) break;
  }
  fclose(maps);
  fclose(lines);
  return text;
}
