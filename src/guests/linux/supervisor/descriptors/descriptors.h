// The program's descriptors, and waiting for them. The kernel keeps them all, so it still does dup, fork and close.
#pragma once
#include "../tracing/tracing.h"

#include <poll.h>
#include <sys/uio.h>

// The program's limit of open files.
#define MOST_DESCRIPTORS 4096

typedef struct Emulated Emulated;
typedef struct Interest Interest;
typedef struct Transfer Transfer;

// emulated.c

// What one kind of emulated descriptor does.
typedef struct {
  // As /proc shows it. NULL for a socket.
  const char *name;
  // The bits of poll.
  unsigned (*events)(Thread *thread, Emulated *emulated);
  // Without them, the call fails with EINVAL.
  long (*read)(Thread *thread, const Transfer *transfer);
  long (*write)(Thread *thread, const Transfer *transfer);
  // The program has closed its last descriptor.
  void (*close)(Emulated *emulated);
  // Says what the vDSO may answer. Without it, all calls trap.
  void (*offer)(Emulated *emulated, Offer *offer);
  // Whether its events can change without `announce`.
  bool changes_silently;
  // NULL for never. Whether its end changes no other descriptor.
  bool (*is_remote)(const Emulated *emulated);
} Behaviour;

// The first member of a socket, a timerfd, a signalfd or an epoll instance.
struct Emulated {
  const Behaviour *behaviour;
  int64_t number;
  ino_t inode;
  // The supervisor's end of the connection that stands in for it.
  int end;
  // The epoll instances that watch it.
  Interest *interests;
  Emulated *next_with_hash;
  struct {
    // The descriptor through which it was last used.
    int as;
    // The number of another one, whose offer depends on this one's state.
    int64_t dependant;
    // Its place in the list of those whose offers are outdated.
    Emulated *next, **link;
  } offered;
};

void open_hub(void);
// Turns the thread's call into the creation of a descriptor, which it returns. `flags` are O_NONBLOCK and O_CLOEXEC.
// Unless that fails, `created` is a zeroed structure of this size.
long create_emulated(Thread *thread, int flags, const Behaviour *behaviour, size_t size, void **created);
Emulated *emulated_numbered(int64_t number);
// NULL unless the socket with this inode is a stand-in.
Emulated *emulated_of_socket(ino_t inode);
// NULL unless this is the status of a stand-in.
Emulated *emulated_with(const struct stat *status);
// Frees those whose last descriptor is gone, after calling `end` for each.
void drop_abandoned(void (*end)(Emulated *));

// descriptors.c

typedef enum {
  INVALID,
  // Never blocks, and does not concern the simulator.
  PLAIN,
  // A regular file or a folder.
  STORED,
  RANDOM,
  LOG,
  EMULATED,
  // A pipe, a socket of AF_UNIX, an eventfd: implemented by the kernel, and may block.
  CHANNEL,
} DescriptorKind;

// One of the program's descriptors. It is valid until the handler returns.
struct Descriptor {
  DescriptorKind kind;
  // The supervisor's copy. -1 for the kinds INVALID, LOG and EMULATED.
  int copy;
  int flags;
  struct stat status;
  Emulated *emulated;
  // The number of the output, for LOG.
  int stream;
  uint64_t generation;
  // Whether no call has used it since its creation.
  bool is_new;
};

Descriptor borrow(const Thread *thread, int number);
// For the descriptor on which a call may wait. The call keeps an emulated one, although another thread closes it.
Descriptor borrow_subject(Thread *thread, int number);
// Closes one of the supervisor's descriptors when the handler returns. Returns that descriptor.
int close_later(int descriptor);
void return_borrowed(void);
// NULL if only the kernel knows it.
const Descriptor *known_descriptor(const Thread *thread, int number);
// Keeps what is known of an emulated descriptor or a log.
Descriptor keep_descriptor(const Thread *thread, int number, Descriptor descriptor);
// Without a look at the kernel, so it may be false for an emulated descriptor too.
bool is_known_as_emulated(const Thread *thread, int number);
// The output stream, or 0. Of other descriptors than 1 and 2, it knows only those that were used before.
int stream_behind(const Thread *thread, int number);
// Call it when this descriptor is closed.
void forget_descriptor(const Thread *thread, int number);
// Call it when the flags of any descriptor change, or many are closed.
void forget_descriptors(void);
// Call it when processes share their descriptors.
void distrust_descriptors(void);
// NULL unless the descriptor has this behaviour.
void *emulated_as(const Descriptor *descriptor, const Behaviour *behaviour);
// For a call on a descriptor of the wrong kind.
long wrong_kind(const Descriptor *descriptor);
// Those of these bits of poll that a real descriptor has.
unsigned real_events(int descriptor, unsigned wanted);

