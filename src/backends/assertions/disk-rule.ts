// The rule for assertions that only report an injected error of the disk. README.md gives its reasons.
import type { AssertionReport } from '../../core/history/assertions.js';
import { namesDiskError } from '../../core/history/disk-words.js';
import { isRuntimeError } from '../../core/history/runtime-errors.js';
import type { DiskTrouble } from '../../core/ports/programs.js';
import { SHUTDOWN_GRACE_US } from '../crashes/rule.js';

/** A message that says that the state is wrong. No error of the disk excuses that. */
const OF_STATE =
  /\b(los[et]s?|loss|mismatch\w*|match\w*|diverg\w*|(in)?consisten\w*|durab\w*|surviv\w*|acknowledged|acked|invariants?|twice|duplicat\w*|monotonic\w*|lineariz\w*)\b/i;

const OF_CALL =
  /\b(p?writ(e|es|ev|ing)|f?(data)?sync(s|ing)?|flush(es|ing)?|persist(s|ing)?|sav(e|es|ing)|read(s|ing)?|i\/?o|disk)\b/i;
const OF_OUTCOME = /\b(fail\w*|errors?|cannot|can't|could ?n[o']t|unable|succe(ed|ss)\w*)\b/i;

/** In an `Always`, these make the outcome of a call the premise of a rule: "a failed write is never visible". */
const PREMISES: readonly RegExp[] = [
  /\b(failed|failing|successful) \w+ (?!(in|to|of|on|from|during|occur\w*|happen\w*)\b)\w/i,
  /\b(if|when|whenever|after|unless|until|despite|whose)\b[^,:;]*\b(fail\w*|errors?|full|EIO|ENOSPC)\b/i,
  /\b(that|which) (has |have )?(fail|succeed)|\b(succeeds?|fails?) only\b/i,
];

const OF_DAMAGE = /\b(corrupt\w*|checksums?|crc\w*|malformed|damaged|bad magic|decod\w+|read error)\b/i;

/** Names of details that hold the error at hand, and of those that tell of an earlier one. */
const ERROR_FIELD = /(err(or|no|msg)?s?|exception|cause|reason|status|result|message|msg)$|^(e|ex|exc)$/i;
const EARLIER_FIELD = /^(last|prev|earlier|old|first)/i;

/** The numbers of EIO and ENOSPC. */
const ERRNOS: readonly unknown[] = [5, 28];

/** Whether a broken assertion says no more than that a fault has made a call of its machine fail, or has damaged a file. */
export function onlyReportsDiskError(
  { type, message, details }: AssertionReport,
  { disk, sinceFailedCallUs }: DiskTrouble,
): boolean {
  if (disk === undefined && sinceFailedCallUs === undefined) return false;
  const words = [message, ...errorsIn(JSON.parse(details ?? '{}'))];
  if (words.some(isRuntimeError)) return false;
  // A checksum that does not match is what damage looks like.
  if (disk === 'damaged' && words.some((each) => OF_DAMAGE.test(each))) return true;
  if (OF_STATE.test(message)) return false;
  if (type !== 'Unreachable' && PREMISES.some((premise) => premise.test(message))) return false;
  if (words.some(namesDiskError)) return true;
  return (sinceFailedCallUs ?? 0) <= SHUTDOWN_GRACE_US && OF_CALL.test(message) && OF_OUTCOME.test(message);
}

/** The texts of the errors among the details, at any depth. */
function errorsIn(value: unknown, isError = typeof value === 'string'): string[] {
  if (typeof value === 'string') return isError ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => {
    if (/^err(no)?$/i.test(name) && ERRNOS.includes(inner)) return [`errno ${inner}`];
    return EARLIER_FIELD.test(name) ? [] : errorsIn(inner, isError || ERROR_FIELD.test(name));
  });
}
