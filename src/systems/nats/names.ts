// A server's name is its identity in Raft. At first it is the node's id. A node that returns empty gets a new name,
// because the cluster ignores a removed one for five minutes.
import type { NodeId } from 'assay/plugin';

/** The file with a server's name, which its settings include. */
export function nameFile(name: string): Record<string, string> {
  return { '/assay/data/name.conf': `server_name: "${name}"\n` };
}

/** @param now a time in ISO's format */
export function newName(node: NodeId, now: string): string {
  return `${node}-since-${now.replace(/\D/g, '')}`;
}

/** Undefined for any other name: a user's, or the text that stands for a peer that has not been heard since a restart. */
export function nodeNamed(name = ''): NodeId | undefined {
  return /^(n\d+)(-since-\d+)?$/.exec(name)?.[1];
}
