import { expect, it } from 'vitest';
import { compactMessage } from '../../../../src/core/history/pbft/compact-message.js';
import { BEGINNING, breaks, holds, judge } from './judge-safety.js';
import { diverges, steps } from './judge-steps.js';
import {
  accepts,
  checkpoint,
  type Line,
  orders,
  prePrepare,
  receive,
  send,
  stabilizes,
  status,
  turns,
} from './trace.js';

const QUORUM = ['n1', 'n2', 'n3'];

function relays(sequence: number, authors = QUORUM, asStored = false): Line[] {
  const proof = authors.map((each) => checkpoint(each, sequence));
  const whole = { type: 'StableProof', sequence, digest: `state ${sequence}`, proof };
  const message = (asStored && compactMessage(whole)) || whole;
  return [send('n2', 'n4', message), receive('n4', 'n2', message)];
}

/** n4 takes checkpoint 4, but gets no CHECKPOINT. */
const TAKEN = orders(4).filter(
  ([node, step]) =>
    node !== 'n4' ||
    !(step.name === 'StabilizeCheckpoint' || (step.name === 'Receive' && JSON.stringify(step).includes('Checkpoint'))),
);

it.each([false, true])('a checkpoint becomes stable with a relayed proof (as stored: %s)', async (asStored) => {
  const lines = [...TAKEN, ...relays(4, QUORUM, asStored), stabilizes('n4', 4, QUORUM)];
  await holds(...lines);
  await steps(lines);
});

it('a trace stores only the authors of a relayed proof', () => {
  expect(relays(4, QUORUM, true)[0]?.[1]).toMatchObject({ message: { sequence: 4, proof: QUORUM } });
});

it('a replica that has the checkpoint must declare it stable', async () => {
  const next = receive('n4', 'n1', status('n1'));
  await diverges('HandleCheckpoint', [...TAKEN, ...relays(4), next], 'only to declare checkpoint 4 stable');
});

it('a relayed proof raises the high watermark, but only if it has a quorum', async () => {
  const ordered = [turns('n1'), ...orders(4, { among: QUORUM })];
  const above = [receive('n4', 'n1', prePrepare(0, 12)), accepts('n4', 0, 12)];
  await holds(...ordered, ...relays(4), ...above);
  await steps([...ordered, ...relays(4), ...above]);
  await breaks('WatermarksHold', ...ordered, ...relays(4, ['n1', 'n2', 'n2']), ...above);
});

it('a replica must not accept the proof of a checkpoint that no quorum has taken', async () => {
  const { anomalies } = await judge([...BEGINNING, turns('n2'), ...relays(6)]);
  expect(anomalies).toMatchObject([
    { kind: 'InstallStable', title: 'n4 accepted a proof of checkpoint 6, which is not stable' },
  ]);
});
