import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import type { Address } from '../../../core/ports/requests.js';
import { httpRequests } from '../../http-requests.js';
import type { Engine } from '../engine/engine.js';
import { harnessContainer } from './harness-container.js';

const LOOPBACK = '127.0.0.1';
/** The name by which containers on Docker Desktop reach the host. */
const DESKTOP_NAME = 'host.docker.internal';

/** How the containers of one run publish their ports, and how the harness reaches them. */
export interface PublishedPorts {
  /** The address on the Docker host that ports are published on. Always a single address, never all interfaces. */
  readonly publishOn: string;
  /** What to do if the published ports cannot be reached. */
  readonly wayOut: string;
  reach(ports: readonly number[]): Promise<Address[]>;
  /** Releases the connections to the ports. Call it once the containers are gone. */
  close(): Promise<void>;
}

/**
 * Chooses the address on which containers publish their ports. It is the Docker host's loopback if the harness runs on
 * that host or reaches it through SSH. A harness in a container of the same engine uses its network's gateway.
 * Otherwise it is the address at which the harness reaches the engine.
 */
export async function publishedPortsOf(engine: Engine): Promise<PublishedPorts> {
  if (engine.ssh) return throughSsh(engine.ssh);
  const own = await harnessContainer(engine);
  if (own) return await besideHarness(engine, own);
  if ('socketPath' in engine.endpoint) {
    return at(
      LOOPBACK,
      'The containers of this Docker engine are not reachable through localhost. Use the address of the Docker host instead: ' +
        'DOCKER_HOST=tcp://HOST:2376, or ssh://USER@HOST.',
    );
  }
  return await atEngine(engine.endpoint.host, engine.name);
}

async function atEngine(host: string, engine: string): Promise<PublishedPorts> {
  const { address } = await lookup(host, { verbatim: false }).catch((error: unknown) => {
    throw new AssayError('no-engine', `${engine}: ${messageOf(error)}`, 'Check the host name in DOCKER_HOST.');
  });
  const wayOut =
    `The engine publishes the ports of containers at its own address, ${address}, with port numbers that it ` +
    'chooses. Set DOCKER_HOST to the address of the Docker host and open those ports in its firewall, or use ' +
    'DOCKER_HOST=ssh://USER@HOST, which needs no open ports.';
  return at(isOfThisMachine(address) ? LOOPBACK : address, wayOut);
}

function isOfThisMachine(address: string): boolean {
  if (address.startsWith('127.') || address === '::1') return true;
  return Object.values(networkInterfaces()).some((all) => all?.some((one) => one.address === address));
}

function at(publishOn: string, wayOut: string, host = publishOn): PublishedPorts {
  return {
    publishOn,
    wayOut,
    reach: async (ports) => ports.map((port) => ({ host, port })),
    close: async () => undefined,
  };
}

function throughSsh(ssh: NonNullable<Engine['ssh']>): PublishedPorts {
  const opened: { readonly here: readonly number[]; readonly ports: readonly number[] }[] = [];
  return {
    publishOn: LOOPBACK,
    wayOut:
      'Assay reaches the ports through the SSH connection, so the SSH server must allow forwarding (AllowTcpForwarding yes in sshd_config).',
    async reach(ports) {
      const here = await ssh.forward(ports);
      opened.push({ here, ports });
      return here.map((port) => ({ host: LOOPBACK, port }));
    },
    async close() {
      // Failures do not matter: a closed connection has no forwardings left.
      await Promise.allSettled(opened.splice(0).map(({ here, ports }) => ssh.unforward(here, ports)));
    },
  };
}

async function besideHarness(engine: Engine, own: Docker.ContainerInspectInfo): Promise<PublishedPorts> {
  const name = own.Name.slice(1);
  const wayOut = `Assay itself runs in the container ${name} of the same engine: start that container with --network host.`;
  if (own.HostConfig.NetworkMode === 'host') return at(LOOPBACK, wayOut);
  const info = (await engine.ask('describe itself', (docker) => docker.info())) as { OperatingSystem?: string };
  if (info.OperatingSystem === 'Docker Desktop') return at(LOOPBACK, wayOut, DESKTOP_NAME);
  const gateway = Object.values(own.NetworkSettings.Networks).find(({ Gateway }) => Gateway !== '')?.Gateway;
  if (gateway !== undefined) return at(gateway, wayOut);
  throw new AssayError('not-ready', `The container ${name} cannot reach the Docker host`, wayOut);
}

/** Grace period for the program to start, before the harness checks whether it is listening. */
const STARTING_MS = 2000;
const GIVE_UP_MS = 30_000;
/** Timeout of one attempt. It is generous, because a slow answer means a busy machine, not an unreachable port. */
const ANSWER_MS = 2000;
/** Failed attempts after which a listening program counts as unreachable. A single attempt may fail spuriously. */
const ATTEMPTS = 3;
/** The same if the engine is in a virtual machine. Colima forwards a new port up to 5 s late. */
const ATTEMPTS_OUTSIDE_LINUX = 25;

/**
 * Waits until a program answers `GET /health` at its published port.
 *
 * @param listens whether the program listens inside its container: a busy machine may start it late
 * @throws AssayError `not-ready` as soon as it is clear that the program listens but cannot be reached
 */
export async function waitUntilReachable(
  what: string,
  address: Address,
  { wayOut, listens }: { readonly wayOut: string; readonly listens: () => Promise<boolean> },
): Promise<void> {
  const requests = httpRequests(() => address);
  const beganMs = performance.now();
  const attempts = process.platform === 'linux' ? ATTEMPTS : ATTEMPTS_OUTSIDE_LINUX;
  let isUp = false;
  let failures = 0;
  try {
    for (;;) {
      if (!isUp && performance.now() - beganMs > STARTING_MS) isUp = await listens();
      const askedMs = performance.now();
      const reply = await requests.request('n1', { method: 'GET', path: '/health', timeoutMs: ANSWER_MS });
      if (reply.kind === 'answered' && reply.status === 204) return;
      if (isUp && performance.now() - askedMs < ANSWER_MS) failures++;
      if (failures === attempts || performance.now() - beganMs > GIVE_UP_MS) {
        const detail = reply.kind === 'answered' ? `another program answers at port ${address.port}` : reply.error;
        const state = isUp ? 'runs, but cannot be reached from here' : `did not start within ${GIVE_UP_MS / 1000} s`;
        throw new AssayError('not-ready', `${what} ${state} (${detail})`, wayOut);
      }
      await wait(isUp ? 300 : 50);
    }
  } finally {
    requests.close();
  }
}
