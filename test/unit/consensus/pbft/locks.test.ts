import { expect, it } from 'vitest';
import { AUTHENTICATIONS } from '../../../../src/consensus/pbft/index.js';
import { PbftWorld } from './world.js';

/**
 * Only n4 prepares a batch in view 0, and view 1 orders another batch at that sequence number. Returns the batches that
 * n4 executes.
 */
function executedAfterOrphan(
  authentication: (typeof AUTHENTICATIONS)[number],
  ...mutants: string[]
): readonly string[] {
  const world = new PbftWorld({ mutants, options: { authentication, batchIntervalMs: 0 } });
  const prepared: number[] = [];
  const executed: string[] = [];
  world.onTrace = (node, step) => {
    if (node === 'n4' && step.name === 'Prepared') prepared.push(step.view);
    if (node === 'n4' && step.name === 'Execute') executed.push(`${step.sequence} in view ${step.view}`);
  };
  world.onSend = (sent) => {
    const { from, to, message } = sent;
    // Only n4 receives the PREPAREs of view 0, and its VIEW-CHANGE reaches no other replica.
    const isOrphan = message.type === 'Prepare' && message.view === 0 && to !== 'n4';
    return isOrphan || (from === 'n4' && message.type === 'ViewChange') ? undefined : sent;
  };
  const [one, two] = ['a', 'b'].map((label) => world.keys.create(label));
  if (one === undefined || two === undefined) throw new Error('no clients');
  const first = world.ask(one, 1, { f: 'append', key: 'k', value: 1 }, world.ids);
  world.run(20);
  const second = world.ask(two, 1, { f: 'append', key: 'k', value: 2 }, world.ids);
  expect(world.run(5000, () => first.answers.size >= 3 && second.answers.size >= 3)).toBe(true);
  world.run(2000);
  expect(prepared[0]).toBe(0);
  return executed;
}

it.each(AUTHENTICATIONS)(
  'with %s a batch that one replica alone prepared gives way to what a new view orders',
  (mode) => {
    expect(executedAfterOrphan(mode)).toContain('1 in view 1');
  },
);

it('a replica that never gives up a prepared batch stays behind (IBFT without unlocking) until others report their decisions', () => {
  const locks = 'pbft-vc-lock-without-unlock';
  expect(executedAfterOrphan('signatures', locks, 'pbft-readonly-starves-ordered-ops')).toEqual([]);
  expect(executedAfterOrphan('signatures', locks)).toContain('1 in view 1');
});

/**
 * For each sequence number, the digests that replicas executed. A checkpoint becomes stable between two view changes.
 */
function executedAroundCheckpoint(...mutants: string[]): ReadonlyMap<number, ReadonlySet<string>> {
  const options = { checkpointInterval: 2, logWindow: 8, batchIntervalMs: 0 };
  const world = new PbftWorld({ options, mutants });
  const executed = new Map<number, Set<string>>();
  let isCheckpointTold = false;
  world.onTrace = (_, step) => {
    if (step.name !== 'Execute') return;
    executed.set(step.sequence, (executed.get(step.sequence) ?? new Set()).add(step.digest));
  };
  world.onSend = (sent) => {
    const { to, message } = sent;
    // Only n4 learns that sequence number 3 is committed, and n2 cannot begin view 1.
    if (message.type === 'Commit' && message.view === 0 && message.sequence === 3 && to !== 'n4') return undefined;
    if (message.type === 'ViewChange' && message.view === 1 && to === 'n2') return undefined;
    return message.type === 'Checkpoint' && !isCheckpointTold ? undefined : sent;
  };
  const [one, two] = ['a', 'b'].map((label) => world.keys.create(label));
  if (one === undefined || two === undefined) throw new Error('no clients');
  const append = (value: number) => ({ f: 'append', key: 'k', value });
  for (const timestamp of [1, 2]) {
    const asked = world.ask(one, timestamp, append(timestamp), world.ids);
    expect(world.run(500, () => asked.answers.size === 4)).toBe(true);
  }
  const third = world.ask(one, 3, append(3), world.ids);
  expect(world.run(150, () => third.answers.has('n4'))).toBe(true);
  world.crash('n4');
  const fourth = world.ask(two, 1, append(4), world.ids);
  const views = () => ['n1', 'n2', 'n3'].map((id) => world.core(id).status().term);
  expect(world.run(2000, () => views().every((view) => view === 1))).toBe(true);
  isCheckpointTold = true;
  expect(world.run(5000, () => third.answers.size === 4 && fourth.answers.size >= 3)).toBe(true);
  return executed;
}

it('a VIEW-CHANGE has a prepared batch even if an earlier checkpoint became stable since the last view change', () => {
  for (const digests of executedAroundCheckpoint().values()) expect(digests.size).toBe(1);
  const forgotten = executedAroundCheckpoint('pbft-ckpt-gc-during-view-change');
  expect(forgotten.get(3)?.size).toBe(2);
});
