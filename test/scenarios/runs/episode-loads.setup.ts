import { withoutTraceCheckers } from '../../../src/campaign/runs/perform-request.js';
import type { Answer, ClientContext, System } from '../../../src/core/contracts/system.js';
import type { Operation } from '../../../src/core/history/events.js';
import { sleep } from '../../../src/core/ports/clock.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { CATALOGUE, played } from './played.js';

const CUT = { shape: 'isolate-leader', after: 'calm', until: 'served', interval: '200ms', duration: '1s' };

/** Each episode replaces the leader under its load. */
export function run(loads: string[], others: Partial<RunOptions> = {}): RunOptions {
  const nemeses = loads.map((load, index) => ({
    name: 'partition',
    options: { ...CUT, load, episode: String(index + 1) },
  }));
  return runOptions({
    system: 'raft',
    nodes: 3,
    rate: 20,
    timeLimitMs: 1000,
    seed: 1,
    audits: true,
    nemeses,
    ...others,
  });
}

type Spoil = (operation: Operation, answer: Answer, context: ClientContext<unknown>) => Answer | Promise<Answer>;

/** The reference Raft, whose answers are changed. */
export function spoiled(spoil: Spoil, more: Partial<System> = {}) {
  const raft = CATALOGUE.systems.get('raft') as System;
  const client: System['client'] = (context) => {
    const inner = raft.client(context);
    return { invoke: async (operation) => spoil(operation, await inner.invoke(operation), context) };
  };
  return withoutTraceCheckers({ ...CATALOGUE, systems: new Map([['raft', { ...raft, client, ...more }]]) });
}

/** A leader serves reads only once it has served an update. */
export function needingUpdate({ hangsUs = 0, ...more }: { hangsUs?: number } & Partial<System> = {}) {
  let writer: string | undefined;
  return spoiled(async ({ f }, answer, { clock }) => {
    if (answer.type !== 'ok') return answer;
    if (f !== 'read') writer = answer.node;
    if (answer.node === writer) return answer;
    await sleep(clock, hangsUs);
    return { type: 'fail', error: 'not caught up', node: answer.node ?? '' };
  }, more);
}

export const findingsOf = ({ record }: Awaited<ReturnType<typeof played>>) =>
  record.checks.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind));

export const mixed = await played(run(['reads', 'updates', 'none', 'all'], { heal: 'majority-first' }));
