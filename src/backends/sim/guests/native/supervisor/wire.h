// The messages between the supervisor and the simulator, over stdin and stdout. Only one side works at a time.
// ../wire.ts has the same kinds in the same order.
#pragma once
#include "base.h"

// Each comment lists the fields a, b, c and d and, after a semicolon, the bytes. Strings in the bytes are separated by
// NUL.
typedef enum {
  // From the simulator, before the start.
  PUT_FOLDER, // mode, modified; path
  PUT_FILE, // mode, modified, size; path, content. A symbolic link's content is its target.
  PUT_LINK, // ; path, an earlier path of the file
  PUT_TEXT, // ; path, content. It is no part of the disk.
  SHARE, // ; a path that the program may read, its path on the machine
  ROOT, // ; the machine's folder with an image, or nothing for the machine's own root; the working folder
  ARGUMENT, // ; text
  VARIABLE, // ; NAME=value
  START, // seed, IPv4 address, whether to report each call; host name, program

  // From the simulator, between turns.
  INPUT, // ; bytes for stdin
  SPAWN, // a number from 3 for its output. Starts a further program, with the ARGUMENTs since the last start.
  SOCKET_STATE, // socket, Readiness. Also before an answer.
  SYNCED, // thread
  STALL, // hold the thread that passes the a-th point of preemption from now; 0: any, at once; -1: let it go on
  TURN, // the wall clock's offset, whether the disk is full, whether it is unreadable
  LAST_LOOK, // the process is dead: report what it has stored in its mappings, then WAITS
  ANSWER, // a result or -errno, address, port; bytes

  // From the supervisor. These end a turn.
  WAITS, // until or -1, unread bytes of stdin, whether a deadline is on the wall clock, the thread that is held
  EXITED, // code
  KILLED, // signal; place
  SPUN, // ; place
  UNSUPPORTED, // ; what, way out
  FAILED, // ; why

  // From the supervisor. Those marked with ? get an answer.
  CALLS, // their number, their hash
  CALL, // thread; name
  RESTORED, // inode; path
  SOCKET_OPEN, // socket, whether it is for datagrams
  SOCKET_BIND, // ? socket, address, port
  SOCKET_LISTEN, // ? socket
  SOCKET_ACCEPT, // ? socket, new socket
  SOCKET_NAME, // ? socket, whether its peer's
  SOCKET_SET, // socket, level, option, value
  SOCKET_GET, // ? socket, level, option
  SOCKET_UNREAD, // ? socket
  SOCKET_RECEIVE, // ? socket, most bytes, whether they stay unread

  // Also from the supervisor, but with effects that the rest of the world can see.
  FIRST_EFFECT,
  OUTPUT = FIRST_EFFECT, // descriptor; bytes
  SOCKET_CONNECT, // ? socket, address, port, whether the call waits
  SOCKET_SEND, // ? socket, address, port; bytes
  SOCKET_SHUTDOWN, // ? socket, how
  SOCKET_CLOSE, // socket
  SPAWN_ENDED, // its number, its exit code as a shell gives it
  FILE_CREATE, // inode, mode; path, the target of a symbolic link
  FILE_LINK, // inode; path
  FILE_REMOVE, // ; path
  FILE_RENAME, // ; from, to
  FILE_MODE, // inode, mode
  FILE_WRITE, // ? inode, offset; bytes
  FILE_RESIZE, // ? inode, size
  FILE_STORED, // inode, offset; bytes that were stored through a mapping
  FILE_SYNC, // inode or 0 for all, thread
} Kind;

// Times are microseconds. `time` is that of the node's monotonic clock.
typedef struct {
  int32_t kind;
  int32_t length;
  int64_t time, a, b, c, d;
} Message;

// The bytes of the message that came last, with a zero after them.
extern char *received;
// The number of messages with an effect so far.
extern uint64_t effect_count;

// Buffers a message. It is sent with the next question, or at the end of the turn.
void tell(Message message, const void *bytes);
void tell_texts(Message message, const char *first, const char *second);
void flush_wire(void);
// Ends the supervisor if the simulator has gone.
Message receive(void);
Message ask(Message question, const void *bytes);
void leave_if_abandoned(void);
