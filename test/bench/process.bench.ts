import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Micros } from '../../src/core/kernel/units.js';
import { run } from '../../src/library.js';
import { ResultsStore } from '../../src/results/store/results.js';
import type { RunOptions } from '../../src/results/store/run-record.js';
import { loadCatalogue } from '../../src/run/catalogue/catalogue.js';
import { cpuSeconds } from './cpu-seconds.js';

const MESSAGES_A_SECOND = 10_000;
const BROADCAST_RATE = 100;
/** The share of the target rate that is enough, because operations arrive at random and timers fire late. */
const TOLERANCE = 0.9;

/**
 * Measures the backend `process` with whole runs, whose messages are checked and saved: five nodes that send 10,000 messages
 * a second, and 25 nodes of `broadcast` at 100 ms of latency. Processor time is that of the harness during the load.
 *
 * `npm run bench -- process [SECONDS]`
 */
export default async function processBench([seconds = '20']: readonly string[]): Promise<void> {
  const timeLimitMs = 1000 * Number(seconds);
  const chatty = await measure({
    timeLimitMs,
    workload: 'echo',
    nodes: 5,
    systemOptions: { bin: process.execPath, args: `test/bench/process/chatty.mjs ${MESSAGES_A_SECOND / 5}` },
  });
  const perCore = chatty.messages / chatty.cores;
  report(
    `5 chatty nodes: ${Math.round(chatty.messages)} messages/s take ${percent(chatty.cores)} of a core, ` +
      `which makes ${Math.round(perCore)} for a whole core (at least ${MESSAGES_A_SECOND})`,
    chatty.isValid && perCore >= MESSAGES_A_SECOND && chatty.messages >= TOLERANCE * MESSAGES_A_SECOND,
  );
  const broadcast = await measure({
    timeLimitMs,
    workload: 'broadcast',
    nodes: 25,
    concurrency: 25,
    rate: BROADCAST_RATE,
    systemOptions: { bin: 'test/nodes/python/broadcast.py', latency: 100 },
  });
  report(
    `25 nodes of broadcast at 100 ms: ${broadcast.operations.toFixed(1)} of ${BROADCAST_RATE} operations/s and ` +
      `${Math.round(broadcast.messages)} messages/s take ${percent(broadcast.cores)} of a core`,
    broadcast.isValid && broadcast.operations >= TOLERANCE * BROADCAST_RATE,
  );
}

/**
 * Performs a run. Returns the messages between nodes, acknowledged operations and processor time, each per second of
 * load.
 */
async function measure(options: Partial<RunOptions>) {
  const folder = mkdtempSync(join(tmpdir(), 'assay-bench-'));
  const counts = { messages: 0, operations: 0 };
  const marks: (typeof counts & { cpu: number; timeUs: Micros })[] = [];
  try {
    const record = await run(
      { system: 'maelstrom', backend: 'process', nemeses: [], ...options },
      {
        catalogue: await loadCatalogue(folder),
        store: new ResultsStore(folder),
        onSend: () => counts.messages++,
        onEvent(event) {
          if (event.kind === 'ok') counts.operations++;
          if (event.kind !== 'phase' || (event.phase !== 'load' && marks.length === 0)) return;
          marks.push({ ...counts, cpu: cpuSeconds(), timeUs: event.timeUs });
        },
      },
    );
    const [from, to] = marks;
    if (record.verdict !== 'valid') console.error(record.narrative.join(' '));
    if (!from || !to) throw new Error('the run had no load');
    const perSecond = (what: 'messages' | 'operations' | 'cpu') =>
      (1e6 * (to[what] - from[what])) / (to.timeUs - from.timeUs);
    const isValid = record.verdict === 'valid';
    return { isValid, messages: perSecond('messages'), operations: perSecond('operations'), cores: perSecond('cpu') };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function percent(share: number): string {
  return `${Math.round(100 * share)} %`;
}

function report(figure: string, isMet: boolean): void {
  console.log(`${figure}${isMet ? '' : ': MISSED'}`);
  if (!isMet) process.exitCode = 1;
}
