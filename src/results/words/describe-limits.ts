import { type FileOperation, parseFileOperation } from '../../core/ports/file-operations.js';
import { withoutParameters, wordsOf } from '../../core/ports/function-names.js';
import type { CampaignRecord } from '../store/campaign-record.js';
import { hasRun } from '../store/function-coverage.js';

const OF_LOG = /\b(\w*logs?|wal|journal|seg(ments?)?|aof|blk)\b/;
const OF_SNAPSHOT = /\b(snap\w*|checkpoints?|rdb)\b/;
const OF_VOTES = /\b(terms?|vot(es?|ed)|ballots?|epochs?|meta\w*|hard ?state|lock|pid)\b/;
/** Tested on a file's own name, because a folder with such a name may hold anything. */
const OF_OTHER_STATE = /\b((raft|node)?state(?! machine)|stable|persistent|conf(ig\w*)?|te?mp)\b/;
const TEMPORARY = /\.te?mp(\/|$)/;
const INSTALLS = /\b(install|handle) (full )?snapshot$/;
const MAKES_OR_SENDS = /\b(take|create|make|build|save|write|persist|send)( \w+)? snapshot\b/;
const SNAPSHOT_SENT = /^snapshot installed|behind the leader's snapshot/;

/**
 * Says that the runs were too short for the nodes' limits on logs and snapshots. Only the names of files and functions tell
 * that, so each sentence gives its evidence. Undefined if nothing suggests it.
 */
export function describeLimits({
  fileOperations = {},
  functions,
  proof,
  reach,
}: Pick<CampaignRecord, 'fileOperations' | 'functions' | 'proof' | 'reach'>): string | undefined {
  const all = Object.keys(fileOperations).flatMap((name) => parseFileOperation(name) ?? []);
  if (proof || all.length === 0) return undefined;
  const changes = all.filter(({ step, isAtStart }) => step !== 'sync' && !isAtStart);
  // A node may prepare a log file that it never needs, or move a whole folder into place when it joins.
  const ofLastingFiles = changes.filter(
    ({ file }) => !TEMPORARY.test(file) && !all.some((other) => other.file.startsWith(`${file}/`)),
  );
  const hasLog = changes.length === 0 || namesAny(all, OF_LOG);
  const installers =
    functions?.functions.filter(
      ({ name, reach }) => reach !== 'unsure' && INSTALLS.test(wordsOf(withoutParameters(name))),
    ) ?? [];
  // The nodes' messages and traces are better evidence than names.
  const reached = (point: RegExp) => reach?.classes.some(({ name, times }) => times > 0 && point.test(name));
  const hasSnapshotCodeRun = functions?.functions.some(
    (each) => hasRun(each) && MAKES_OR_SENDS.test(wordsOf(withoutParameters(each.name))),
  );
  const gaps = [
    hasLog &&
      !namesAny(ofLastingFiles, OF_LOG) &&
      'no log rotation (no running node created, replaced or shortened a file that is named like a log)',
    installers.length > 0
      ? !reached(SNAPSHOT_SENT) &&
        installers.every(({ reach }) => reach === 'never') &&
        'no snapshot installation (no function with such a name was seen to run)'
      : !reached(/snapshot/i) &&
        !hasSnapshotCodeRun &&
        hasLog &&
        !namesAny(changes, OF_SNAPSHOT) &&
        !ofLastingFiles.some(mayBeOfSnapshot) &&
        'no snapshot being taken (no running node dropped a part of its log, or created a file that could be one)',
  ].filter(Boolean);
  if (gaps.length === 0) return undefined;
  return `The simulator saw ${gaps.join(', and ')}. To test that code, give the nodes smaller limits, such as the size of a log file or the entries kept after a snapshot.`;
}

/** A snapshot may have any name, and a node that removes a log file, or replaces its only one, has most likely taken one. */
function mayBeOfSnapshot(operation: FileOperation): boolean {
  const { step, file } = operation;
  if (!namesAny([operation], OF_LOG))
    return !namesAny([operation], OF_VOTES) && !OF_OTHER_STATE.test(wordsOf(file.slice(file.lastIndexOf('/') + 1)));
  // The names of segments have numbers, and a new one may get its name by a rename.
  return step === 'remove' || (step === 'rename' && !file.includes('#'));
}

/** Looks at each file and its own folder. */
function namesAny(operations: readonly FileOperation[], pattern: RegExp): boolean {
  return operations.some(({ file }) => pattern.test(wordsOf(file.split('/').slice(-2).join(' '))));
}
