// What surrounds the program: its namespaces, its files and its first process.
#pragma once
#include "../base.h"

// Who the program is, whoever runs Assay.
#define GUEST_ID 1000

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

// Returns in the first process of new namespaces. When that ends, the kernel removes all that is in them.
void enter_namespaces(void);
void name_machine(const char *name, uint32_t address);

// root.c

// The root is a tmpfs, which is the node's disk. The folders of the machine or an image are mounted into it, read-only.
void begin_root(void);
// Writes a file that is no part of the disk, unless the disk has one with this path.
void put_text(const char *path, const char *text);
void share_path(const char *path, const char *path_on_machine);
// The image in this folder of the machine takes the place of the machine's own files.
void use_image(const char *folder);
void finish_root(void);

// launch.c

// Leaves the program stopped before its first instruction.
void launch_program(const Launch *launch);
// The same for a further program, whose first argument names it. Its output and its end are told with this number.
void spawn_program(const Launch *launch, int number);
