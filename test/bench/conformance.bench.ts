import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { raftCheckers } from '../../src/conformance/raft/checkers.js';
import type { Checker } from '../../src/core/contracts/checker.js';
import { decodeEvent } from '../../src/core/history/codec.js';
import { nodeIds } from '../../src/core/kernel/ids.js';
import { TRACE_FILE } from '../../src/results/store/results.js';
import { readRecorded } from '../support/read-recorded.js';
import { measureMemory } from './conformance/memory.js';
import { NODES as COUNT, record } from './conformance/record.js';

// Goal: 100,000 events in 0.6 s of processor time.

/** Limit for parsing 100,000 events and checking their steps, in seconds of processor time. */
const LIMIT_SECONDS = 0.6;
/** With this many events or more, lines are streamed instead of kept, and memory is measured instead of time. */
const STREAMED = 1_000_000;
const NODES = nodeIds(COUNT);

/**
 * Measures how fast a trace is read and checked. A simulated run under faults writes its trace to a file, and the first
 * events (100,000 by default) are parsed and checked. For comparison, it also measures parsing alone.
 *
 * With a million events or more, it measures the memory of both checkers, which must not grow with the trace.
 *
 * `npm run bench -- conformance [EVENTS]`
 *
 * @param args with a second argument, a folder, a run is only recorded there: for the process that measures memory
 */
export default async function conformanceBench(args: readonly string[]): Promise<void> {
  const events = Number(args[0] ?? 100_000);
  if (args[1] !== undefined) {
    await record(args[1], events);
    return;
  }
  if (events >= STREAMED) {
    await measureMemory(events);
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), 'assay-conformance-'));
  try {
    const lines = (await traceOf(folder, events)).slice(0, events);
    const judged: [what: string, checker: Checker | undefined][] = [];
    for (let round = 0; round < 3; round++) {
      judged.push(
        ['parsing alone', undefined],
        ['raft-steps', raftCheckers({ nodes: NODES, inOrder: false }, { preVote: true, stickToLeader: true })[1]],
      );
    }
    const best = new Map<string, number>();
    for (const [what, checker] of judged) {
      const before = process.cpuUsage();
      lines.forEach((text, index) => {
        const event = decodeEvent(text, { file: TRACE_FILE, line: index + 1 });
        checker?.observe(event);
      });
      const result = await checker?.conclude(1000);
      const { user, system } = process.cpuUsage(before);
      best.set(what, Math.min(best.get(what) ?? Number.POSITIVE_INFINITY, (user + system) / 1e6));
      if (result && result.verdict !== 'valid') throw new Error(`${what}: ${result.summary}`);
    }
    for (const [what, seconds] of best) {
      console.log(`${what.padEnd(14)} ${lines.length} events in ${seconds.toFixed(2)} CPU s`);
    }
    const limit = (LIMIT_SECONDS * lines.length) / 100_000;
    const taken = best.get('raft-steps') ?? Number.POSITIVE_INFINITY;
    console.log(
      `parsed and validated step by step in under ${limit.toFixed(2)} CPU s: ${taken < limit ? 'yes' : 'no'}`,
    );
    if (taken >= limit) process.exitCode = 1;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Records a trace with at least this many events, and returns its lines. */
async function traceOf(folder: string, events: number): Promise<string[]> {
  const run = await record(folder, events);
  return readRecorded(join(folder, run, TRACE_FILE))
    .trimEnd()
    .split('\n');
}