// offers.c

// Call it when anything about it may change. NULL is ignored.
void outdate_offer(Emulated *emulated);
// Call it before it is freed.
void drop_offer(Emulated *emulated);
// Each comes back after its next use or change.
void withdraw_offers(void);
// Call it before the thread may take shortcuts.
void renew_offers(const Thread *thread);
// False if there is no room for them.
bool offer_bytes(Offer *offer, Bytes unread);

// transfer.c

#define MOST_PIECES 1024
#define KNOWN_FILE_FLAGS (RWF_SYNC | RWF_DSYNC | RWF_HIPRI | RWF_APPEND)

// Any of the calls that read or write.
struct Transfer {
  Descriptor descriptor;
  struct iovec pieces[MOST_PIECES];
  size_t piece_count, length;
  // For sendfile: the bytes to write, in the supervisor's memory.
  const char *own_bytes;
  // -1: the descriptor's position.
  off_t offset;
  // MSG_… and RWF_…
  int socket_flags, file_flags;
  bool needs_socket;
  // The other side's address. When receiving, its length lies at `name_length_at`.
  Address name, name_length_at;
  size_t name_length;
  // The msghdr, if the call has one, and its control messages.
  Address header, control;
  size_t control_length;
};

// Resets and returns the single shared Transfer, which is shared because it is large.
Transfer *blank_transfer(Descriptor descriptor);
// These attach the program's buffers to a transfer, and return 0 or an error.
long take_buffer(Transfer *transfer, Address at, size_t length);
long take_pieces(const Thread *thread, Transfer *transfer, Address at, size_t count);
long take_header(const Thread *thread, Transfer *transfer, Address at);
// Memory that is valid until this or `gather` is called again.
char *buffer_for(size_t length);
// Copies `length` bytes from the program's buffers, starting at the call's progress. NULL if they are not readable.
const char *gather(const Thread *thread, const Transfer *transfer, size_t length);
// Copies bytes into the program's buffers, starting at the call's progress.
bool scatter(const Thread *thread, const Transfer *transfer, const void *bytes, size_t length);
bool may_wait(const Transfer *transfer);
// Waits as a socket with this timeout does, or for ever with 0. At its end, the call returns its progress or EAGAIN.
long await_transfer(Thread *thread, int64_t timeout_us);

// channels.c

// Whether a channel sends a signal when it is ready.
extern bool has_signalling_channel;

// Lets the kernel make the call as if the descriptor did not block, and waits if it would have. `timeout_option` is
// SO_RCVTIMEO or SO_SNDTIMEO.
long try_channel(Thread *thread, const Descriptor *channel, int timeout_option);
long accept_on_channel(Thread *thread, const Descriptor *channel);
long read_channel(Thread *thread, const Transfer *transfer);
long write_channel(Thread *thread, const Transfer *transfer);

// standard-streams.c

// These two give the program's ends.
void open_standard_streams(int ends[3], int program);
// No input, and stderr goes to stdout.
void open_only_output(int ends[3], int program);
void close_standard_streams(int program);
// The number of the output that this pipe is, or 0.
int stream_of(const struct stat *status);
long write_log(Thread *thread, const Transfer *transfer);
void add_input(int program, Bytes bytes);
void pump_input(void);
bool has_input_to_pump(void);
// That of the first program.
size_t unread_input(void);

// epoll.c

// Says that these bits of poll have news, or that some bits have changed.
void announce(Emulated *emulated, unsigned edges);
void drop_interests_in(Emulated *emulated);
// The `watcher` of its Offer under this descriptor.
int64_t only_watcher_of(const Emulated *emulated, int number);
// Whether the instance with this number surely has no events.
bool is_quiet_epoll(Thread *thread, int64_t number);

// closing.c

// Closes the emulated descriptors that no process has any more. Call it before a handler, and before the turn ends.
void close_abandoned(void);

// poll.c

// Up to this many empty non-blocking polls between two waits are normal.
#define FREE_LOOKS 1000

Nanos from_milliseconds(int timeout);
// For a call that has found no descriptor ready.
long await_events(Thread *thread, Nanos timeout, Address mask);
long poll_descriptors(Thread *thread, Address wanted, unsigned count, Nanos timeout, Address mask);
// `unit` is that of the timeout, as for peek_duration.
long select_descriptors(Thread *thread, int count, const Address sets[3], Address timeout, Nanos unit, Address mask);
