import { describe, expect, it } from 'vitest';
import { BEGINNING } from './judge-safety.js';
import { diverges, judgeEvents, steps } from './judge-steps.js';
import {
  accepts,
  changesView,
  checkpoint,
  claim,
  commit,
  enters,
  eventsOf,
  init,
  type Line,
  learns,
  leaves,
  multicast,
  newView,
  orders,
  others,
  prePrepare,
  prepare,
  receive,
  send,
  slot,
  stabilizes,
  status,
  turns,
  viewChange,
} from './trace.js';

const REFERENCE = { isReference: true, statusMs: 500 };
const PREPARED = [claim(3, 0)];
const CARRIED = [{ sequence: 3, digest: 'd3' }];
const asks = (node: string, view: number, to: string[]) => [
  leaves(node, view),
  ...multicast(node, viewChange(node, view, 2, PREPARED), to),
];

describe('a replica that another one tells twice what it lacks', () => {
  const lacks = receive('n2', 'n4', status('n4', { stable: 2, executed: 2 }));
  const votes = [prepare('n2', 0, 3), commit('n2', 0, 3)].map((vote) => send('n2', 'n4', vote));
  const goesOn = asks('n2', 1, []);

  it('must send it again', () => diverges('Resend', [lacks, lacks, ...goesOn], 'its PREPARE', REFERENCE));

  it('may let it wait for the disk', () =>
    steps([lacks, lacks, ...goesOn.slice(0, 1), ...votes, ...goesOn.slice(1)], REFERENCE));

  it('need not after the first time', () => steps([lacks, ...goesOn], REFERENCE));

  it('need not in other implementations', () => steps([lacks, lacks, ...goesOn]));
});

describe('a replica that waits for a NEW-VIEW', () => {
  const waiting: Line = ['n4', { name: 'StartViewChange', view: 1, timeoutUs: 1e6 }];
  const report = status('n4', { view: 1, active: false, stable: 2, executed: 3 });
  const rounds = (length: number) =>
    Array.from({ length }, () => others('n4').map((to) => send('n4', to, report))).flat();
  const one = [waiting, ...asks('n1', 1, ['n4'])];
  const quorum = [...one, leaves('n3', 1), ...asks('n3', 2, ['n4'])];

  it('must give up after its timeout', () =>
    diverges('NewViewTimer', [...quorum, ...rounds(6)], 'leave view 1', REFERENCE));

  it('may wait until then', () => steps([...quorum, ...rounds(5)], REFERENCE));

  it('may wait for a quorum', () => steps([...one, ...rounds(9)], REFERENCE));

  it('need not count a traitor', () => steps([turns('n3'), ...quorum, ...rounds(9)], REFERENCE));

  it('may wait longer in other implementations', () => steps([...quorum, ...rounds(9)], { statusMs: 500 }));

  it('must still wait after a restart', () => {
    const slots = [slot(3, 0, { view: 0, digest: 'd3' })];
    const restart = init('n4', { view: 1, stable: 2, digest: 'state 2', slots });
    return diverges('Recover', [waiting, restart], 'wait for view 1', REFERENCE);
  });
});

describe('a replica that has the checkpoint with which a view begins', () => {
  const changes = ['n1', 'n2', 'n3'].map((node) => viewChange(node, 1, 4));
  const own = orders(4).filter(([node]) => node === 'n4');
  const untilTaken = own.slice(0, own.findIndex(([, { name }]) => name === 'TakeCheckpoint') + 1);
  const begins = [...untilTaken, receive('n4', 'n2', newView(1, changes, [])), enters('n4', 1, 4)];
  const lines = [...others('n4').map((node) => turns(node)), ...begins];
  const goesOn = receive('n4', 'n1', checkpoint('n1', 2));

  it('must declare it stable', () => diverges('HandleNewView', [...lines, goesOn], 'checkpoint 4 stable', REFERENCE));

  it('may do so with the proof in the NEW-VIEW', () =>
    steps([...lines, stabilizes('n4', 4, others('n4')), goesOn], REFERENCE));
});

describe('a NEW-VIEW of a traitor', () => {
  async function problemsOf(own: object, third: object = viewChange('n3', 1, 2, PREPARED), proposals = CARRIED) {
    const lines = [
      ...BEGINNING,
      turns('n2'),
      ...asks('n1', 1, []),
      ...asks('n3', 1, []),
      receive('n4', 'n2', newView(1, [viewChange('n1', 1, 2, PREPARED), own, third], proposals)),
      enters('n4', 1, 2, proposals),
    ];
    const { anomalies } = await judgeEvents(eventsOf(lines), REFERENCE);
    return anomalies.map(({ story }) => story[1]).join();
  }
  const own = viewChange('n2', 1, 2);

  it('may be entered if others have made all their statements in it', async () => {
    expect(await problemsOf(own)).toBe('');
  });

  it('must not be entered with a forged VIEW-CHANGE', async () => {
    expect(await problemsOf(own, viewChange('n3', 1, 2))).toContain(
      'VIEW-CHANGE of n3 that it contains, its signature is forged',
    );
  });

  it('must not be entered with a forged vote', async () => {
    const proposals = [...CARRIED, { sequence: 4, digest: 'd4' }];
    const problems = await problemsOf(viewChange('n2', 1, 2, [claim(4, 0)]), undefined, proposals);
    expect(problems).toContain('vote of n1 for sequence number 4 in view 0 is forged');
  });

  it('must not be entered with a forged CHECKPOINT', async () => {
    const proof = others('n4').map((node) => checkpoint(node, 2, 'other'));
    expect(await problemsOf({ ...own, proof })).toContain('CHECKPOINT of n1 for 2 is forged');
  });
});

it('a replica may take a batch from a pre-prepare that overtook the NEW-VIEW', () => {
  const proposals = [{ sequence: 5, digest: 'd5' }];
  const change = changesView(1, 4, { n2: [claim(5, 0)], n3: [claim(5, 0)] }, proposals);
  return steps([
    ...orders(4),
    ...orders(5, { among: ['n1', 'n2', 'n3'] }),
    ...change.slice(0, -3),
    send('n2', 'n4', prePrepare(1, 5)),
    receive('n4', 'n2', prePrepare(1, 5)),
    ...change.slice(-3, -1),
    accepts('n4', 1, 5, 'd5', null),
    learns('n4', 'd5'),
  ]);
});

it('a replica keeps the checkpoint of a view when the next view begins with an earlier one', () => {
  const begins = (view: number, stable: number) => [
    receive(
      'n4',
      view === 1 ? 'n2' : 'n3',
      newView(
        view,
        others('n4').map((node) => viewChange(node, view, stable)),
        [],
      ),
    ),
    enters('n4', view, stable),
  ];
  const traitors = others('n4').map((node) => turns(node));
  return steps([
    ...traitors,
    ...begins(1, 4),
    ...begins(2, 2),
    leaves('n4', 3),
    send('n4', 'n1', viewChange('n4', 3, 4)),
  ]);
});
