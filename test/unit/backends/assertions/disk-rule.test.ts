import { describe, expect, it } from 'vitest';
import { onlyReportsDiskError } from '../../../../src/backends/assertions/disk-rule.js';

const FULL = 'write /data/1.blk: no space left on device';

const TROUBLES = {
  none: {},
  full: { disk: 'full' },
  damaged: { disk: 'damaged' },
  'failed 1 s ago': { sinceFailedCallUs: 1e6 },
  'failed 3 s ago': { sinceFailedCallUs: 3e6 },
} as const;

function isExcused(message: string, details: object, trouble: keyof typeof TROUBLES): boolean {
  const evaluation = { type: 'Unreachable', outcome: 'false', message, details: JSON.stringify(details) } as const;
  return onlyReportsDiskError(evaluation, TROUBLES[trouble]);
}

describe('a broken assertion', () => {
  it.each([
    ['Raft encountered write error', { err: FULL }, 'full'],
    ['Reset clustered state', { err: FULL }, 'failed 3 s ago'],
    ['The client can put', { response: { error: { text: FULL } } }, 'full'],
    ['Reset clustered state', { err: { Op: 'write', Err: 28 } }, 'full'],
    ['Stream snapshot flush failed', {}, 'failed 1 s ago'],
    ['Filestore encountered read error', { err: 'checksum mismatch' }, 'damaged'],
  ] as const)('is excused: %s, %j, %s', (message, details, trouble) => {
    expect(isExcused(message, details, trouble)).toBe(true);
  });

  it.each([
    ['Two leaders using the same term', { term: 5 }, 'full'],
    ['WAL truncate lost commits', { err: FULL }, 'full'],
    ['Terms only rise', { lastError: FULL, log: FULL }, 'full'],
    ['Reset clustered state', { err: 'last sequence is wrong' }, 'full'],
    ['A read returns the last write', {}, 'full'],
    ['Raft encountered write error', { err: FULL }, 'none'],
    ['Raft encountered write error', { err: "TypeError: Cannot read properties of null (reading 'write')" }, 'full'],
    ['Stream snapshot flush failed', {}, 'failed 3 s ago'],
    ['Stream snapshot flush failed', {}, 'none'],
    ['Truncate to earlier entry would lose commits', {}, 'damaged'],
  ] as const)('stands: %s, %j, %s', (message, details, trouble) => {
    expect(isExcused(message, details, trouble)).toBe(false);
  });

  it.each([
    ['A failed write is never visible', false],
    ['A successful write can be read', false],
    ['The commit index does not advance when fsync fails', false],
    ['A write that failed changes nothing', false],
    ['After ENOSPC the node sends no vote', false],
    ['Writes succeed only on the leader', false],
    ['The snapshot write succeeds after a compaction', true],
    ['No failed writes to the WAL', true],
    ['Check that the write succeeds', true],
  ])('that states a rule about failed calls stands. Whether "%s" is excused: %s', (message, expected) => {
    const evaluation = { type: 'Always', outcome: 'false', message, details: JSON.stringify({ err: FULL }) } as const;
    expect(onlyReportsDiskError(evaluation, TROUBLES.full)).toBe(expected);
  });
});
