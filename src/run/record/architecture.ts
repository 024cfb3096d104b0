import type { RunRecord } from '../../results/store/run-record.js';

/**
 * Says that a stored run ran on another architecture than this machine's. Undefined if it did not, or if the run does
 * not tell. The architecture is part of the fact `platform`, also in old runs.
 */
export function changeOfArchitecture({ platform = '' }: RunRecord['facts']): string | undefined {
  const before = /(\w+), \d+ cores$/.exec(platform)?.[1];
  return before === undefined || before === process.arch
    ? undefined
    : `the run was recorded on ${before}, and this machine is ${process.arch}`;
}
