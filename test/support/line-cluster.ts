import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, type TestContext } from 'vitest';
import type { ClusterOptions } from '../../src/backends/cluster.js';
import { LIMITS, type Limits } from '../../src/backends/lines/limits.js';
import { resolveCommand } from '../../src/backends/process/command.js';
import { startCluster } from '../../src/backends/process/start-cluster.js';
import { readProcessEntry } from '../../src/backends/process/tree/process-table.js';
import type { Exchange, Program, Wires } from '../../src/core/contracts/program.js';
import type { CrashEvent } from '../../src/core/history/events.js';
import { type NodeId, nodeIds } from '../../src/core/kernel/ids.js';
import { Random } from '../../src/core/kernel/random.js';
import { witnessProgram } from '../contract/witness/systems.js';

interface Setup extends Partial<ClusterOptions> {
  readonly limits?: Partial<Limits>;
  /** Overrides parts of the line protocol's exchange. */
  readonly exchange?: (wires: Wires) => Partial<Exchange>;
}

/**
 * A cluster of one node unless `setup` names more, which is removed after the test. Its protocol only collects lines. A node
 * is ready as soon as its process has started.
 *
 * @param program a script for `sh`, or any program
 */
export async function lineCluster(context: TestContext, program: string | Program, setup: Setup = {}) {
  const lines = new Map<NodeId, string[]>();
  const crashes: CrashEvent[] = [];
  const linesOf = (node: NodeId) => lines.get(node) ?? [];
  let wires: Wires | undefined;
  const connect = (given: Wires): Exchange => {
    wires = given;
    for (const node of given.nodes) lines.set(node, []);
    return {
      requests: { request: async () => ({ kind: 'answered', status: 200, body: { up: true } }) },
      started: async () => ({ confirmed: true, detail: 'started' }),
      ended() {},
      read: (node, line) => linesOf(node).push(line),
      conclude: () => [],
      ...setup.exchange?.(given),
    };
  };
  const options: ClusterOptions = {
    system: witnessProgram,
    systemOptions: {},
    nodes: nodeIds(1),
    kinds: [],
    random: new Random(1),
    onCrash: (crash) => crashes.push(crash),
    onNote() {},
    onProgress() {},
    signal: new AbortController().signal,
    ...setup,
  };
  const command = resolveCommand(typeof program === 'string' ? { file: '/bin/sh', args: ['-c', program] } : program);
  const cluster = await startCluster(options, command, { connect }, { ...LIMITS, ...setup.limits });
  context.onTestFinished(() => cluster[Symbol.asyncDispose]());
  return {
    cluster,
    crashes,
    wires: wires as Wires,
    linesOf,
    /** Waits until the node has written `count` lines, and returns all its lines. */
    async heard(count: number, node = 'n1'): Promise<string[]> {
      await eventually(() => linesOf(node).length >= count);
      return [...linesOf(node)];
    },
    /** Removes the cluster, and returns the backend's verdict on the nodes' streams. */
    async finish() {
      await cluster[Symbol.asyncDispose]();
      return cluster.checks?.()[0];
    },
  };
}

/** Waits for a condition, for as long as the test may take. */
export async function eventually(holds: () => boolean): Promise<void> {
  while (!holds()) await wait(10);
}

/** The state of a process. Works only on Linux. */
export function stateOf(pid: string | number): 'running' | 'stopped' | 'gone' {
  const entry = readProcessEntry(Number(pid));
  if (!entry) return 'gone';
  return entry.state === 'stopped' ? 'stopped' : 'running';
}

/** Compiles a program in C into this file, and returns its path. */
export async function compiled(file: string, source: string, flags: readonly string[] = []): Promise<string> {
  writeFileSync(`${file}.c`, source);
  await execa('cc', [...flags, '-o', file, `${file}.c`]);
  return file;
}

/** Gives the tests of a file their own TMPDIR, so that they can check it for leftovers. */
export function ownTemporaryFolder(): string {
  const before = tmpdir();
  const folder = realpathSync(mkdtempSync(join(before, 'assay-test-')));
  // tsx keeps its cache there. With an empty one, each process that runs Assay's sources would compile them again.
  const cache = `tsx-${process.geteuid?.()}`;
  mkdirSync(join(before, cache), { recursive: true });
  symlinkSync(join(before, cache), join(folder, cache));
  beforeAll(() => {
    process.env.TMPDIR = folder;
  });
  afterAll(() => {
    process.env.TMPDIR = before;
    rmSync(folder, { recursive: true, force: true });
  });
  return folder;
}
