import { describe, expect, it } from 'vitest';
import { pbftCheckers } from '../../../../src/conformance/pbft/checkers.js';
import { BEGINNING, breaks, holds, refuses } from './judge-safety.js';
import { diverges, judgeEvents, steps } from './judge-steps.js';
import {
  digestOf,
  eventsOf,
  executes,
  type Line,
  learns,
  leaves,
  NODES,
  orders,
  others,
  receive,
  requestsOf,
  send,
  status,
  turns,
  viewChange,
  WINDOW,
} from './trace.js';

const decided = (replica: string, sequence = 5, digest = digestOf(sequence)) => ({
  type: 'Decided',
  sequence,
  digest,
  replica,
  auth: { macs: {} },
});
const says = (node: string, sequence = 5, digest = digestOf(sequence)): Line[] => [
  send(node, 'n4', decided(node, sequence, digest)),
  receive('n4', node, decided(node, sequence, digest)),
];
const decides = (by: string[], sequence = 5, digest = digestOf(sequence)): Line => [
  'n4',
  { name: 'LearnDecision', sequence, digest, by },
];
const batch: readonly Line[] = [receive('n4', 'n1', { type: 'Batch', requests: requestsOf('d5') }), learns('n4', 'd5')];
const next = receive('n4', 'n1', status('n1'));

/** n4 alone moved on to view 1, while the others ordered sequence number 5. */
const ALONE: readonly Line[] = [
  ...orders(4),
  ...orders(5, { among: ['n1', 'n2', 'n3'] }),
  leaves('n4', 1),
  ...others('n4').map((other) => send('n4', other, viewChange('n4', 1, 4))),
];
const LEARNT: readonly Line[] = [...ALONE, ...says('n1'), ...says('n2'), decides(['n1', 'n2'])];
const EXECUTED: readonly Line[] = [...LEARNT, ...batch, executes('n4', 1, 5)];

describe('decisions learnt from other replicas, in the steps of PBFT', () => {
  it('may be executed by a replica that waits for a new view', () => steps(EXECUTED));

  it('LearnDecision: a decision needs received DECIDED messages of f+1 other replicas', async () => {
    const heard = [...ALONE, ...says('n1')];
    for (const by of [['n1'], ['n1', 'n1'], ['n1', 'n4'], []]) {
      await diverges('LearnDecision', [...heard, decides(by)], 'only a decision that 2 others have reported');
    }
    await diverges(
      'LearnDecision',
      [...heard, decides(['n1', 'n3'])],
      'only a decision with DECIDED messages that it received; it received none from n3',
    );
    await diverges(
      'LearnDecision',
      [...heard, turns('n2'), ...says('n2', 5, 'x'), decides(['n1', 'n2'])],
      'the vote from n2 was sent with digest x',
    );
  });

  it('LearnDecision: a replica accepts a decision once, and only before it has executed it', async () => {
    await diverges(
      'LearnDecision',
      [...LEARNT, decides(['n1', 'n2'])],
      'nothing, because it already knew the decision',
    );
    await diverges('LearnDecision', [...EXECUTED, decides(['n1', 'n2'])], 'nothing, because it had already executed');
  });

  it('LearnDecision: a replica accepts a decision as soon as f+1 others have reported it', async () => {
    await diverges('LearnDecision', [...ALONE, ...says('n1'), ...says('n2'), next], 'only to accept the decision for');
    await steps([...ALONE, ...says('n1'), turns('n2'), ...says('n2', 5, 'x'), next]);
    // A replica need not accept a decision that it has executed itself.
    await steps([...ALONE, ...says('n1', 4), ...says('n2', 4), next]);
  });

  it('LearnDecision: an honest replica reports only what it has executed', async () => {
    await diverges(
      'LearnDecision',
      [...ALONE, send('n3', 'n4', decided('n3', 5, 'x'))],
      'only decisions that it had executed',
    );
    await diverges(
      'LearnDecision',
      [...ALONE, send('n3', 'n4', decided('n3', 6))],
      'only decisions that it had executed',
    );
    // A DECIDED message may be sent late, because it waited for a sync.
    await steps([...ALONE, send('n3', 'n4', decided('n3', 4))]);
  });

  it('Execute: a learnt decision is executed as soon as the replica has its batch', async () => {
    await diverges('Execute', [...ALONE, executes('n4', 1, 5)], 'or what f+1 others have executed');
    await diverges('Execute', [...LEARNT, executes('n4', 1, 5)], 'nothing before it has the batch');
    await diverges('Execute', [...LEARNT, ...batch, next], 'only to execute');
  });

  it('ReceivedWasSent: nobody can forge a DECIDED message of an honest replica', async () => {
    await diverges('ReceivedWasSent', [...ALONE, receive('n4', 'n1', decided('n1'))]);
    await diverges('ReceivedWasSent', [
      ...ALONE,
      send('n1', 'n4', decided('n1')),
      receive('n4', 'n1', decided('n1', 4)),
    ]);
  });

  it('are counted in the coverage of the trace', async () => {
    const { coverage } = await judgeEvents(eventsOf([...BEGINNING, ...EXECUTED]));
    expect(coverage?.find(({ name }) => name === 'decision accepted from others')?.times).toBe(1);
  });
});

describe('decisions learnt from other replicas, over the whole cluster', () => {
  it('violate no rule', () => holds(...EXECUTED));

  it('DecisionAuthentic: a decision needs the reports of f+1 replicas', () =>
    breaks('DecisionAuthentic', ...ALONE, ...says('n1'), decides(['n1'])));

  it('DecisionAuthentic: a replica counts only reports that it has received', () =>
    breaks('DecisionAuthentic', ...ALONE, ...says('n1'), decides(['n1', 'n2'])));

  it('DecisionAuthentic: an honest replica that is counted has executed the request', async () => {
    await refuses('LearnDecision', ...ALONE, ...says('n1', 6), ...says('n2', 6), decides(['n1', 'n2'], 6));
    await holds(...ALONE, turns('n1'), turns('n2'), ...says('n1', 6), ...says('n2', 6), decides(['n1', 'n2'], 6));
  });

  it('QuorumDistinct: each replica is counted once', () =>
    breaks('QuorumDistinct', ...ALONE, ...says('n1'), decides(['n1', 'n1'])));

  it('that f+1 traitors made up are steps of the specification', async () => {
    const lies = [
      turns('n1'),
      turns('n2'),
      ...says('n1', 5, 'x'),
      ...says('n2', 5, 'x'),
      decides(['n1', 'n2'], 5, 'x'),
    ];
    const events = eventsOf([...BEGINNING, ...ALONE, ...lies]);
    const checkers = pbftCheckers({ nodes: NODES, inOrder: true }, { authentication: 'signatures', logWindow: WINDOW });
    for (const event of events) for (const checker of checkers) checker.observe(event);
    const results = await Promise.all(checkers.map((checker) => checker.conclude(1000)));
    expect(results.map(({ verdict }) => verdict)).toEqual(['invalid', 'valid']);
  });

  it('Agreement: f+1 traitors can make a replica accept a false decision', () =>
    breaks(
      'Agreement',
      ...[...ALONE, turns('n1'), turns('n2'), ...says('n1', 5, 'x'), ...says('n2', 5, 'x')],
      decides(['n1', 'n2'], 5, 'x'),
    ));
});
