// The supervisor of one node's process. Usage: supervisor VDSO. See ../README.md.
#include "box/box.h"
#include "disk/disk.h"
#include "scheduler.h"
#include "wire.h"

static void add_text(Texts *texts, const char *text) {
  texts->items = grow(texts->items, &texts->capacity, texts->count + 2, sizeof *texts->items);
  texts->items[texts->count++] = strdup(text);
}

static void clear_texts(Texts *texts) {
  while (texts->count > 0) {
    free(texts->items[--texts->count]);
    texts->items[texts->count] = NULL;
  }
}

static const char *second_text(void) {
  return received + strlen(received) + 1;
}

static void choose_root(Launch *launch) {
  if (received[0]) use_image(received);
  launch->folder = strdup(second_text());
}

// Builds the node's files as the simulator says, until its message START.
static Message prepare(Launch *launch) {
  for (;;) {
    Message message = receive();
    if (message.kind == START) return message;
    if (message.kind == ARGUMENT) add_text(&launch->arguments, received);
    else if (message.kind == VARIABLE) add_text(&launch->variables, received);
    else if (message.kind == SHARE) share_path(received, second_text());
    else if (message.kind == ROOT) choose_root(launch);
    else if (message.kind == PUT_TEXT) put_text(received, second_text());
    else restore(message, received, second_text());
  }
}

static _Noreturn void serve(Launch *launch) {
  for (;;) {
    Message message = receive();
    switch (message.kind) {
      case INPUT:
        add_input(received, message.length);
        break;
      case ARGUMENT:
        add_text(&launch->arguments, received);
        break;
      case SPAWN:
        spawn_program(launch, (int)message.a);
        clear_texts(&launch->arguments);
        break;
      case SOCKET_STATE:
        set_readiness(doorbell_numbered(message.a), (unsigned)message.b);
        break;
      case SYNCED:
        end_sync((pid_t)message.a);
        break;
      case STALL:
        stall(message.a);
        break;
      case TURN:
        advance_to(message.time * MICROSECOND);
        clock_page->wall_offset = message.a * MICROSECOND;
        disk.is_full = message.b;
        disk.is_unreadable = message.c;
        report_restored();
        take_turn();
        break;
      case LAST_LOOK:
        report_all_stores();
        tell((Message){.kind = WAITS}, NULL);
        break;
      default:
        fail("a message of the kind %d", message.kind);
    }
  }
}

int main(int count, char **arguments) {
  static Launch launch = {.folder = "/assay/data"};
  if (count != 2) return 2;
  signal(SIGPIPE, SIG_IGN);
  int vdso = MUST(open(arguments[1], O_RDONLY | O_CLOEXEC));
  enter_namespaces();
  begin_root();
  open_disk();
  Message start = prepare(&launch);
  create_clock(vdso);
  finish_root();
  name_machine(received, (uint32_t)start.b);
  seed_chance(start.a);
  open_doorbells();
  start_scheduler(start.c);
  launch.program = strdup(second_text());
  launch_program(&launch);
  clear_texts(&launch.arguments);
  start_watchdog();
  serve(&launch);
}
