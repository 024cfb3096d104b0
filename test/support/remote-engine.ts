import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { baseImage, imagesOf } from '../../src/backends/docker/containers/images.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { System } from '../../src/core/contracts/system.js';
import { PACKAGE_ROOT } from './program.js';
import { asRoot } from './requirements.js';

/** The first of many networks of four addresses, from a range for tests (RFC 2544). Each process uses its own. */
const FIRST_ADDRESS = (198 << 24) + (18 << 16);
const NETWORKS = 2 ** 15;

/** A Docker engine that looks as if it ran on another machine; see the script `remote-engine`. */
export interface RemoteEngine {
  /** The address of its machine. */
  readonly address: string;
  /** The path of the engine's Unix socket, for use by its own containers. */
  readonly socket: string;
  /** Folder with ca.pem, cert.pem and key.pem for a client. */
  readonly certificates: string;
  /** Folder with an `ssh` command that has the key for the engine's machine. */
  readonly bin: string;
  stop(): Promise<void>;
}

/** Starts an engine that has the images of these systems. */
export async function startRemoteEngine(systems: readonly System[]): Promise<RemoteEngine> {
  const usual = new Engine();
  const images = new Set([(await baseImage(usual)).name]);
  for (const system of systems) images.add((await imagesOf(usual, system, () => undefined)).server.tag);
  const folder = join(tmpdir(), `assay-engine-${process.pid}`);
  const network = FIRST_ADDRESS + (process.pid % NETWORKS) * 4;
  const [here, there] = [dotted(network + 1), dotted(network + 2)];
  const environment = [`NODE=${process.execPath}`, `DOCKER_HOST=${usual.choice.address}`];
  const script = join(PACKAGE_ROOT, 'test', 'support', 'remote-engine');
  const running = execa(...asRoot(['env', ...environment, script, folder, here, there, ...images]), {
    stdin: 'pipe',
    reject: false,
    all: true,
  });
  let said = '';
  await new Promise<void>((resolve, reject) => {
    running.all.on('data', (bytes: Buffer) => {
      said += bytes.toString();
      if (said.endsWith('ready\n')) resolve();
    });
    running.all.on('end', () => reject(new Error(`the second engine does not start:\n${said}`)));
  });
  return {
    address: there,
    socket: join(folder, 'docker.sock'),
    certificates: join(folder, 'certs'),
    bin: join(folder, 'bin'),
    async stop() {
      running.stdin.end();
      await running;
    },
  };
}

function dotted(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.');
}
