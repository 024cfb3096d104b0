import { basename } from 'node:path';
import { expect } from 'vitest';
import type { Cluster, ClusterOptions } from '../../src/backends/cluster.js';
import { dockerBackend } from '../../src/backends/docker/backend.js';
import { ensureBuilt } from '../../src/backends/docker/containers/image-build.js';
import { baseImage } from '../../src/backends/docker/containers/images.js';
import { currentScopeLabel } from '../../src/backends/docker/containers/labels.js';
import { Engine } from '../../src/backends/docker/engine/engine.js';
import type { ContainerNode, System } from '../../src/core/contracts/system.js';
import { Random } from '../../src/core/kernel/random.js';
import type { Fault } from '../../src/core/ports/faults.js';
import fragileServer from '../scenarios/plugins/fragile-server.js';
import { removeImagesOf } from './docker.js';

/** Each test file has a name of its own for the images built here, so that it removes no other's. */
const theirs = () => `theirs-${basename(currentScopeLabel(), '.test.ts')}`;

export function removeTheirImages(): Promise<void> {
  return removeImagesOf(new Engine().docker, theirs());
}

/** Builds an image as its authors would, without Assay's tools. The Dockerfile may begin with `FROM $BASE`, a Debian with Node. */
export async function theirImage(dockerfile: string, files: Readonly<Record<string, string>> = {}): Promise<string> {
  const engine = new Engine();
  const { name: BASE } = await baseImage(engine);
  const context = Object.entries({ ...files, Dockerfile: `ARG BASE\n${dockerfile}` });
  const build = { files: context.map(([name, content]) => ({ name, content, mode: 0o755 })), arguments: { BASE } };
  return await ensureBuilt(engine, { name: theirs(), basis: [BASE], ...build }, () => undefined);
}

/** A system of one node that runs the image's own command, answers HTTP on port 8080 and keeps its data in `/data`. */
export function systemOf(name: string, more: Partial<ContainerNode> = {}): System {
  const node = { kind: 'container', image: { name }, clientPort: 8080, peerPorts: [], immune: {} } as const;
  return {
    ...fragileServer,
    name: 'theirs',
    leaderless: true,
    defaultNodes: 1,
    node: { ...node, command: () => ({ command: [] }), dataFolder: '/data', ...more },
    status: async (requests, id) => ({
      up: (await requests.request(id, { method: 'GET', path: '/', timeoutMs: 5000 })).kind === 'answered',
    }),
  } as System;
}

export function startWith(
  system: System,
  more: Partial<ClusterOptions> = {},
  backend = dockerBackend,
): Promise<Cluster> {
  return backend.start({
    system,
    systemOptions: system.options.parse({}),
    nodes: ['n1'],
    random: new Random(1),
    onCrash: (crash) => expect.unreachable(JSON.stringify(crash)),
    onNote: () => {},
    onProgress: () => {},
    signal: new AbortController().signal,
    ...more,
  });
}

export async function answerOf(cluster: Cluster, path: string): Promise<unknown> {
  const reply = await cluster.requests.request('n1', { method: 'GET', path, timeoutMs: 20_000 });
  return reply.kind === 'answered' ? reply.body : reply;
}

/** Calls `meanwhile` while the fault is in force. Probes must confirm the fault and its end. */
export async function under(cluster: Cluster, fault: Fault, meanwhile?: (detail: string) => unknown): Promise<void> {
  const { probe, undo } = await cluster.faults.inject(fault);
  expect(probe.confirmed, probe.detail).toBe(true);
  await meanwhile?.(probe.detail);
  const undone = await undo();
  expect(undone.confirmed, undone.detail).toBe(true);
}
