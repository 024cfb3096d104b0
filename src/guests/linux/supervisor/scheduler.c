#include "scheduler.h"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include "box/box.h"
#include "shortcuts/shortcuts.h"

// How far a turn runs ahead of the world. New input waits at most this long, and short sleeps need no turn of their
// own.
#define TURN_NANOS (500 * MICROSECOND)
// Where calls are slow, a turn has room for this many.
#define CALLS_OF_TURN 20
// A thread that has made this many calls without waiting is charged more time for each, so that time passes if it
// polls.
#define RESTLESS_CALLS 20000
#define RESTLESS_CALL_NANOS (100 * MICROSECOND)
// A thread that logs more often without waiting pays for it, so that a loop that only logs lets time pass.
#define MOST_FREE_CALLS 1000
// Each call that may be free has its descriptor in this argument.
#define DESCRIPTOR_AT 0

static bool reports_calls, has_shortcuts;
static Nanos call_nanos;
// A bit for each output stream that is a free log.
static uint64_t free_logs;
static uint64_t call_count, call_hash, shortcut_count;
// A thread is preempted at one in this many preemption points. Each process draws its own value.
static uint64_t preemption_odds;
static Nanos turn_end;
static uint64_t effects_before_turn;
static int64_t points_until_stall;
static pid_t held;
// Up to this time, the running thread has been charged.
static Nanos charged;

void start_scheduler(const StartOrder *order) {
  reports_calls = order->reports_calls;
  has_shortcuts = order->has_shortcuts;
  call_nanos = greatest(order->call_us, 1) * MICROSECOND;
  free_logs = order->free_logs;
  hides_readings = free_logs != 0;
  preemption_odds = 4U << draw(FOR_SCHEDULE) % 5;
}

void stall(int64_t points) {
  points_until_stall = points;
  if (points < 0) held = 0;
  if (points == 0 && !held && thread_count > 0) held = threads[draw(FOR_SCHEDULE) % thread_count]->id;
}

void release(pid_t id) {
  Thread *thread = thread_with(id);
  if (thread) thread->is_held = false;
}

// The simulator undoes the effects that a killed process had run ahead with, but cannot undo stores into a mapping. So
// with mappings, nothing may run after an effect.
static bool is_turn_over(void) {
  return now() >= turn_end || ((has_mappings() || has_segments()) && effect_count != effects_before_turn);
}

// A preemption point. There is one before and one after each call.
static bool goes_on(const Thread *thread) {
  if (points_until_stall > 0 && --points_until_stall == 0) {
    held = thread->id;
    end_naps();
  }
  return held != thread->id && draw(FOR_SCHEDULE) % preemption_odds != 0 && !is_turn_over();
}

static void charge_until_now(Thread *thread) {
  charge(thread, now() - charged);
  charged = now();
}

static void count_call(Thread *thread) {
  thread->call.name = name_of_call(thread->call.number);
  thread->counter_readings = 0;
  bool is_restless = ++thread->calls_awake > RESTLESS_CALLS;
  advance_to(end_of_call(now(), is_restless ? greatest(RESTLESS_CALL_NANOS, call_nanos) : call_nanos, hides_readings));
  charge_until_now(thread);
  call_count++;
  call_hash = mix(mix(call_hash, now()), (uint64_t)thread->id << 16 | (uint64_t)thread->call.number);
  if (reports_calls) TELL(Call, .thread = thread->id, .name = thread->call.name);
}

// Whether the call writes to a free log, or asks what kind of file that is. A stall may still begin at such a call.
static bool is_free(Thread *thread) {
  long number = thread->call.number;
  // It has no effect in the simulator.
  if (number == SYS_sync_file_range) return true;
  bool may_log = number == SYS_write || number == SYS_writev || number == SYS_fstat || number == SYS_newfstatat ||
                 number == SYS_ioctl;
  if (!free_logs || !may_log || points_until_stall > 0) return false;
  int stream = stream_behind(thread, (int)thread->call.args[DESCRIPTOR_AT]);
  return stream <= STDERR_FILENO && free_logs >> stream & 1 && ++thread->free_calls_awake <= MOST_FREE_CALLS;
}

