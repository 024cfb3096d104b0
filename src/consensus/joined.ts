import { AssayError } from '../core/kernel/errors.js';
import { hash53 } from '../core/kernel/hash.js';

/**
 * The first record of a node that joins a running cluster with an empty disk. `index` comes from the leader that added it.
 * Until the node has this entry, it knows neither what its predecessor had promised nor who belongs to the cluster.
 */
export interface JoinedRecord {
  readonly kind: 'joined';
  readonly index: number;
}

/** The file with this record on the node's disk. */
export const JOINED_FILE = 'joined';

/** The file's text: the number and its checksum. */
export function joinedText(index: number): string {
  return `${index} ${hash53(String(index))}\n`;
}

/** @throws AssayError `bad-file` if the file was damaged */
export function parseJoined(text: string): JoinedRecord {
  const index = Number.parseInt(text, 10);
  if (text === joinedText(index)) return { kind: 'joined', index };
  throw new AssayError(
    'bad-file',
    `the file "${JOINED_FILE}" is damaged`,
    'Remove the node from the cluster, empty its disk and add it again.',
  );
}
