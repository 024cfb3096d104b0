import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import type { Program } from '../../../src/core/contracts/program.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { NodeStatus, Outcome } from '../../../src/core/history/events.js';
import { defineSystem } from '../../../src/systems/plugin/define-system.js';
import { witnessLines } from './lines.js';
import { WitnessProtocol } from './protocol.js';

/** A system for tests of backends. Its nodes observe their environment and report it as a `Testimony`. */
export function witness(name: string, node: System['node']): System {
  return defineSystem({
    name,
    description: 'Observes the environment that a backend gives its nodes.',
    options: z.object({}),
    offers: ['read'],
    defaultNodes: 3,
    node,
    client: ({ nodes: [node = 'n1'], requests, timeoutMs }) => ({
      async invoke(operation) {
        const reply = await requests.request(node, {
          method: 'POST',
          path: '/operation',
          body: { operation },
          timeoutMs,
        });
        return reply.kind === 'answered' ? (reply.body as Outcome) : { type: 'info', error: reply.error };
      },
    }),
    async status(requests, node): Promise<NodeStatus> {
      const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
      return reply.kind === 'answered' ? (reply.body as NodeStatus) : { up: false };
    },
    traceCheckers: () => [],
  });
}

export const hostedWitness = witness('witness', {
  kind: 'hosted',
  create: ({ id, nodes }) => new WitnessProtocol(id, nodes),
});

const SERVER = readFileSync(new URL('./server.mjs', import.meta.url), 'utf8');

export const witnessServer = witness('witness-server', {
  kind: 'container',
  image: { target: 'tools' },
  command: ({ id, nodes }) => ({ command: ['node', '--input-type=module', '-e', SERVER, id, ...nodes] }),
  clientPort: 7080,
  peerPorts: [7081],
  dataFolder: '/assay/data',
  immune: {},
});

export const WITNESS_SCRIPT = fileURLToPath(new URL('./program.mjs', import.meta.url));

/** A witness program that uses the line protocol of `lines.ts`. */
export function witnessOf(name: string, program: () => Program): System {
  return witness(name, { kind: 'program', program, protocol: () => witnessLines });
}

export const witnessProgram = witnessOf('witness-program', () => ({ file: process.execPath, args: [WITNESS_SCRIPT] }));
