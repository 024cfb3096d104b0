import { CONFIG_VARIABLE, type NodeConfigInput } from '../../consensus/node/config.js';
import type { RunKeys } from '../../consensus/node/keys/run-keys.js';
import { forNode, namedImageOf } from '../../core/contracts/system.js';
import { AssayError } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { FAULT_KINDS } from '../../core/ports/faults.js';
import type { ClusterOptions } from '../cluster.js';
import { versionsOf } from '../upgrades.js';
import { stepsVariable, writesSteps } from '../written-steps.js';
import { abilitiesFor, needsOwnDisk, OF_LIBRARIES } from './abilities.js';
import type { NodeSpec } from './containers/container-spec.js';
import { DATA_DIR } from './containers/first-files.js';
import type { SystemImages } from './containers/images.js';
import { HOSTED_PEER_PORT, serverOf } from './server.js';

/**
 * Where a hosted node writes its trace. It is outside the data folder, because the trace must survive when that folder
 * is emptied.
 */
export const TRACE_FILE = '/tmp/trace.ndjson';
const HOSTED_CLIENT_PORT = 7080;

/** Environment of a server that loads docker/wall-clock.c and docker/slow-disk.c. */
const LIBRARIES: Readonly<Record<string, string>> = {
  LD_PRELOAD: '/assay/wall-clock.so:/assay/slow-disk.so',
};

interface NodeParts {
  readonly id: NodeId;
  readonly run: string;
  readonly images: SystemImages;
  readonly labels: Record<string, string>;
  readonly keys: RunKeys | undefined;
}

/** What one node's containers run: image, command, environment and ports. */
export function nodeSpec(
  options: ClusterOptions,
  { id, run, images, labels, keys }: NodeParts,
): Omit<NodeSpec, 'publishedPorts'> {
  const { system, nodes, systemOptions, random, upgrades = [], kinds = FAULT_KINDS } = options;
  const common = {
    id,
    prefix: run,
    network: run,
    image: images.server.tag,
    sidecarImage: images.sidecar.tag,
    labels,
    changeable: upgrades.length > 0,
  };
  const ownDisk = kinds.some((kind) => needsOwnDisk(system, kind)) ? serverOf(system, id).dataFolder : undefined;
  switch (system.node.kind) {
    case 'guest':
    case 'program':
      throw new AssayError('unsupported', `${system.name} does not run in containers`, 'Try --backend process.');
    case 'container': {
      const { env: given, ...what } = system.node.command({ id, nodes, options: systemOptions });
      const env = { ...given, ...stepsVariable(system) };
      const node = forNode(system.node, id);
      const { clientPort, ports: namedPorts = {}, dataFolder, hostNames = [] } = node;
      const spec = { ...common, ...what, clientPort, namedPorts, ownDisk, hostNames, writesSteps: writesSteps(system) };
      const named = namedImageOf(node, versionsOf(options));
      if (!named) return { ...spec, env: { ...env, ...LIBRARIES } };
      const preloads = OF_LIBRARIES.some((kind) => kinds.includes(kind) && abilitiesFor(system)[kind].able);
      const { skipsEntrypoint = false, user, workingFolder } = named;
      return { ...spec, env, foreign: { preloads, dataFolder, skipsEntrypoint, user, workingFolder } };
    }
    case 'hosted': {
      const config: NodeConfigInput = {
        system: system.name,
        id,
        nodes: nodes.map((peer) => ({ id: peer, host: peer, peerPort: HOSTED_PEER_PORT })),
        clientPort: HOSTED_CLIENT_PORT,
        dataDir: DATA_DIR,
        traceFile: TRACE_FILE,
        // All nodes get the same seed; each derives its own random stream from the seed and its id.
        seed: random.fork('nodes').int(0, 0x7fff_ffff),
        options: systemOptions as Record<string, unknown>,
        allowFaults: true,
        ...(keys && { keys: keys.of(id) }),
      };
      return {
        ...common,
        command: ['node', '/assay/assay-node.mjs'],
        env: { [CONFIG_VARIABLE]: JSON.stringify(config), ...LIBRARIES },
        clientPort: HOSTED_CLIENT_PORT,
        ownDisk,
      };
    }
  }
}
