// Lets a thread take shortcuts, and then shows them to the scheduler one by one, as if each had trapped.
#include "shortcuts.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

// The thread that is ahead of the scheduler, and where it really is.
static struct {
  const Thread *thread;
  int status;
  ClockPage clock;
  size_t followed;
} ahead;

bool may_take_shortcuts(const Thread *thread) {
  const Call *call = &thread->call;
  if (!thread->process->has_detours || has_signalling_channel) return false;
  // Beyond these limits, calls take longer.
  if (thread->calls_awake + MOST_SHORTCUTS > FREE_LOOKS || thread->sends_in_a_row + MOST_SHORTCUTS > QUICK_SENDS)
    return false;
  if (call->stage == ANSWERED) return !has_closed;
  // The kernel has yet to make the call.
  return call->closes_remote_stream && !has_mappings() && !has_segments() && thread->spin.parks == 0;
}

static void list_waiters(const Process *process) {
  size_t count = 0;
  for (size_t at = 0; at < thread_count; at++) {
    if (threads[at]->state != AWAITS_FUTEX || threads[at]->process != process) continue;
    if (count < MOST_WAITERS) shortcuts->waiters[count] = threads[at]->call.futex.address;
    count++;
  }
  shortcuts->waiter_count = count;
}

// Whether the stop is in the middle of a shortcut, which must end first. One with a bad pointer becomes the real call.
static bool is_within_shortcut(const Thread *thread, int status) {
  Registers registers;
  bool has_faulted = shortcuts->way_out && (status >> 8 == SIGSEGV || status >> 8 == SIGBUS);
  if (!has_faulted && !is_interrupt(status)) return false;
  get_registers(thread->id, &registers);
  if (next_instruction(&registers) - VDSO_ADDRESS >= CLOCK_PAGE_OFFSET) return false;
  if (!has_faulted) return true;
  jump_to(&registers, shortcuts->way_out);
  set_registers(thread->id, &registers);
  return true;
}

int resume_with_shortcuts(Thread *thread, Forecast forecast) {
  renew_offers(thread);
  list_waiters(thread->process);
  shortcuts->quiet_epoll = is_quiet_epoll(thread, thread->last_epoll) ? thread->last_epoll : 0;
  shortcuts->forecast = forecast;
  shortcuts->count = shortcuts->input_bytes = 0;
  shortcuts->has_sent_locally = false;
  shortcuts->is_open = true;
  int status = resume(thread);
  while (is_within_shortcut(thread, status)) status = proceed(thread, PTRACE_CONT, 0);
  shortcuts->is_open = false;
  if (shortcuts->count == 0 || status == NO_STOP) return status;
  ahead.thread = thread;
  // The watchdog has not seen these calls, and has taken the thread for one that only computes.
  ahead.status = is_interrupt(status) ? NO_STOP : status;
  ahead.clock = *clock_page;
  ahead.followed = 0;
  return follow_journal(thread);
}

bool is_behind_journal(void) {
  return ahead.thread;
}

static void check_last_shortcut(const Thread *thread) {
  const Call *call = &ahead.thread->call;
  long given = shortcuts->journal[ahead.followed - 1].result;
  if (thread != ahead.thread) fail("thread %d was to run before the shortcut of %s", thread->id, call->name);
  if (call->stage != ANSWERED || call->result != given)
    fail("the shortcut of %s gave %ld, not %ld", call->name, given, call->result);
}

int follow_journal(Thread *thread) {
  if (ahead.followed > 0) check_last_shortcut(thread);
  if (ahead.followed == (size_t)least(shortcuts->count, MOST_SHORTCUTS)) {
    ahead.thread = NULL;
    *clock_page = ahead.clock;
    thread->call.stage = FREE;
    thread->call.input = (Bytes){0};
    return ahead.status;
  }
  const Shortcut *next = &shortcuts->journal[ahead.followed++];
  if ((size_t)next->input_at + next->input_length > sizeof shortcuts->inputs)
    fail("the program has written into the vDSO");
  clock_page->now = next->began;
  thread->call = trapped_call(next->request.number);
  thread->call.input = (Bytes){shortcuts->inputs + next->input_at, next->input_length};
  memcpy(thread->call.args, next->request.args, sizeof thread->call.args);
  return SHORTCUT_TAKEN;
}
