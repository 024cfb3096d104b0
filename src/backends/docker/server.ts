import { WAL_FILE } from '../../consensus/node/wal.js';
import { type ContainerNode, forNode, type System } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { DATA_DIR } from './containers/first-files.js';

export const HOSTED_PEER_PORT = 7081;

/** What this backend needs to know of the program in a container, besides its command. */
export type ServerTraits = Pick<
  ContainerNode,
  'image' | 'peerPorts' | 'dataFolder' | 'checksummedFiles' | 'immune' | 'perNode'
>;

/** `src/cli/node/main.ts`, described as an adapter would describe it. */
const NODE_PROGRAM: ServerTraits = {
  image: { target: 'node' },
  peerPorts: [HOSTED_PEER_PORT],
  dataFolder: DATA_DIR,
  checksummedFiles: `${DATA_DIR}/${WAL_FILE}`,
  immune: {},
};

/** The program that runs this system's nodes in containers; with `id`, the program of that particular node. */
export function serverTraitsOf({ node }: Pick<System, 'node'>, id?: NodeId): ServerTraits {
  switch (node.kind) {
    case 'hosted':
      return NODE_PROGRAM;
    case 'container':
      return id === undefined ? node : forNode(node, id);
    case 'guest':
      throw new AssayError('unsupported', "Docker cannot run a node of the kind 'guest'", 'Try --backend sim.');
    case 'program':
      throw new AssayError(
        'unsupported',
        'Docker cannot run a node that leaves its networking to Assay',
        'Try --backend process.',
      );
  }
}
