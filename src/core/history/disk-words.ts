// What the last words of a program say about its disk.

/** Java speaks of an unsafe memory access when it cannot write a mapped file. */
const FAILED_CALL =
  /input\/output error|no space left|disk (is )?full|quota exceeded|short write|iostream error|SyncFailed|unsafe memory access operation|\b(EIO|ENOSPC|EDQUOT)\b|\berrno[ :=]*(5|28)\b/i;

/** Many libraries call any trouble with a file so, also a wrong checksum. */
const ANY_IO_ERROR = /\b(i\/o|io) ?error/i;

export function namesDiskError(words: string): boolean {
  return namesFailedCall(words) || ANY_IO_ERROR.test(words);
}

/** Whether the words name the very error with which a call of the disk has failed. */
export function namesFailedCall(words: string): boolean {
  return FAILED_CALL.test(words);
}

/** Whether a checksum has failed. A bare "corrupt" or "mismatch" may also tell of a state that the program has spoilt. */
export function namesFailedChecksum(words: string): boolean {
  return /checksum|\bcrc/i.test(words);
}
