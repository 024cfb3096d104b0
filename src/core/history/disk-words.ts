// What the last words of a program say about its disk.

/** Java speaks of an unsafe memory access when it cannot write a mapped file. */
const DISK_ERROR =
  /input\/output error|\b(i\/o|io) ?error|no space left|disk (is )?full|quota exceeded|short write|iostream error|SyncFailed|unsafe memory access operation|\b(EIO|ENOSPC|EDQUOT)\b|\berrno[ :=]*(5|28)\b/i;

export function namesDiskError(words: string): boolean {
  return DISK_ERROR.test(words);
}

/** Whether a checksum has failed. A bare "corrupt" or "mismatch" may also tell of a state that the program has spoilt. */
export function namesFailedChecksum(words: string): boolean {
  return /checksum|\bcrc(32c?|64)?\b/i.test(words);
}
