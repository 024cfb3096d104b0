// Shared memory of System V. The kernel keeps it. It outlives a kill, so the simulator holds it until the next start.
#include "processes.h"

#include <sys/shm.h>

#define MOST_IDS 32768

static bool has_any;

bool has_segments(void) {
  return has_any;
}

// The kernel counts ids up, so segments that come in their order get their old ids.
void restore_segment(const PutSegmentOrder *segment) {
  has_any = true;
  int id = -1;
  for (int tries = 0; id != segment->id && tries < MOST_IDS; tries++) {
    if (id >= 0) shmctl(id, IPC_RMID, NULL);
    id = (int)MUST(shmget((key_t)segment->key, segment->content.length, IPC_CREAT | (int)segment->mode));
    if (id > segment->id) break;
  }
  void *memory = shmat(id, NULL, 0);
  if (memory == (void *)-1) fail("restoring shared memory");
  memcpy(memory, segment->content.at, segment->content.length);
  shmdt(memory);
}

void report_segments(void) {
  struct shmid_ds status;
  struct shm_info all;
  for (int at = 0, last = has_any ? shmctl(0, SHM_INFO, (void *)&all) : -1; at <= last; at++) {
    int id = shmctl(at, SHM_STAT, &status);
    const void *memory = id < 0 || status.shm_perm.mode & SHM_DEST ? (void *)-1 : shmat(id, NULL, SHM_RDONLY);
    if (memory == (void *)-1) continue;
    TELL(Segment, .id = id, .key = status.shm_perm.__key, .mode = status.shm_perm.mode & ACCESSPERMS,
         .content = {memory, status.shm_segsz});
    shmdt(memory);
  }
}

// Returning a result instead of PASS lets the scheduler end the turn before the first store.
HANDLER(shmget) {
  has_any = true;
  return make_call(thread);
}

// Removes the real times.
HANDLER(shmctl, int id, int command, Address status_at) {
  struct shmid_ds status;
  if (command != IPC_STAT && command != SHM_STAT && command != SHM_STAT_ANY) return PASS;
  long result = make_call(thread);
  if (result < 0 || !peek(thread, status_at, &status, sizeof status)) return result;
  status.shm_atime = status.shm_dtime = status.shm_ctime = (wall_now() - now()) / SECOND;
  return give(thread, status_at, &status, sizeof status) ?: result;
}
