import { join, resolve } from 'node:path';
import { runOptions } from 'assay';
import type { RunOptions } from '../../src/results/store/run-record.js';
import { compileTo } from './compile.js';

export { NATIVE_GUESTS } from './linux-guests.js';

/** A Raft in Python with threads and mapped files, and the values of its argument `--bug`. */
export const THREADED_RAFT = resolve('test/nodes/python/threaded_raft.py');
export const THREADED_RAFT_BUGS = ['no-msync', 'two-writes', 'race'] as const;

/** Builds the server of the system `races` with optimizations. That in Go is stripped. */
export function buildRaces(tool: 'cc' | 'go' | 'rustc', folder: string): Promise<string> {
  const args = {
    cc: ['-O2', '-g', '-Wall', '-pthread', 'races.c'],
    go: ['-ldflags=-s -w'],
    rustc: ['-O', '-g', '--edition=2021', 'races.rs'],
  }[tool];
  const sources = tool === 'go' ? 'native/races/go' : 'native/races';
  return compileTo(join(folder, `races-${tool}`), { compiler: tool, args, folder: sources });
}

export const ETCD_NEMESES = ['partition', 'kill', 'pause', 'stall', 'clock', 'power'];

/** Three servers of etcd at 30 operations a second. */
export function etcdRun(seed: number, seconds: number, nemeses: readonly string[]): RunOptions {
  const specs = nemeses.map((name) => ({ name, options: {} }));
  return runOptions({
    system: 'etcd-guest',
    backend: 'sim',
    nodes: 3,
    nemeses: specs,
    rate: 30,
    timeLimitMs: 1000 * seconds,
    seed,
  });
}
