import { describe, expect, it } from 'vitest';
import { raftCheckers } from '../../../../../src/conformance/raft/checkers.js';
import type { TraceEvent } from '../../../../../src/core/history/trace.js';
import {
  accepts,
  answersVote,
  applies,
  asksVote,
  become,
  breaks,
  commits,
  E1,
  E2,
  enters,
  entriesAfter,
  eventsOf,
  holds,
  installed,
  LEGAL,
  snapshot,
  votes,
} from '../judge-steps.js';
import { append, durable, init, type Line, NODES, receive, send } from '../trace.js';

/** The results of both checkers, as `assay spec trace` makes them. */
async function resultsOf(events: readonly TraceEvent[], nodes: readonly string[] = NODES) {
  const checkers = raftCheckers({ nodes, inOrder: false, oneClock: false }, { preVote: false, stickToLeader: true });
  for (const event of events) for (const checker of checkers) checker.observe(event);
  return Promise.all(checkers.map((checker) => checker.conclude(1000)));
}

async function isValid(lines: readonly Line[], nodes?: readonly string[]): Promise<void> {
  const [safety, steps] = await resultsOf(eventsOf(lines, 1000), nodes);
  expect(safety?.anomalies).toEqual([]);
  expect(steps?.verdict, steps?.summary).toBe('valid');
}

const AFTER_STARTS = LEGAL.slice(NODES.length);

describe('a correct cluster', () => {
  const five = [...NODES, 'n4', 'n5'];
  const configuration = { voters: NODES };
  const configured = [...five.map((node) => init(node, { configuration })), ...AFTER_STARTS];

  it('may start with a configuration, and keeps it when it drops its log', async () => {
    const compacts: Line = ['n1', { name: 'Compact', index: 2, term: 1 }];
    await isValid([...configured, compacts, send('n1', 'n3', snapshot(1, 2, 1, { configuration }))], five);
    const [, steps] = await resultsOf(eventsOf([...configured, send('n1', 'n3', snapshot(1, 2, 1))], 1), five);
    expect(steps?.anomalies.map(({ kind }) => kind)).toEqual(['InstallSnapshot']);
  });

  it('may have a member that its trace never shows', async () => {
    const change = { term: 1, digest: 12, configuration: { voters: [...NODES, 'n4'] } };
    await isValid([...LEGAL, append('n1', 1, 3, change)]);
  });

  it('may record the configuration of an entry only when it appends it', () => {
    const bare = { term: 1, digest: 12 };
    const change = { ...bare, configuration: { voters: ['n1', 'n2'] } };
    const message = entriesAfter(1, 2, 1, [bare], 1);
    return isValid([
      ...[...LEGAL, append('n1', 1, 3, change), durable('n1', 1, 'n1', 3), send('n1', 'n2', message)],
      ...[receive('n2', 'n1', message), append('n2', 1, 3, change), durable('n2', 1, 'n1', 3)],
      ...[send('n2', 'n1', accepts(1, 3)), receive('n1', 'n2', accepts(1, 3))],
      ...[commits('n1', 1, 3, true), applies('n1', 3, bare)],
    ]);
  });

  it('may have a node that starts from a snapshot which the leader takes only later', () =>
    isValid([init('n1'), init('n2'), init('n3', { term: 1, snapshotIndex: 2, snapshotTerm: 1 }), ...AFTER_STARTS]));

  it('may elect the only node that was restored from a backup', () =>
    isValid([
      ...[init('n1', { term: 1, snapshotIndex: 9, snapshotTerm: 1 }), init('n2'), init('n3')],
      ...[become.candidate('n1', 2), votes('n1', 2, 'n1'), durable('n1', 2, 'n1', 9)],
      ...[send('n1', 'n2', asksVote(2, 9, 1)), receive('n2', 'n1', asksVote(2, 9, 1))],
      ...[enters('n2', 2), votes('n2', 2, 'n1'), durable('n2', 2, 'n1', 0)],
      ...[send('n2', 'n1', answersVote(2, true)), receive('n1', 'n2', answersVote(2, true))],
      ...[become.leader('n1', 2, 'n1', 'n2'), append('n1', 2, 10, { term: 2, digest: 0 })],
    ]));

  it('may lack the end of the trace of a node whose clock is ahead', async () => {
    const ofNode = (id: string) => LEGAL.filter(([node]) => node === id);
    const lines = [...ofNode('n1'), ...ofNode('n3'), ...ofNode('n2').slice(0, -6)];
    const [, steps] = await resultsOf(eventsOf(lines, 1000));
    expect(steps).toMatchObject({ verdict: 'valid', facts: { skippedCuts: 3 } });
  });

  it('may serve reads by lease without times in its messages', () => {
    const timeless = LEGAL.map(([node, step]): Line => {
      if (step.name !== 'Send' && step.name !== 'Receive') return [node, step];
      return [node, { ...step, message: { ...(step.message as object), sentAtUs: undefined } }];
    });
    return isValid([...timeless, ['n1', { name: 'ServeRead', term: 1, how: 'lease', reads: [1], index: 2 }]]);
  });
});