// It takes no time, is no preemption point, and does not end the turn. So a program may log more, and keep its course.
static void handle_free_call(Thread *thread) {
  uint64_t effects = effect_count;
  thread->call.name = name_of_call(thread->call.number);
  handle_call(thread);
  effect_count = effects;
}

static void take_signal(Thread *thread, int signal) {
  if ((signal == SIGSEGV || signal == SIGILL) && emulate_trapped_instruction(thread)) return;
  if (signal == SIGBUS) check_disk_limit();
  note_signal(thread, signal);
  thread->signal = signal;
}

static void welcome(const Thread *child) {
  if (child->id == child->process->id) link_process(child->id);
}

static bool can_run(const Thread *thread) {
  return thread->state == RUNNABLE && thread->id != held && !thread->is_held;
}

// It must foresee all that `goes_on`, `catch_up` and `choose_thread` do.
static Forecast forecast_for(const Thread *running) {
  // A timer of CPU time does not know yet what the thread has used since its last call.
  Nanos expiry = earliest_expiry() - (now() - charged);
  Forecast forecast = {
      .chance = state_of_chance(FOR_SCHEDULE),
      .preemption_odds = preemption_odds,
      .call_nanos = call_nanos,
      .turn_end = is_turn_over() ? 0 : turn_end,
      .alone_until = has_unseen_signals() || has_input_to_pump() ? 0 : expiry,
      .hides_readings = hides_readings,
      .may_send = !has_mappings() && !has_segments(),
  };
  for (size_t at = 0; at < thread_count; at++) {
    const Thread *other = threads[at];
    if (other == running) continue;
    bool awaits_change = other->state == AWAITS_CHANGE;
    forecast.is_change_awaited |= awaits_change;
    if (can_run(other) || other->state == GONE || (awaits_change && has_changed)) forecast.alone_until = 0;
    else if (other->state != RUNNABLE) forecast.alone_until = least(forecast.alone_until, due(other->call.deadline));
  }
  return forecast;
}

static int next_stop(Thread *thread) {
  if (is_behind_journal()) return follow_journal(thread);
  prepare_jvm(thread);
  plant_new_image(thread);
  if (points_until_stall > 0 || !may_take_shortcuts(thread)) return resume(thread);
  return resume_with_shortcuts(thread, forecast_for(thread));
}

// A call that traps only to have its file reported must leave no trace, or packing would change the run.
static bool pass_untrapped_use(const Thread *thread) {
  Thread copy = *thread;
  get_registers(copy.id, &copy.registers);
  copy.call.number = call_number(&copy.registers);
  if (!is_left_to_kernel(copy.call.number)) return false;
  call_arguments(&copy.registers, copy.call.args);
  report_uses(&copy);
  return true;
}

// Lets the thread execute until it stops at its next call. False if it cannot get there now.
static bool run_to_call(Thread *thread) {
  allow_readings(clock_page, hides_readings);
  begin_slice(thread);
  while (thread->state == RUNNABLE) {
    int status = next_stop(thread);
    if (status == SHORTCUT_TAKEN) {
      note_progress();
      leave_spin(thread);
      shortcut_count++;
      count_call(thread);
      return true;
    }
    status = pass_site(thread, preempt_if_spinning(thread, status));
    if (thread->is_held) {
      // The simulator may want to strike at this very moment.
      turn_end = now();
      end_naps();
      return false;
    }
    if (status == NO_STOP) continue;
    note_progress();
    switch (event_of(status)) {
      case PTRACE_EVENT_SECCOMP:
        if (reports_uses && pass_untrapped_use(thread)) break;
        leave_spin(thread);
        begin_call(thread);
        if (has_shortcuts) consider_detour(thread);
        if (!is_free(thread)) {
          count_call(thread);
          return true;
        }
        handle_free_call(thread);
        allow_readings(clock_page, hides_readings);
        break;
      case PTRACE_EVENT_EXEC:
        adopt_image(thread);
        drop_timers(thread->process->id, false);
        forget_descriptors();
        has_closed = true;
        break;
      case PTRACE_EVENT_CLONE:
      case PTRACE_EVENT_FORK:
      case PTRACE_EVENT_VFORK:
        welcome(adopt_child(thread, event_of(status) == PTRACE_EVENT_VFORK));
        break;
      case PTRACE_EVENT_STOP:
        unsupported("Let the nemesis `pause` stop it.", "stopped one of its processes with a signal");
      default:
        take_signal(thread, WSTOPSIG(status));
    }
  }
  return false;
}

