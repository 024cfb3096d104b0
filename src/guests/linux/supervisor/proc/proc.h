// The program's /proc. The kernel's would reveal real time and real memory, so the simulator writes most of its texts.
#pragma once
#include "../descriptors/descriptors.h"

// links.c

// Makes /proc/PID lead to the process in the real /proc.
void link_process(pid_t id);
// Removes the links of processes that are gone.
void drop_stale_links(void);

// texts.c

// The simulator writes this empty file's content whenever it is read.
void add_live_text(const char *path);
bool is_in_real_proc(const struct stat *status);
// Whether the simulator writes this file's content. `copy` is a descriptor of it.
bool is_described(int copy, const struct stat *status);
// The content of such a file. Its `at` is NULL if the simulator lacks it. It is valid until the next call.
Bytes description_of(int copy);
long read_description(Thread *thread, const Transfer *transfer);

// leak-check.c

// Whether the path is /proc/PID/environ of a program that was built with ASan.
bool is_environment_of_asan(const char *path);
// The text of that file. It lasts until the next call.
Bytes environment_without_leak_check(const char *path);