describe('a node with several threads', () => {
  it('may apply, sync and send between a request for its vote and the vote', async () => {
    const asked = receive('n1', 'n2', asksVote(2, 2, 1));
    const meanwhile = [durable('n1', 1, 'n1', 2), send('n1', 'n3', entriesAfter(1, 0, 0, []))];
    await holds([asked, ...meanwhile, enters('n1', 2), votes('n1', 2, 'n2')]);
    await holds([asked, ...meanwhile, send('n1', 'n2', answersVote(1, false))]);
    await breaks('UpdateTerm', [asked, ...meanwhile, append('n1', 1, 3, E2), enters('n1', 2)]);
  });

  it('may grant its vote after the sync, and then ignore the repeated request', () => {
    const asked = receive('n3', 'n2', asksVote(2, 2, 1));
    return holds([
      ...[asked, enters('n3', 2), votes('n3', 2, 'n2'), asked, durable('n3', 2, 'n2', 0)],
      ...[send('n3', 'n2', answersVote(2, true)), send('n3', 'n2', answersVote(2, false))],
    ]);
  });

  it('may apply its old entries between the receipt of a snapshot and its installation', async () => {
    const arrives = [
      ...[receive('n2', 'n1', entriesAfter(1, 2, 1, [], 2)), commits('n2', 1, 2)],
      receive('n2', 'n1', snapshot(1, 5, 1)),
    ];
    const installs: Line[] = [
      ['n2', { name: 'InstallSnapshot', index: 5, term: 1, log: [] }],
      ...[durable('n2', 1, 'n1', 5), send('n2', 'n1', installed(1, 5))],
      ...[receive('n2', 'n1', entriesAfter(1, 5, 1, [E2], 6)), append('n2', 1, 6, E2), commits('n2', 1, 6)],
      ...[applies('n2', 6, E2), durable('n2', 1, 'n1', 6), send('n2', 'n1', accepts(1, 6))],
    ];
    await holds([...arrives, applies('n2', 2, E2), ['n2', { name: 'Compact', index: 2, term: 1 }], ...installs]);
    await breaks('Apply', [...arrives, applies('n2', 2, E2), applies('n2', 2, E2), ...installs]);
    await breaks('Apply', [...arrives, applies('n2', 2, E1), ...installs]);
  });
});

it('a leader may record an Append without entries, unless that shortens its log', async () => {
  await holds([append('n1', 1, 3)]);
  await breaks('ClientRequest', [append('n1', 1, 2)]);
});

it('indexes may be huge', () => {
  const far = 2 ** 50;
  const state = { term: 1, snapshotIndex: far, snapshotTerm: 1 };
  const entries = entriesAfter(2, far, 1, [{ term: 2, digest: 0 }]);
  return isValid([
    ...NODES.map((node) => init(node, state)),
    ...[become.candidate('n1', 2), votes('n1', 2, 'n1'), durable('n1', 2, 'n1', far)],
    ...[send('n1', 'n2', asksVote(2, far, 1)), receive('n2', 'n1', asksVote(2, far, 1))],
    ...[enters('n2', 2), votes('n2', 2, 'n1'), durable('n2', 2, 'n1', far)],
    ...[send('n2', 'n1', answersVote(2, true)), receive('n1', 'n2', answersVote(2, true))],
    ...[become.leader('n1', 2, 'n1', 'n2'), append('n1', 2, far + 1, ...entries.entries)],
    ...[send('n1', 'n2', entries), receive('n2', 'n1', entries), append('n2', 2, far + 1, ...entries.entries)],
  ]);
});
