import { statSync } from 'node:fs';
import { join } from 'node:path';
import { RAFT_MESSAGES } from '../../../core/contracts/program.js';
import { QUORUM_MESSAGES } from '../../../core/contracts/quorum-properties.js';
import type { RunRecord } from '../../store/run-record.js';

const FILE_NAMES = /(raft|quorum)-messages[\w.-]*\.ndjson/g;

/** A file of the run's folder with the messages that Assay has read from the network. */
export interface MessageFile {
  readonly name: string;
  readonly isRaft: boolean;
  /** How many other Raft groups have a file of their own. */
  readonly otherGroups: number;
}

/** The file whose messages a report draws: that of the group with the first violation, or else of the busiest group. */
export function messageFileOf(folder: string, { checks }: RunRecord): MessageFile | undefined {
  const check = checks.find(({ checker }) => checker === RAFT_MESSAGES || checker === QUORUM_MESSAGES);
  const sizeOf = (name: string): number => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0;
  const names = (String(check?.facts.trace).match(FILE_NAMES) ?? []).filter((name) => sizeOf(name) > 0);
  const [cited] = check?.anomalies[0]?.title.match(FILE_NAMES) ?? [];
  const name = names.find((each) => each === cited) ?? names.sort((left, right) => sizeOf(right) - sizeOf(left))[0];
  return name === undefined
    ? undefined
    : { name, isRaft: check?.checker === RAFT_MESSAGES, otherGroups: names.length - 1 };
}
