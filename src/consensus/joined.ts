import { AssayError } from '../core/kernel/errors.js';
import { hash53 } from '../core/kernel/hash.js';

/**
 * The first record of a node that joins a running cluster with an empty disk. The node has forgotten the promises that
 * it made before it lost its disk, and does not know the members. It is back to normal once its log reaches `index`,
 * which it gets from the leader that added it.
 */
export interface JoinedRecord {
  readonly kind: 'joined';
  readonly index: number;
}

/** Name of the file that stores the {@link JoinedRecord} on the node's disk. */
export const JOINED_FILE = 'joined';

/** Formats the file's content: the index and its checksum. */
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
