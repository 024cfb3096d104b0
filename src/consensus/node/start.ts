import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import type { System } from '../../core/contracts/system.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { Random } from '../../core/kernel/random.js';
import type { Keyring } from '../../core/ports/keys.js';
import type { NodeConfig } from './config.js';
import { createHost } from './create-host.js';
import { HttpApi } from './http-api.js';
import { nodeKeyring } from './keys/keyring.js';
import type { Logger } from './log.js';
import { RealClock } from './ports/clock.js';
import { FileDisk } from './ports/file-disk.js';
import { TcpNetwork } from './ports/tcp-network.js';
import { TraceFile } from './ports/trace-file.js';

/** A node that runs in this process. */
export interface RunningNode {
  /** Stops gracefully: answers open requests, finishes the current sync, closes ports and files. */
  stop(): Promise<void>;
}

/**
 * Starts one node on real ports. The protocol starts only after all ports and files are open, so that a node that
 * cannot listen takes no step.
 *
 * @param fatal called if the node cannot continue and has stopped by itself
 * @throws AssayError if the configuration does not fit the system, or a port or folder is not available
 */
export async function startNode(
  config: NodeConfig,
  system: System,
  log: Logger,
  fatal: (error: Error) => void,
): Promise<RunningNode> {
  const nodes = config.nodes.map((node) => node.id);
  const options = optionsOf(config, system);
  const protocol = createProtocol(config, system, nodes, options);
  const disk = openOrExplain(`the data folder ${config.dataDir}`, () => {
    return new FileDisk(config.dataDir, { log, beforeWrite: () => trace?.flush() });
  });
  const { traceFile } = config;
  const trace =
    traceFile === undefined
      ? undefined
      : openOrExplain(
          `the trace file ${traceFile}`,
          () => new TraceFile(traceFile, config.id, system.ownSteps?.(options) !== undefined),
        );
  const clock = new RealClock();
  const network = new TcpNetwork({
    self: config.id,
    peers: new Map(
      config.nodes.flatMap(({ id, host, peerPort }) => (id === config.id ? [] : [[id, { host, port: peerPort }]])),
    ),
    log,
    beforeSend: () => trace?.flush(),
  });
  const api = new HttpApi({ clock, allowFaults: config.allowFaults, log, beforeRespond: () => trace?.flush() });

  try {
    await network.listen(config.listenHost, peerPortOf(config));
    await api.listen(config.listenHost, config.clientPort);
  } catch (error) {
    network.close();
    throw error;
  }

  const host = createHost(protocol, {
    clock,
    network,
    disk,
    options,
    ...(trace && { trace: (step) => trace.record(step) }),
    note: (text) => log('warn', text),
    refuse: (error) => {
      const { code, wayOut } = error instanceof AssayError ? error : {};
      log('fatal', `refuses to serve: ${messageOf(error)}`, { code, wayOut });
    },
    fatal: (error) => {
      trace?.close();
      fatal(error);
    },
  });
  host.boot();
  api.open(
    (request, respond) => host.handle(request, respond),
    (plan) => host.turn(plan),
  );

  return {
    async stop() {
      const drained = api.stop();
      await new Promise<void>((resolve) => host.stop(resolve));
      await drained;
      network.close();
      await disk.close();
      trace?.close();
    },
  };
}

function optionsOf(config: NodeConfig, system: System): Record<string, unknown> {
  const options = system.options.safeParse(config.options);
  if (options.success) return options.data;
  const problems = options.error.issues.map((issue) => `options.${issue.path.join('.')}: ${issue.message}`);
  throw new AssayError(
    'bad-option',
    problems.join('; '),
    `\`assay list systems\` shows the options of ${system.name}.`,
    {
      cause: options.error,
    },
  );
}

/** @throws AssayError `bad-argument` if the system has no protocol for a host */
export function hostedNodeOf(system: System) {
  const { hosted } = nodeTraitsOf(system);
  if (!hosted) {
    throw new AssayError(
      'bad-argument',
      `${system.name} is a separate server, not a TypeScript state machine that this process can run`,
    );
  }
  return hosted;
}

function createProtocol(config: NodeConfig, system: System, nodes: readonly NodeId[], options: unknown) {
  const hosted = hostedNodeOf(system);
  const random = new Random(config.seed).fork('node').fork(config.id);
  const keys = hosted.keys ? keyringOf(config, nodes) : undefined;
  return hosted.create({ id: config.id, nodes, random, options, ...(keys && { keys }) });
}

function keyringOf({ id, system, keys }: NodeConfig, nodes: readonly NodeId[]): Keyring {
  const wayOut = 'src/consensus/node/README.md describes the keys and how to create them.';
  if (keys === undefined) throw new AssayError('bad-argument', `keys: ${system} needs them`, wayOut);
  const peers = nodes.filter((node) => node !== id);
  const missing =
    nodes.find((node) => !Object.hasOwn(keys.publicKeys, node)) ??
    peers.find((node) => !Object.hasOwn(keys.peerSecrets, node));
  if (missing !== undefined)
    throw new AssayError('bad-argument', `keys: the keys for "${missing}" are missing`, wayOut);
  return nodeKeyring(id, keys);
}

function peerPortOf(config: NodeConfig): number {
  if (config.peerPort !== undefined) return config.peerPort;
  const own = config.nodes.find((node) => node.id === config.id);
  if (own) return own.peerPort;
  throw new AssayError('bad-argument', `"${config.id}" is not among the nodes`);
}

function openOrExplain<T>(what: string, open: () => T): T {
  try {
    return open();
  } catch (error) {
    if (error instanceof AssayError) throw error;
    throw new AssayError(
      'bad-file',
      `cannot use ${what}: ${messageOf(error)}`,
      'Give the node a folder that it may write to.',
      { cause: error },
    );
  }
}
