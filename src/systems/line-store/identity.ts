import type { NodeId } from 'assay/plugin';

/**
 * A node that has lost its disk has forgotten its votes, so it must return as another member. A member's id tells its
 * node and its generation: 3000000 is the founder on n3, and 3000216 replaced it when the log had 216 entries.
 */
const GENERATIONS = 1_000_000;

/** The founders' port. Each generation has its own, because neither library checks whom a request was meant for. */
export const PEER_PORT = 10_000;
/** Keeps the ports below those that Linux gives to outgoing connections. */
const PEER_PORTS = 20_000;

export const DATA_FOLDER = '/assay/data';

/** Holds the environment variables that say which member a node is. */
export const IDENTITY_FILE = `${DATA_FOLDER}/identity`;

export function memberId(node: NodeId, generation = 0): number {
  return Number(node.slice(1)) * GENERATIONS + (generation % GENERATIONS);
}

export function nodeNumberOf(id: number): number {
  return Math.floor(id / GENERATIONS);
}

export function nodeOf(id: number): NodeId {
  return `n${nodeNumberOf(id)}`;
}

/** `ID@HOST:PORT`. */
export function memberAddress(id: number): string {
  return `${id}@${nodeOf(id)}:${PEER_PORT + (id % PEER_PORTS)}`;
}

/** The files of a new member. Without founders, it waits until a leader adds it. */
export function identityFiles(id: number, founders: readonly NodeId[] = []): Record<string, string> {
  const members = founders.map((node) => memberAddress(memberId(node)));
  return { [IDENTITY_FILE]: `DATA=${DATA_FOLDER}\nMEMBER=${memberAddress(id)}\nFOUNDERS=${members.join(',')}\n` };
}
