import { BlockList } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import type { ClusterOptions } from '../../cluster.js';
import type { Engine } from '../engine/engine.js';
import { isOwnerDead, ownerOf } from './labels.js';
import { hasContainers } from './leftovers.js';

/** The name of the gateway's address. No machine can have it. */
export const GATEWAY_NAME = '(gateway)';

const ASK_AGAIN_MS = 500;

/** A network that is being created or removed has its addresses, but is not listed. */
const MOST_BLIND_TRIES = 10;

/** If a run has had no container for this long, it has ended, and the engine has refused to remove its network. */
const LONGEST_EMPTY_MS = 60_000;

interface Wanted {
  readonly run: string;
  readonly labels: Record<string, string>;
  /** Those of all machines and of {@link GATEWAY_NAME}, if some are fixed. */
  readonly addresses: ReadonlyMap<string, string> | undefined;
}

/**
 * Creates a run's network. Runs with the same fixed addresses wait for each other.
 *
 * @throws AssayError if the engine has no such addresses left
 */
export async function createNetwork(
  engine: Engine,
  { run, labels, addresses }: Wanted,
  { signal, onProgress }: Pick<ClusterOptions, 'signal' | 'onProgress'>,
): Promise<void> {
  const range = addresses && {
    Subnet: subnetOf([...addresses.values()]),
    Gateway: addresses.get(GATEWAY_NAME) as string,
  };
  const settings = {
    Name: run,
    Driver: 'bridge',
    Labels: labels,
    ...(range && { IPAM: { Driver: 'default', Config: [range] } }),
  };
  const emptySinceMs = new Map<string, number>();
  for (let blindTries = 0; ; await wait(ASK_AGAIN_MS)) {
    signal.throwIfAborted();
    try {
      return void (await engine.ask(`create the network ${run}`, (docker) => docker.createNetwork(settings)));
    } catch (cause) {
      if (!range || !/overlap|already used/.test(messageOf(cause))) throw explained(cause);
      const holder = await holderOf(engine, range.Subnet);
      blindTries = holder ? 0 : blindTries + 1;
      const owner = ownerOf(holder?.Labels ?? {});
      if (holder ? !owner || isOwnerDead(owner) : blindTries > MOST_BLIND_TRIES) {
        const user = holder ? `the network ${holder.Name}` : 'another network';
        const wayOut = `Remove that network with \`${owner ? 'assay clean' : 'docker compose down'}\`.`;
        throw subnetInUse(`${range.Subnet}, which ${user} already uses`, wayOut, cause);
      }
      // A run's network has the name of the run.
      if (holder && !(await hasContainers(engine, holder.Name))) {
        const sinceMs = emptySinceMs.get(holder.Id) ?? performance.now();
        if (performance.now() - sinceMs > LONGEST_EMPTY_MS) {
          const wayOut = `Run \`docker network rm ${holder.Name}\`, and restart the engine first if it refuses.`;
          const use = `${range.Subnet}, which the network ${holder.Name} of an ended run still uses`;
          throw subnetInUse(use, wayOut, cause);
        }
        emptySinceMs.set(holder.Id, sinceMs);
      } else emptySinceMs.clear();
      onProgress(`waiting for another run, which is using the addresses ${range.Subnet}`);
    }
  }
}

function subnetInUse(use: string, wayOut: string, cause: unknown): AssayError {
  return new AssayError('unsupported', `the fixed addresses need ${use}`, `${wayOut} Or try --backend sim.`, { cause });
}

function explained(cause: unknown): unknown {
  if (!messageOf(cause).includes('address pool')) return cause;
  return new AssayError(
    'harness',
    'The Docker engine has no free address range for another network',
    'Remove unused networks: `assay clean`, then `docker network prune`.',
    { cause },
  );
}

/** The smallest network of 256 addresses or more that has them all. They share their first two numbers. */
function subnetOf(addresses: readonly string[]): string {
  const all = addresses.map((address) => address.split('.').map(Number));
  const [first, second, third = 0] = all[0] ?? [];
  const bits = Math.max(...all.map(([, , other = 0]) => 32 - Math.clz32(third ^ other)));
  return `${first}.${second}.${(third >> bits) << bits}.0/${24 - bits}`;
}

async function holderOf(engine: Engine, subnet: string): Promise<Docker.NetworkInspectInfo | undefined> {
  const networks = await engine.ask('list its networks', (docker) => docker.listNetworks());
  return networks.find(({ IPAM }) =>
    IPAM?.Config?.some(({ Subnet = '' }) => Subnet.includes('.') && (begins(Subnet, subnet) || begins(subnet, Subnet))),
  );
}

/** Whether a subnet begins within another. */
function begins(inner: string, outer: string): boolean {
  const [address = '', bits] = outer.split('/');
  const list = new BlockList();
  list.addSubnet(address, Number(bits));
  return list.check(inner.replace(/\/.*/, ''));
}
