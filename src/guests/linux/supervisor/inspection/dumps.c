// Makes a runtime print its own stacks. The process cannot go on as recorded afterwards.
#include "inspection.h"

// A function may keep variables in so many bytes below its stack pointer.
#define RED_ZONE_BYTES 128

void hold(pid_t id) {
  Thread *thread = thread_with(id);
  if (!thread) return;
  thread->is_held = true;
  // It would take a signal although it is held.
  thread->has_mail = false;
}

void raise_for_dump(const RaiseOrder *order) {
  Thread *thread = thread_with((pid_t)order->thread);
  if (!thread) return;
  raise_in(thread, (int)order->signal);
  thread->has_mail = true;
}

void divert(const DivertOrder *order) {
  Thread *thread = thread_with((pid_t)order->thread);
  if (!thread) return;
  Registers registers;
  registers_as_seen(thread, &registers);
  size_t length = strlen(order->text) + 1;
  Address text = (stack_pointer(&registers) - RED_ZONE_BYTES - length) & ~(Address)15;
  if (!poke(thread, text, order->text, length)) return;
  prepare_function(&registers, order->address, text, text);
  set_registers(thread->id, &registers);
  thread->call = (Call){.stage = FREE, .name = "", .deadline = NO_DEADLINE, .subject = -1};
  thread->state = RUNNABLE;
  thread->signal = 0;
  thread->is_held = false;
}
