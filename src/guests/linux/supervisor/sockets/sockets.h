// Sockets. The simulator has those of IP and of netlink (../../sockets/), and the kernel those of AF_UNIX.
#pragma once
#include "../files/files.h"

#include <sys/socket.h>

typedef struct {
  Emulated emulated;
  int family, type;
  // As the simulator last told it, without the bytes that arrived.
  SocketStateOrder state;
  Queue unread;
  // Those of a stream, from its connect or accept.
  KnownName own_name, peer_name;
} Socket;

// sockets.c

extern const Behaviour SOCKET;
void update_socket(const SocketStateOrder *state);

// addresses.c

typedef struct sockaddr_storage Name;
// Returns the name's length, or an error.
long take_name(const Thread *thread, Address at, int length, Name *name);
// Fills a buffer whose length the program passes by reference, and reports the name's whole length.
long give_name(const Thread *thread, Address to, Address length_at, Bytes name);

// traffic.c

// Computing takes no time, so a loop that sends until the clock says stop would send far more than on a real machine.
// After this many sends without a wait or a read, each takes longer.
#define QUICK_SENDS 256

// Offers the reads and writes of a stream that ask the simulator nothing.
void offer_traffic(Socket *socket, Offer *offer);
long receive_from_socket(Thread *thread, const Transfer *transfer);
long send_to_socket(Thread *thread, const Transfer *transfer);

// options.c

// The ioctls of sockets. PASS for any other.
long control_socket(Thread *thread, const Descriptor *descriptor, unsigned request, Address at);

// local.c

// Whether this name of AF_UNIX is that of a socket of the real machine.
bool is_foreign_socket(const Thread *thread, Address name, int length);
long bind_locally(Thread *thread, Address name, int length);
