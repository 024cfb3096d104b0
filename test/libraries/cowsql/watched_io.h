#pragma once

#include <raft.h>

// Replaces the functions of `io` with ones that also record the server's steps.
void watch_io(struct raft_io *io, struct raft *server);
