// What surrounds the program: its namespaces, its files and its first process.
#pragma once
#include "../calls/calls.h"

// A list that ends in NULL.
typedef struct {
  char **items;
  size_t count, capacity;
} Texts;

typedef struct {
  const char *program, *folder;
  Texts arguments, variables;
} Launch;

// namespaces.c

// Creates new namespaces and returns as their first process. When that process exits, the kernel removes everything in
// them.
void enter_namespaces(void);
// Lets the next process have this id.
void skip_to_pid(pid_t id);

// root.c

// The root is a tmpfs, which is the node's disk. The folders of the machine or an image are mounted into it, read-only.
void begin_root(void);
// Writes a file that is not part of the simulated disk, unless that disk has one with this path.
// False if it has.
bool put_text(const char *path, const char *text);
// The same for a symbolic link.
void put_link(const char *path, const char *target);
void share_path(const char *path, const char *path_on_machine);
// The same for one folder, which appears only at reveal_hidden.
void share_hidden(const char *path, const char *path_on_machine);
void reveal_hidden(void);
// See `cover` in ../../wire/messages.ts.
void cover(const char *path, const char *source);
// Uses the image in this host folder instead of the host's own files.
void use_image(const char *folder);
void finish_root(void);

// launch.c

// Leaves the program stopped before its first instruction.
void launch_program(const Launch *launch);
// Call it in place of launch_program if the machine has no first program.
void prepare_to_spawn(void);
// Launches an additional program. Its output and exit are reported under `number`.
void spawn_program(const Launch *launch, int number, bool is_interactive);

// jvms.c

extern bool prepares_jvms;
// Call it before a thread runs. It acts only if the thread has just executed a program: see `jvm` in
// ../../wire/messages.ts.
void prepare_jvm(Thread *thread);