// Until the thread waits, ends or is preempted.
static void run(Thread *thread) {
  do {
    if (thread->call.stage != TRAPPED) continue;
    close_abandoned();
    handle_call(thread);
    if (thread->state != RUNNABLE) return;
    if (thread->call.stage == ANSWERED && !goes_on(thread)) return;
  } while (run_to_call(thread) && goes_on(thread));
}

static Thread *choose_thread(void) {
  size_t count = 0;
  for (size_t at = 0; at < thread_count; at++) {
    // An interrupted thread runs first, so that no other thread takes its signal.
    if (threads[at]->id != held && interrupt_if_signalled(threads[at])) return threads[at];
    count += can_run(threads[at]);
  }
  if (count == 0) return NULL;
  size_t chosen = draw(FOR_SCHEDULE) % count;
  for (size_t at = 0;; at++) {
    if (can_run(threads[at]) && chosen-- == 0) return threads[at];
  }
}

static void mourn(const Thread *thread) {
  const Process *process = thread->process;
  wake_bereaved();
  if (!thread->owns_process) return;
  int code = WIFEXITED(process->status) ? WEXITSTATUS(process->status) : 128 + WTERMSIG(process->status);
  // Another machine may go on with what a job has stored through a mapping.
  if (process->is_spawned && has_volumes()) report_all_stores(false);
  if (process->is_spawned) TELL(SpawnEnded, .program = process->origin, .code = code);
  if (process->origin && !has_survivors(process->origin)) close_standard_streams(process->origin);
  drop_timers(process->id, true);
  remember_usage(process);
  has_closed = true;
}

static void catch_up(void) {
  for (size_t at = 0; at < thread_count; at++) {
    if (threads[at]->state == GONE) mourn(threads[at]);
  }
  forget_gone_threads();
  close_abandoned();
  fire_timers();
  if (has_changed) pump_input();
  if (has_changed && has_signalling_channel) announce_signal(NULL);
  wake_due_threads();
}

static Nanos next_deadline(bool *any_on_wall) {
  Nanos next = next_timer(any_on_wall);
  for (size_t at = 0; at < thread_count; at++) {
    const Thread *thread = threads[at];
    if (can_run(thread)) next = now();
    if (thread->state == RUNNABLE) continue;
    next = least(next, due(thread->call.deadline));
    *any_on_wall |= thread->call.deadline.is_wall;
  }
  return next;
}

#define CALLS_SO_FAR                                                                                                   \
  .calls = (int64_t)call_count, .hash = (int64_t)(call_hash >> 16), .shortcuts = (int64_t)shortcut_count

void take_turn(void) {
  turn_end = now() + greatest(TURN_NANOS, CALLS_OF_TURN * call_nanos);
  effects_before_turn = effect_count;
  // A call more then changes the choices of its own turn only.
  if (free_logs) restart_chance(FOR_SCHEDULE, now() / MICROSECOND);
  settle_on_processor();
  Nanos next = NEVER;
  bool any_on_wall = false;
  while (!ending.has_come) {
    catch_up();
    Thread *thread = is_turn_over() ? NULL : choose_thread();
    if (thread) {
      charged = now();
      note_progress();
      shorten_nap(thread->process);
      run(thread);
      charge_until_now(thread);
      continue;
    }
    prolong_naps();
    next = is_turn_over() && has_unseen_signals() ? now() : next_deadline(&any_on_wall);
    if (is_turn_over() || next >= turn_end) break;
    advance_to(next);
  }
  if (is_behind_journal()) fail("a turn has ended before its shortcuts");
  if (!ending.has_come) {
    TELL(Waits, .until_us = next == NEVER ? -1 : (next - 1) / MICROSECOND + 1, .unread_input = (int64_t)unread_input(),
         .follows_wall = any_on_wall, .held_thread = held, CALLS_SO_FAR);
  } else if (WIFEXITED(ending.status)) {
    TELL(Exited, .code = WEXITSTATUS(ending.status), .stack = ending.stack, CALLS_SO_FAR);
  } else {
    TELL(Killed, .signal = WTERMSIG(ending.status), .stack = ending.stack, CALLS_SO_FAR);
  }
}
