import { describe, expect, it } from 'vitest';
import { BEGINNING } from './judge-safety.js';
import { diverges, judgeEvents, steps } from './judge-steps.js';
import {
  accepts,
  changesView,
  checkpoint,
  claim,
  commit,
  commits,
  digestOf,
  enters,
  eventsOf,
  executes,
  init,
  installs,
  type Line,
  learns,
  leaves,
  multicast,
  newView,
  nodeByNode,
  orders,
  others,
  prePrepare,
  prepare,
  prepares,
  primaryOf,
  receive,
  requestsOf,
  STARTS,
  send,
  slot,
  stabilizes,
  stateChunk,
  status,
  takes,
  turns,
  viewChange,
} from './trace.js';

const BACKUPS = ['n2', 'n3', 'n4'];
const THIRD = [{ sequence: 3, digest: digestOf(3) }];
const CARRIED = { n2: [claim(3, 0)], n3: [claim(3, 0)], n4: [claim(3, 0)] };
const IN_VIEW_1: readonly Line[] = changesView(1, 2, CARRIED, THIRD);
const OVER = { stable: 2, digest: 'state 2', stateHash: 1002 };

type Message = { readonly type: string };
const typeOf = ([, step]: Line) => ('message' in step ? (step.message as Message).type : step.name);
const isOf = (node: string, name: string) => (line: Line) =>
  line[0] === node && (line[1].name === name || typeOf(line) === name);
/** Overrides fields in every step of this node that has this name. */
const withChanged = (lines: readonly Line[], node: string, name: string, over: object): Line[] =>
  lines.map((line) => (isOf(node, name)(line) ? ([line[0], { ...line[1], ...over }] as Line) : line));
/** The lines up to and including this node's first step with this name. */
const until = (lines: readonly Line[], node: string, name: string) =>
  lines.slice(0, lines.findIndex((line) => isOf(node, name)(line)) + 1);
/** The node receives another message. Before that, it must have taken all steps that earlier messages require. */
const next = (node: string) => receive(node, others(node)[0] as string, status(others(node)[0] as string));
const proposes = (sequence: number, to: readonly string[] = BACKUPS) => [
  accepts('n1', 0, sequence),
  ...multicast('n1', prePrepare(0, sequence), to),
];

describe('pbft-steps', () => {
  it('accepts the normal case', () => steps([]));

  it('accepts a repeated CHECKPOINT after a restart that has lost a later stable checkpoint, but no other digest', async () => {
    const slots = [3, 4, 5, 6].map((sequence) => slot(sequence, 0, { view: 0, digest: digestOf(sequence) }));
    const lines = [...[4, 5, 6].flatMap((sequence) => orders(sequence)), init('n2', { ...OVER, slots })];
    expect(lines.filter(isOf('n2', 'StabilizeCheckpoint'))).toHaveLength(2);
    await steps([...lines, send('n2', 'n3', checkpoint('n2', 4))]);
    await diverges('Execute', [...lines, send('n2', 'n3', checkpoint('n2', 4, 'x'))], 'only digest');
  });

  it('accepts view changes that carry prepared batches into the next view', async () => {
    await steps([
      ...IN_VIEW_1,
      ...orders(3, { view: 1, among: BACKUPS, proposed: false, executed: true }),
      ...orders(4, { view: 1, among: BACKUPS }),
      ...changesView(2, 4, {}, [], ['n2', 'n3', 'n4'], 'n3'),
    ]);
  });

  it('accepts a replica that installs a state from others and continues from it', async () => {
    const ahead = ['n1', 'n2', 'n3'];
    const lines = [
      ...[...orders(4, { among: ahead }), receive('n4', 'n1', stateChunk(4)), installs('n4', 4)],
      ...[stabilizes('n4', 4, ahead), ...orders(5)],
    ];
    await steps(lines);
  });

  it("accepts a restart that keeps the replica's votes, and the votes after it", async () => {
    const found = slot(3, 0, { view: 0, digest: 'd3' });
    await steps([init('n2', { ...OVER, slots: [found] }), ...orders(4, { among: ['n1', 'n3', 'n4'] })]);
    const heard = ['n1', 'n3'].map((node) => receive('n2', node, commit(node, 0, 3)));
    await steps([
      init('n2', { ...OVER, slots: [found] }),
      ...heard,
      commits('n2', 0, 3, ['n1', 'n2', 'n3']),
      executes('n2', 0, 3),
    ]);
  });

  it('is unknown for a trace that is empty, executes nothing, lacks a start or has foreign events', async () => {
    const empty = await judgeEvents([]);
    expect([empty.verdict, empty.summary]).toEqual(['unknown', 'The trace is empty, so no step was checked.']);
    const idle = await judgeEvents(eventsOf(STARTS));
    expect(idle.verdict).toBe('unknown');
    expect(idle.summary).toContain('Few rules were checked');
    const silent = await judgeEvents(
      eventsOf(BEGINNING.filter(([node, { name }]) => node !== 'n4' || name !== 'InitReplica')),
    );
    expect(silent.verdict).toBe('unknown');
    expect(silent.summary).toContain('n4 recorded no start');
    for (const foreign of [
      { node: 'n9', name: 'StartViewChange', view: 1 },
      { node: 'n1', name: 'UpdateTerm', term: 1 },
    ] as const) {
      const result = await judgeEvents([...eventsOf(BEGINNING), { ...foreign, kind: 'trace', timeUs: 9e6 }]);
      expect(result.verdict).toBe('unknown');
      expect(result.summary).toMatch(/^1 of \d+ events is not a step of this cluster/);
    }
  });

  it('describes a violation: the state before, what the specification allows, and what happened', async () => {
    const { anomalies, facts, summary } = await judgeEvents(eventsOf([...BEGINNING, takes('n2', 4)]));
    expect(facts.Execute).toBe(1);
    expect(summary).toContain('Not steps of PBFT (Execute): n2 took checkpoint 4');
    expect(anomalies[0]?.story).toEqual([
      expect.stringMatching(
        /^Before event \d+ of n2, at \d\.\d{3} s, it was in view 0, stable checkpoint 2, executed up to 3\.$/,
      ),
      'According to the specification, n2 was allowed only a checkpoint of its current state, at sequence number 3.',
      'What happened: n2 took checkpoint 4.',
      expect.stringContaining('TakeCheckpoint (§4.3): After every K-th sequence number'),
      'The guard that failed is OfCurrentState: The sequence number is the last one that the replica executed.',
    ]);
  });
});

it('a duty is not reported as a step that the specification refuses', async () => {
  const { summary, anomalies } = await judgeEvents(eventsOf([...BEGINNING, ...proposes(4), next('n2')]));
  expect(summary).toMatch(
    /^A replica broke protocol rules that Assay checks in addition to the specification \(AcceptPrePrepare\): n2 did not accept/,
  );
  expect(anomalies[0]?.story.join()).not.toContain('specification');
});

describe('PrePrepare and AcceptPrePrepare', () => {
  it('a replica accepts only pre-prepares of its current view', async () => {
    await diverges(
      'AcceptPrePrepare',
      [...proposes(4), leaves('n2', 1), accepts('n2', 0, 4)],
      'nothing before view 1 begins',
    );
    const later = [turns('n2'), receive('n3', 'n2', prePrepare(1, 4)), accepts('n3', 1, 4)];
    await diverges('AcceptPrePrepare', later, 'only steps of view 0, not of view 1');
  });

  it('a replica accepts only sequence numbers between its watermarks', async () => {
    const at = (sequence: number): Line[] => [receive('n2', 'n1', prePrepare(0, sequence)), accepts('n2', 0, sequence)];
    await steps([...[4, 5, 6, 7, 8, 9, 10].flatMap((sequence) => proposes(sequence, [])), ...at(10)]);
    const beyond = [4, 5, 6, 7, 8, 9, 10, 11].flatMap((sequence) => proposes(sequence, []));
    await diverges('AcceptPrePrepare', [...beyond, ...at(11)], 'only sequence numbers from 3 to 10');
    await diverges('AcceptPrePrepare', at(2), 'only sequence numbers from 3 to 10');
  });

  it('a checkpoint that a quorum has announced raises the high watermark', async () => {
    const ahead = ['n1', 'n2', 'n3'];
    const far = [5, 6, 7, 8, 9, 10, 11, 12].flatMap((sequence) => proposes(sequence, []));
    const heard = ahead.map((node) => receive('n4', node, checkpoint(node, 4)));
    const lagging = [...orders(4, { among: ahead }), ...far];
    const takes12 = [receive('n4', 'n1', prePrepare(0, 12)), accepts('n4', 0, 12)];
    await diverges('AcceptPrePrepare', [...lagging, ...takes12], 'only sequence numbers from 3 to 10');
    await diverges(
      'AcceptPrePrepare',
      [...lagging, ...heard.slice(2), ...takes12],
      'only sequence numbers from 3 to 10',
    );
    await steps([...lagging, ...heard, ...takes12]);
  });

  it('a replica accepts one digest for each view and sequence number', async () => {
    const twice = [
      ...proposes(4),
      accepts('n2', 0, 4),
      receive('n2', 'n1', prePrepare(0, 4, 'd44')),
      accepts('n2', 0, 4, 'd44'),
    ];
    await diverges('AcceptPrePrepare', [turns('n1'), ...twice], 'only digest d4, which it had already accepted');
    const long = 'VZ0-_DBgC'.padEnd(43, '0');
    const { anomalies } = await judgeEvents(eventsOf([...BEGINNING, accepts('n2', 0, 4, long)]));
    expect(anomalies[0]?.title).toContain('accepted digest VZ0-_DBg at sequence number 4 in view 0');
  });

  it('a replica accepts only the pre-prepares of the primary, also if another replica passes them on', async () => {
    const accepted = accepts('n2', 0, 4);
    const only = 'only a pre-prepare that it received; it received none from n1';
    await diverges('AcceptPrePrepare', [accepted], only);
    await diverges(
      'AcceptPrePrepare',
      [turns('n3'), receive('n2', 'n3', prePrepare(0, 4, 'd4', 'n3')), accepted],
      'only a pre-prepare from n1, the primary of view 0; this one is from n3',
    );
    await diverges(
      'AcceptPrePrepare',
      [...proposes(4, []), accepts('n1', 0, 5), ...multicast('n1', prePrepare(0, 5)), accepted],
      only,
    );
    // n3 accepts the pre-prepare and passes it on.
    await steps([
      ...proposes(4, ['n3']),
      accepts('n3', 0, 4),
      send('n3', 'n2', prePrepare(0, 4)),
      receive('n2', 'n3', prePrepare(0, 4)),
      accepted,
    ]);
    await steps([accepts('n1', 0, 4), accepts('n1', 0, 5)]);
  });

  it('a pre-prepare that a traitor passes on may be ignored: its digest is signed, but not its batch', async () => {
    const passedOn = [
      ...proposes(4, ['n3']),
      accepts('n3', 0, 4),
      send('n3', 'n2', prePrepare(0, 4)),
      receive('n2', 'n3', prePrepare(0, 4)),
      next('n2'),
    ];
    await diverges('AcceptPrePrepare', passedOn, 'only to accept digest d4 at sequence number 4');
    await steps([turns('n3'), ...passedOn]);
    await steps([turns('n1'), ...passedOn]);
  });

  it('a primary assigns the next sequence number, and proposes only requests of clients', async () => {
    await diverges('PrePrepare', [accepts('n1', 0, 5)], 'only the next sequence number, 4, because it is the primary');
    await diverges(
      'PrePrepare',
      [accepts('n1', 0, 4), accepts('n1', 0, 6)],
      'only the next sequence number, 5, because it is the primary',
    );
    await diverges('PrePrepare', [accepts('n1', 0, 4, 'null', [])], 'only requests from clients');
    await steps([...IN_VIEW_1, accepts('n2', 1, 4)]);
    await diverges(
      'PrePrepare',
      [...IN_VIEW_1, accepts('n2', 1, 5)],
      'only the next sequence number, 4, because it is the primary',
    );
    await steps([init('n1', { ...OVER, slots: [slot(3, 0, { view: 0, digest: 'd3' })] }), accepts('n1', 0, 4)]);
  });

  it('a replica accepts exactly the pre-prepares with which a new view begins', async () => {
    const position = IN_VIEW_1.findIndex(isOf('n4', 'AcceptPrePrepare'));
    await diverges(
      'HandleNewView',
      withChanged(IN_VIEW_1, 'n4', 'AcceptPrePrepare', { digest: 'd33' }),
      'only digest d3, which the NEW-VIEW for view 1 assigns',
    );
    await diverges(
      'HandleNewView',
      [...IN_VIEW_1.filter((_, index) => index !== position), next('n4')],
      'accept all pre-prepares in the NEW-VIEW for view 1',
    );
  });

  it("a replica accepts an honest primary's valid pre-prepare before the next message", async () => {
    const proposal = proposes(4);
    await diverges('AcceptPrePrepare', [...proposal, next('n2')], 'only to accept digest d4 at sequence number 4');
    await steps([...proposal, next('n2')], { authentication: 'macs' });
    await steps([turns('n1'), ...proposal, next('n2')]);
    await steps([leaves('n2', 1), ...proposal, next('n2')]);
    await steps([...proposal, leaves('n2', 1), next('n2')]);
    await steps([...proposal, accepts('n2', 0, 4), receive('n2', 'n1', prePrepare(0, 4)), next('n2')]);
    await steps([...IN_VIEW_1, receive('n4', 'n1', prePrepare(0, 3)), next('n4')]);
  });

  it('a replica votes only for accepted digests: a primary with a pre-prepare, a backup with a PREPARE', async () => {
    await diverges('PrePrepare', [send('n1', 'n2', prePrepare(0, 4))], 'only votes for what it had accepted');
    await diverges(
      'PrePrepare',
      [...proposes(4), accepts('n2', 0, 4), send('n2', 'n3', prePrepare(0, 4, 'd4', 'n2'))],
      'no pre-prepare from n2 in view 0, whose primary is n1',
    );
    await diverges(
      'AcceptPrePrepare',
      [...proposes(4), send('n2', 'n3', prepare('n2', 0, 4)), accepts('n2', 0, 4)],
      'only votes for what it had accepted',
    );
    await diverges(
      ['AcceptPrePrepare', 'SendAgain'],
      [...proposes(4), send('n1', 'n3', prepare('n1', 0, 4))],
      'no PREPARE from n1 in view 0, whose primary is n1',
    );
    // Checkpoint 4 became stable while the PREPARE for sequence number 3 waited for the disk.
    await steps([...orders(4), send('n2', 'n3', prepare('n2', 0, 3))]);
  });
});

describe('HandlePrepare and HandleCommit', () => {
  const four = orders(4);

  it('a request prepares with the accepted pre-prepare of the primary and PREPAREs of 2f backups', async () => {
    const upTo = until(four, 'n2', 'Prepared');
    await steps(upTo);
    await diverges(
      'HandlePrepare',
      withChanged(upTo, 'n2', 'Prepared', { by: ['n2', 'n3', 'n4'] }),
      'only with the pre-prepare of n1',
    );
    await diverges(
      'HandlePrepare',
      withChanged(upTo, 'n2', 'Prepared', { by: ['n1', 'n2'] }),
      'only with PREPAREs from 2 backups',
    );
    await diverges(
      'HandlePrepare',
      withChanged(upTo, 'n2', 'Prepared', { by: ['n1', 'n2', 'n2'] }),
      'only with PREPAREs from 2 backups',
    );
    await diverges(
      'HandlePrepare',
      withChanged(upTo, 'n2', 'Prepared', { by: ['n1', 'n2', 'n4'] }),
      'it received none from n4',
    );
    await diverges(
      'HandlePrepare',
      withChanged(upTo, 'n2', 'Prepared', { by: ['n1', 'n2', 'n9'] }),
      'it received none from n9',
    );
    await diverges(
      'HandlePrepare',
      withChanged(upTo, 'n2', 'Prepared', { digest: 'd44' }),
      'only digest d4, which it had accepted, not d44',
    );
    await diverges(
      'HandlePrepare',
      withChanged(upTo, 'n2', 'Prepared', { sequence: 5 }),
      'nothing, because it had accepted no pre-prepare',
    );
    await diverges('HandlePrepare', [...upTo, upTo.at(-1) as Line], 'nothing, because it had already prepared');
    await diverges(
      'HandlePrepare',
      [...upTo.slice(0, -1), leaves('n2', 1), upTo.at(-1) as Line],
      'nothing before view 1 begins',
    );
  });

  it('a request prepares as soon as it can, even if the votes arrive before the pre-prepare', async () => {
    const upTo = until(four, 'n2', 'Prepared').slice(0, -1);
    await diverges('HandlePrepare', [...upTo, next('n2')], 'only to prepare sequence number 4 in view 0');
    const early = [...proposes(4, ['n3', 'n4']), accepts('n3', 0, 4), accepts('n4', 0, 4)];
    const votes = ['n3', 'n4'].flatMap((node) => multicast(node, prepare(node, 0, 4), ['n2']));
    const late = [receive('n2', 'n1', prePrepare(0, 4)), accepts('n2', 0, 4)];
    await diverges(
      'HandlePrepare',
      [...early, ...votes, ...late, next('n2')],
      'only to prepare sequence number 4 in view 0',
    );
    await steps([...early, ...votes, ...late, prepares('n2', 0, 4, ['n1', 'n2', 'n3', 'n4']), next('n2')]);
  });

  it('a replica may ignore contradictory votes, and votes that arrive too early', async () => {
    const accepted = [...proposes(4), accepts('n2', 0, 4)];
    const vote = receive('n2', 'n4', prepare('n4', 0, 4));
    await diverges('HandlePrepare', [turns('n4'), ...accepted, vote, next('n2')]);
    await steps([turns('n4'), ...accepted, receive('n2', 'n4', prepare('n4', 0, 4, 'other')), vote, next('n2')]);
    await steps([turns('n4'), ...accepted, receive('n2', 'n4', prepare('n4', 1, 4)), vote, next('n2')]);
    await steps([turns('n4'), ...accepted, vote, leaves('n2', 1), next('n2')]);
    await steps([turns('n4'), ...accepted, receive('n2', 'n4', commit('n4', 0, 4)), next('n2')]);
  });

  it('a replica sends a COMMIT only for a prepared request', async () => {
    const upTo = until(four, 'n2', 'Prepared').slice(0, -1);
    await diverges(
      'HandlePrepare',
      [...upTo, send('n2', 'n1', commit('n2', 0, 4))],
      'only votes for what it had prepared',
    );
  });

  it('a request commits once it has prepared and the replica has received COMMITs of a quorum', async () => {
    const upTo = until(four, 'n2', 'CommittedLocal');
    await steps(upTo);
    await diverges(
      'HandleCommit',
      withChanged(upTo, 'n2', 'CommittedLocal', { by: ['n1', 'n2'] }),
      'only with COMMITs from 3 replicas',
    );
    await diverges(
      'HandleCommit',
      withChanged(upTo, 'n2', 'CommittedLocal', { by: ['n1', 'n2', 'n1'] }),
      'only with COMMITs from 3 replicas',
    );
    await diverges(
      'HandleCommit',
      withChanged(upTo, 'n2', 'CommittedLocal', { by: ['n1', 'n2', 'n4'] }),
      'it received none from n4',
    );
    await diverges('HandleCommit', withChanged(upTo, 'n2', 'CommittedLocal', { digest: 'd44' }), 'only digest d4');
    await diverges(
      'HandleCommit',
      withChanged(upTo, 'n2', 'CommittedLocal', { sequence: 5 }),
      'nothing, because it had accepted no pre-prepare',
    );
    await diverges('HandleCommit', [...upTo, upTo.at(-1) as Line], 'nothing, because it had already committed');
    const others4 = orders(4, { among: ['n1', 'n3', 'n4'], committing: [] });
    const heard = ['n1', 'n3', 'n4'].map((node) => receive('n2', node, commit(node, 0, 4)));
    const unprepared = [receive('n2', 'n1', prePrepare(0, 4)), accepts('n2', 0, 4), ...heard];
    const committed = commits('n2', 0, 4, ['n1', 'n3', 'n4']);
    await diverges('HandleCommit', [...others4, ...unprepared, committed], 'nothing, because it had not prepared this');
    await diverges('HandleCommit', [...upTo.slice(0, -1), next('n2')], 'only to commit sequence number 4 in view 0');
  });
});

describe('Execute', () => {
  const four = orders(4, { checkpoints: false, committing: ['n2'] });
  const committed = four.slice(0, four.findIndex(isOf('n2', 'Execute')));

  it('a replica executes committed batches, in order and completely', async () => {
    await steps([...committed, executes('n2', 0, 4), takes('n2', 4)]);
    await diverges('Execute', [executes('n2', 0, 4), takes('n2', 4)], 'only what has committed at this replica');
    await diverges(
      'Execute',
      [...committed, executes('n2', 0, 4, { digest: 'd44' }), takes('n2', 4)],
      'only what has committed at this replica',
    );
    await diverges('Execute', [...committed, executes('n2', 0, 5)], 'only sequence number 4');
    await diverges('Execute', [executes('n2', 0, 3)], 'only sequence number 4');
    await diverges(
      'Execute',
      [...committed, executes('n2', 0, 4, { requests: [] }), takes('n2', 4)],
      'only the 1 request of the batch',
    );
    await diverges(
      'Execute',
      [...committed, executes('n2', 0, 4, { requests: requestsOf('d5') }), takes('n2', 4)],
      'only the 1 request of the batch',
    );
    await steps([...committed, executes('n2', 0, 4, { requests: [], skipped: requestsOf('d4') }), takes('n2', 4)]);
  });

  it('a replica executes a batch and takes its checkpoint as soon as it can', async () => {
    await diverges('Execute', [...committed, next('n2')], 'only to execute sequence number 4');
    await diverges('Execute', [...committed, executes('n2', 0, 4), next('n2')], 'only to take checkpoint 4');
    await steps([...committed, executes('n2', 0, 4), takes('n2', 4), next('n2')]);
  });

  it('a replica waits until it has received the batch', async () => {
    const unknown = withChanged(committed, 'n2', 'AcceptPrePrepare', { requests: null });
    await diverges('Execute', [...unknown, executes('n2', 0, 4), takes('n2', 4)], 'nothing before it has the batch');
    await steps([...unknown, next('n2')]);
    const batch = receive('n2', 'n3', { type: 'Batch', requests: requestsOf('d4') });
    await steps([...unknown, batch, learns('n2', 'd4'), executes('n2', 0, 4), takes('n2', 4)]);
    await diverges('Execute', [...unknown, batch, learns('n2', 'd4'), next('n2')], 'only to execute sequence number 4');
  });

  it('AcceptBatch: a replica accepts a batch from the last message, for a digest that it has accepted', async () => {
    const unknown = withChanged(committed, 'n2', 'AcceptPrePrepare', { requests: null });
    const batch = (digest: string) => receive('n2', 'n3', { type: 'Batch', requests: requestsOf(digest) });
    await diverges('AcceptBatch', [...unknown, learns('n2', 'd4')], 'only the batch in the last message');
    await diverges(
      'AcceptBatch',
      [...unknown, batch('d4'), next('n2'), learns('n2', 'd4')],
      'only the batch in the last message',
    );
    await diverges('AcceptBatch', [...unknown, batch('d5'), learns('n2', 'd4')], 'only the batch in the last message');
    await diverges('AcceptBatch', [...unknown, batch('d5'), learns('n2', 'd5')], 'only batches that it has accepted');
    await steps([
      ...unknown,
      receive('n2', 'n3', prePrepare(0, 4)),
      learns('n2', 'd4'),
      executes('n2', 0, 4),
      takes('n2', 4),
    ]);
  });
});

describe('a batch that came for a sequence number below the stable checkpoint', () => {
  const again = (before: readonly Line[], after: readonly Line[]): Line[] => [
    turns('n1'),
    ...[...before, ...orders(4), ...after],
    ...orders(5, { digest: 'd3', proposed: false, among: BACKUPS, committing: ['n2'] }),
  ];
  const accepted = BACKUPS.flatMap((node) => [
    receive(node, 'n1', prePrepare(0, 5, 'd3')),
    accepts(node, 0, 5, 'd3', null),
  ]);

  it('is forgotten', () => diverges('Execute', again([], accepted), 'nothing before it has the batch'));

  it('stays if a later sequence number needs it', () => steps(again(accepted, [])));
});

describe('checkpoints', () => {
  const four = orders(4);

  it('Execute: a replica takes one checkpoint of its current state after every K-th sequence number', async () => {
    await diverges('Execute', [takes('n2', 2)], 'only a checkpoint of its current state, at sequence number 3');
    await diverges('Execute', [takes('n2', 3)], 'a checkpoint only after every 2 sequence numbers');
    const taken = until(four, 'n2', 'TakeCheckpoint');
    await diverges('Execute', [...taken, taken.at(-1) as Line], 'nothing, because it already has that checkpoint');
  });

  it('Execute: a replica sends CHECKPOINTs only for checkpoints that it has', async () => {
    await diverges('Execute', [send('n2', 'n3', checkpoint('n2', 4))], 'only CHECKPOINTs for checkpoints that it has');
    const taken = until(four, 'n2', 'TakeCheckpoint');
    await diverges(
      'Execute',
      [...taken, send('n2', 'n3', checkpoint('n2', 4, 'other'))],
      'only digest state 4 for checkpoint 4',
    );
    await diverges('Execute', [send('n2', 'n3', checkpoint('n2', 2, 'other'))], 'only digest state 2 for checkpoint 2');
    await steps([send('n2', 'n3', checkpoint('n2', 2))]);
    await steps([
      ...taken,
      init('n2', {
        ...OVER,
        slots: [3, 4].map((sequence) => slot(sequence, 0, { view: 0, digest: digestOf(sequence) })),
      }),
      send('n2', 'n3', checkpoint('n2', 4)),
    ]);
  });

  it('HandleCheckpoint: a checkpoint becomes stable with equal CHECKPOINTs of a quorum', async () => {
    const upTo = until(four, 'n2', 'StabilizeCheckpoint');
    await steps(upTo);
    const but = (over: object) => withChanged(upTo, 'n2', 'StabilizeCheckpoint', over);
    await diverges('HandleCheckpoint', but({ by: ['n1', 'n2'] }), 'only with CHECKPOINTs from 3 replicas');
    await diverges('HandleCheckpoint', but({ by: ['n1', 'n2', 'n2'] }), 'only with CHECKPOINTs from 3 replicas');
    await diverges('HandleCheckpoint', but({ by: ['n1', 'n2', 'n4'] }), 'it received none from n4');
    await diverges('HandleCheckpoint', but({ by: ['n1', 'n2', 'n9'] }), 'it received none from n9');
    await diverges(
      'HandleCheckpoint',
      but({ digest: 'other' }),
      'only digest state 4, which it has for that checkpoint',
    );
    await diverges('HandleCheckpoint', [...upTo, upTo.at(-1) as Line], 'only checkpoints above 4');
    await diverges('HandleCheckpoint', [stabilizes('n2', 4, ['n1', 'n3', 'n4'])], 'only a checkpoint that it has');
  });

  it('HandleCheckpoint: a checkpoint becomes stable as soon as it can', async () => {
    const upTo = until(four, 'n2', 'StabilizeCheckpoint').slice(0, -1);
    await diverges('HandleCheckpoint', [...upTo, next('n2')], 'only to declare checkpoint 4 stable');
    // With n3 as a traitor, the step is not required: n3 may have sent another digest earlier, when the checkpoint was
    // too far ahead to be counted.
    await steps([turns('n3'), ...upTo, next('n2')]);
    // The CHECKPOINTs arrive before n2 has taken the checkpoint itself.
    const early = [
      ...until(orders(4, { among: ['n1', 'n3', 'n4'] }), 'n4', 'StabilizeCheckpoint'),
      ...['n1', 'n3'].map((node) => receive('n2', node, checkpoint(node, 4))),
      ...four.filter(
        ([node, step]) => node === 'n2' && step.name !== 'StabilizeCheckpoint' && typeOf([node, step]) !== 'Checkpoint',
      ),
    ];
    await diverges('HandleCheckpoint', [...early, next('n2')], 'only to declare checkpoint 4 stable');
  });

  it('InstallState: a replica installs only a later state that a quorum has signed', async () => {
    const ahead = ['n1', 'n2', 'n3'];
    const behind = orders(4, { among: ahead });
    const chunk = (authors: string[]) => receive('n4', 'n1', stateChunk(4, authors));
    await steps([...behind, chunk(ahead), installs('n4', 4), stabilizes('n4', 4, ahead)]);
    await diverges(
      'InstallState',
      [...behind, installs('n4', 4)],
      'only a state that 3 replicas have signed; it had received signatures from 0',
    );
    await diverges(
      'InstallState',
      [...behind, chunk(['n1', 'n2']), installs('n4', 4)],
      'only a state that 3 replicas have signed; it had received signatures from 2',
    );
    await diverges(
      'InstallState',
      [...behind, chunk(ahead), installs('n4', 4, { digest: 'other' })],
      'only a state that 3 replicas have signed; it had received signatures from 0',
    );
    await diverges(
      'InstallState',
      [receive('n4', 'n1', stateChunk(2)), installs('n4', 2)],
      'only a state after sequence number 3',
    );
  });
});

describe('view changes', () => {
  const toward = (node: string, view: number, message: object = viewChange(node, view, 2, [claim(3, 0)])) => [
    leaves(node, view),
    ...multicast(node, message, []),
  ];

  it('ViewChange: a replica moves only to later views', async () => {
    await diverges('ViewChange', [leaves('n2', 1), leaves('n2', 1)], 'only views after 1');
    await diverges('ViewChange', [leaves('n2', 0)], 'only views after 0');
    await steps([leaves('n2', 1), leaves('n2', 2)]);
  });

  it('HandleViewChange: a replica skips views only if f+1 others have asked for the later view', async () => {
    const asked = (node: string, view: number) => [
      ...toward(node, view).map((line) => line),
      receive('n2', node, viewChange(node, view, 2, [claim(3, 0)])),
    ];
    const skips = 'only view 1, or a later view for which it received 2 VIEW-CHANGEs';
    await diverges('HandleViewChange', [leaves('n2', 2)], skips);
    const two = (node: string) => [leaves(node, 1), ...asked(node, 2)];
    await diverges('HandleViewChange', [...two('n3'), leaves('n2', 2)], skips);
    await steps([...two('n3'), ...two('n4'), leaves('n2', 2)]);
    await diverges('HandleViewChange', [...two('n3'), ...two('n4'), leaves('n2', 3)], skips);
  });

  it('HandleViewChange: a replica joins a view change of f+1 honest replicas', async () => {
    const asked = ['n3', 'n4'].flatMap((node) => [
      ...toward(node, 1),
      receive('n1', node, viewChange(node, 1, 2, [claim(3, 0)])),
    ]);
    await diverges('HandleViewChange', [...asked, next('n1')], 'only to join the view change');
    await steps([...asked, leaves('n1', 1), next('n1')]);
    await steps([turns('n3'), ...asked, next('n1')]);
    await steps([...asked.slice(0, asked.length / 2), next('n1')]);
  });

  it('ViewChange: a VIEW-CHANGE has the checkpoint and prepared requests from when the replica left its view', async () => {
    await steps(toward('n2', 1));
    const tells = (message: object) => toward('n2', 1, message);
    await diverges(
      'ViewChange',
      tells(viewChange('n2', 1, 0, [claim(3, 0)])),
      'ViewChange (for view 1 by n2, checkpoint 2,',
    );
    await diverges('ViewChange', tells(viewChange('n2', 1, 4)), 'only a VIEW-CHANGE with checkpoint 2');
    await diverges('ViewChange', tells(viewChange('n2', 1, 2)), 'checkpoint 2, prepared 3:d3 in view 0)');
    await diverges(
      'ViewChange',
      tells(viewChange('n2', 1, 2, [claim(3, 0), claim(4, 0)])),
      'checkpoint 2, prepared 3:d3 in view 0)',
    );
    await diverges(
      'ViewChange',
      tells(viewChange('n2', 1, 2, [claim(3, 0, 'd33')])),
      'checkpoint 2, prepared 3:d3 in view 0)',
    );
    await diverges(
      'ViewChange',
      tells(viewChange('n2', 1, 2, [claim(3, 1)])),
      'checkpoint 2, prepared 3:d3 in view 0)',
    );
    await diverges(
      'ViewChange',
      multicast('n2', viewChange('n2', 1, 2, [claim(3, 0)]), []),
      'no ViewChange, because none of its steps produced that message',
    );
    // After a restart, a replica sends a VIEW-CHANGE with what it recovered.
    await steps([
      ...toward('n2', 1),
      init('n2', { ...OVER, view: 1, active: false, slots: [slot(3, 0, { view: 0, digest: 'd3' })] }),
      ...multicast('n2', viewChange('n2', 1, 2, [claim(3, 0)]), []),
    ]);
  });

  it('ViewChange: with MACs, a VIEW-CHANGE also lists everything that had pre-prepared', async () => {
    const proposed = [...proposes(4), accepts('n2', 0, 4)];
    const q = [3, 4].map((sequence) => ({ sequence, digest: digestOf(sequence), view: 0 }));
    const bare = { ...claim(3, 0), proof: null } as never;
    const tells = (prePrepared: object[]) => [
      ...proposed,
      ...toward('n2', 1, viewChange('n2', 1, 2, [bare], { prePrepared })),
    ];
    const macs = { authentication: 'macs' } as const;
    const due = 'pre-prepared 3:d3 in view 0; 4:d4 in view 0)';
    await steps(tells(q), macs);
    await diverges('ViewChange', tells(q.slice(1)), due, macs);
    await diverges('ViewChange', tells(q.map((each) => ({ ...each, view: each.view + 1 }))), due, macs);
    await diverges('ViewChange', tells([...q, { sequence: 5, digest: 'd5', view: 0 }]), due, macs);
    await diverges(
      'ViewChange',
      toward('n2', 1, viewChange('n2', 1, 2, [claim(3, 0)], { prePrepared: q.slice(0, 1) })),
      'checkpoint 2, prepared 3:d3 in view 0)',
    );
  });
});

describe('new views', () => {
  const changes = BACKUPS.map((node) => viewChange(node, 1, 2, [claim(3, 0)]));
  const primary = primaryOf(1);
  const left = BACKUPS.flatMap((node, index) => [leaves(node, 1), ...multicast(node, changes[index] as object, [])]);
  const asked = ['n3', 'n4'].map((node, index) => receive(primary, node, changes[index + 1] as object));
  const begins = [enters(primary, 1, 2, THIRD), accepts(primary, 1, 3)];
  const tells = (message: object) => [...left, ...asked, ...begins, ...multicast(primary, message, [])];

  it('NewView: a primary begins its view as soon as it has VIEW-CHANGEs of a quorum', async () => {
    await steps(tells(newView(1, changes, THIRD)));
    await diverges('NewView', [...left, ...asked.slice(0, 1), ...begins], 'only with VIEW-CHANGEs from 3 replicas');
    await diverges('NewView', [...left, ...asked, next(primary)], 'only to begin view 1');
    await steps([turns('n3'), ...left, ...asked, next(primary)]);
    await diverges(
      'NewView',
      [enters('n2', 0, 0)].map(([node, step]): Line => [node === 'n2' ? 'n1' : node, step]),
      'only views after 0',
    );
  });

  it('NewView: a NEW-VIEW has the VIEW-CHANGEs that its primary received and the pre-prepares that follow', async () => {
    await diverges(
      'NewView',
      tells(newView(1, changes, [{ sequence: 3, digest: 'd33' }])),
      'only a NEW-VIEW with the checkpoint and pre-prepares that began view 1',
    );
    await diverges(
      'NewView',
      tells(newView(1, changes.slice(1), THIRD)),
      'only a valid NEW-VIEW; it has 2 VIEW-CHANGEs and needs 3',
    );
    const other = [changes[0], changes[1], viewChange('n4', 1, 2)] as object[];
    await diverges('NewView', tells(newView(1, other, THIRD)), 'it did not receive the VIEW-CHANGE listed for n4');
    const own = [viewChange('n2', 1, 2), changes[1], changes[2]] as object[];
    await diverges('NewView', tells(newView(1, own, THIRD)), 'with the VIEW-CHANGE that n2 itself made');
    await diverges(
      'NewView',
      [...left, ...multicast(primary, newView(1, changes, THIRD), [])],
      'only a NEW-VIEW of the view that it has begun',
    );
    await diverges(
      'NewView',
      [...left, ...multicast('n3', newView(1, changes, THIRD, 'n3'), [])],
      'only a pre-prepare from n2, the primary of view 1; this one is from n3',
    );
  });

  it('NewView: a NEW-VIEW may have the first VIEW-CHANGE of a traitor, however many others the traitor sends', async () => {
    const told = multicast(primary, newView(1, changes, THIRD), []);
    const other = (index: number) => receive(primary, 'n4', viewChange('n4', index + 2, 2));
    const others = Array.from({ length: 17 }, (_, index) => other(index));
    const same = Array.from({ length: 17 }, () => other(0));
    for (const later of [others, same]) {
      await steps([turns('n4'), ...left, ...asked, ...later, ...begins, ...told]);
      await steps([turns('n4'), ...left, ...asked, ...begins, ...told, ...later, ...told]);
    }
    // n4 did not send this VIEW-CHANGE. The checker notices that only while it remembers every distinct one that n4
    // sent.
    const unknown = multicast(
      primary,
      newView(1, [changes[0], changes[1], viewChange('n4', 1, 2)] as object[], THIRD),
      [],
    );
    await steps([turns('n4'), ...left, ...asked, ...others, ...begins, ...unknown]);
    await diverges(
      'NewView',
      [turns('n4'), ...left, ...asked, ...same, ...begins, ...unknown],
      'it did not receive the VIEW-CHANGE listed for n4',
    );
  });

  it('NewView: the pre-prepares (O) follow from the VIEW-CHANGEs (V)', async () => {
    const fourth = { sequence: 4, digest: 'null' };
    const more = [...THIRD, fourth];
    const lines = [
      ...left,
      ...asked,
      enters(primary, 1, 2, more),
      accepts(primary, 1, 3),
      accepts(primary, 1, 4, 'null', []),
      ...multicast(primary, newView(1, changes, more), []),
    ];
    await diverges('NewView', lines, 'only a valid NEW-VIEW; it has 2 pre-prepares instead of 1');
  });

  const told = (message: object, stable = 2, proposals = THIRD): Line[] => [
    ...left,
    receive('n3', 'n2', message),
    enters('n3', 1, stable, proposals),
    ...proposals.map(({ sequence, digest }) => accepts('n3', 1, sequence, digest)),
  ];

  it('HandleNewView: a backup enters a view exactly as a valid NEW-VIEW of its primary describes it', async () => {
    const whole = newView(1, changes, THIRD);
    await steps([...tells(whole), ...told(whole).slice(left.length)]);
    const traitor = (message: object, stable?: number, proposals?: typeof THIRD) => [
      turns('n2'),
      ...told(message, stable, proposals),
    ];
    const heard = 'only with the content of a NEW-VIEW from n2';
    await diverges('HandleNewView', [...left, enters('n3', 1, 2, THIRD), accepts('n3', 1, 3)], heard);
    await diverges('HandleNewView', traitor(whole, 0), heard);
    await diverges('HandleNewView', traitor(whole, 2, [{ sequence: 3, digest: 'd33' }]), heard);
    await diverges('HandleNewView', [turns('n4'), ...told(newView(1, changes, THIRD, 'n4'))], heard);
    await diverges('HandleNewView', [...IN_VIEW_1, enters('n3', 1, 2, THIRD)], 'only views after 1');
    await diverges('HandleNewView', traitor(newView(1, changes.slice(1), THIRD)), 'it has 2 VIEW-CHANGEs and needs 3');
    await diverges(
      'HandleNewView',
      traitor(newView(1, [...changes.slice(1), changes[1] as object], THIRD)),
      'two of its VIEW-CHANGEs are from one replica',
    );
    await diverges('HandleNewView', traitor(newView(1, changes, []), 2, []), 'it has 0 pre-prepares instead of 1');
    const [first, second] = changes as [object, object];
    const unproved = (over: object) => newView(1, [first, second, { ...changes[2], ...over }], THIRD);
    await diverges(
      'HandleNewView',
      traitor(unproved({ proof: [] })),
      'in the VIEW-CHANGE of n4 that it contains, the certificate of checkpoint 2 is not valid',
    );
    await diverges(
      'HandleNewView',
      traitor(unproved({ proof: ['n1', 'n2', 'n2'].map((node) => checkpoint(node, 2)) })),
      'the certificate of checkpoint 2 is not valid',
    );
    await diverges(
      'HandleNewView',
      traitor(unproved({ proof: ['n1', 'n2', 'n3'].map((node, index) => checkpoint(node, 2, `state ${index}`)) })),
      'the certificate of checkpoint 2 is not valid',
    );
    const claims = (change: (proof: { prePrepare: object; prepares: object[] }) => object) => {
      const { proof, ...rest } = claim(3, 0);
      return { prepared: [{ ...rest, proof: change(proof) }] };
    };
    const [one, two] = claim(3, 0).proof.prepares as [object, object];
    const badly = 'the certificate of sequence number 3, prepared in view 0, is not valid';
    await diverges(
      'HandleNewView',
      traitor(unproved(claims(({ prePrepare }) => ({ prePrepare, prepares: [one] })))),
      badly,
    );
    await diverges(
      'HandleNewView',
      traitor(unproved(claims(({ prePrepare }) => ({ prePrepare, prepares: [one, one] })))),
      badly,
    );
    await diverges(
      'HandleNewView',
      traitor(unproved(claims(({ prePrepare }) => ({ prePrepare, prepares: [one, { ...two, digest: 'x' }] })))),
      badly,
    );
    await diverges(
      'HandleNewView',
      traitor(unproved(claims(({ prePrepare }) => ({ prePrepare, prepares: [one, { ...prePrepare }] })))),
      badly,
    );
    await diverges(
      'HandleNewView',
      traitor(unproved(claims(() => ({ prePrepare: one, prepares: [two, one] })))),
      badly,
    );
    await diverges('HandleNewView', traitor(unproved({ prepared: [{ ...claim(3, 0), proof: null }] })), badly);
  });

  it('HandleNewView: with MACs, a quorum of VIEW-CHANGEs must not contradict the pre-prepares', async () => {
    const macs = { authentication: 'macs' } as const;
    const bare = (sequence: number, digest = digestOf(sequence), view = 0) =>
      ({ sequence, view, digest, proof: null }) as never;
    const q = (...digests: string[]) => ({ prePrepared: digests.map((digest) => ({ sequence: 3, digest, view: 0 })) });
    const change = (node: string, claims: never[], over: object) => viewChange(node, 1, 2, claims, over);
    const enters3 = (v: object[], proposals: typeof THIRD) => [
      ...[turns('n2'), turns('n4'), turns('n1'), leaves('n3', 1), receive('n3', 'n2', newView(1, v, proposals))],
      ...[
        enters('n3', 1, 2, proposals),
        ...proposals.map(({ sequence, digest }) => accepts('n3', 1, sequence, digest)),
      ],
    ];
    const agreed = BACKUPS.map((node) => change(node, [bare(3)], q('d3')));
    await steps(enters3(agreed, THIRD), macs);
    const nothing = BACKUPS.map((node) => change(node, [], q('d3')));
    await steps(enters3(nothing, []), macs);
    const oneSays = [change('n2', [bare(3)], q('d3')), change('n3', [], q('d3')), change('n4', [], q())];
    await steps(enters3(oneSays, THIRD), macs);
    const bad = 'its VIEW-CHANGEs do not justify digest d3 at sequence number 3';
    const alone = [change('n2', [bare(3)], q('d3')), change('n3', [], q()), change('n4', [], q())];
    await diverges('HandleNewView', enters3(alone, THIRD), bad, macs);
    const torn = [
      change('n2', [bare(3)], q('d3')),
      change('n3', [bare(3, 'd33')], q('d3', 'd33')),
      change('n4', [], q()),
    ];
    await diverges('HandleNewView', enters3(torn, THIRD), bad, macs);
    const nulls = [{ sequence: 3, digest: 'null' }];
    await diverges(
      'HandleNewView',
      enters3(oneSays, nulls),
      'its VIEW-CHANGEs do not justify digest null at sequence number 3',
      macs,
    );
    await diverges('HandleNewView', enters3(agreed, []), 'it has 0 pre-prepares instead of 1', macs);
    await diverges(
      'HandleNewView',
      enters3(agreed, [{ sequence: 4, digest: 'd3' }]),
      'it has a pre-prepare for sequence number 4 instead of 3',
      macs,
    );
    await diverges('HandleNewView', enters3(agreed.slice(1), THIRD), 'it has 2 VIEW-CHANGEs and needs 3', macs);
    await diverges(
      'HandleNewView',
      enters3([...agreed.slice(1), agreed[1] as object], THIRD),
      'two of its VIEW-CHANGEs are from one replica',
      macs,
    );
    await diverges(
      'HandleNewView',
      enters3([...agreed.slice(1), viewChange('n2', 2, 2, [bare(3)])], THIRD),
      'one of its VIEW-CHANGEs is for view 2, not 1',
      macs,
    );
    // The request that prepared may be the null request.
    const carriedNull = BACKUPS.map((node) => change(node, [bare(3, 'null')], q('null')));
    await steps(enters3(carriedNull, nulls), macs);
  });

  it('HandleNewView: a backup enters the view of an honest primary before the next message', async () => {
    const whole = newView(1, changes, THIRD);
    const lines = [...tells(whole), receive('n3', 'n2', whole)];
    await diverges('HandleNewView', [...lines, next('n3')], 'only to enter view 1');
    await steps([turns('n2'), ...lines, next('n3')]);
    await steps([...lines, leaves('n3', 2), next('n3')]);
    await steps([...IN_VIEW_1, receive('n3', 'n2', whole), next('n3')]);
  });
});

describe('Recover', () => {
  const found = (over: object = {}) => init('n2', { ...OVER, slots: [slot(3, 0, { view: 0, digest: 'd3' })], ...over });

  it('a restarted replica finds the digests that it had voted for', async () => {
    await steps([found()]);
    await diverges(
      'Recover',
      [found({ slots: [] })],
      'with the vote that it had sent: digest d3 at sequence number 3, accepted in view 0 or later',
    );
    await diverges(
      'Recover',
      [found({ slots: [slot(3, 0, null)] })],
      'at sequence number 3, prepared in view 0 or later',
    );
    await diverges(
      'Recover',
      [found({ slots: [slot(3, 0, { view: 0, digest: 'd3' }, 'd33')] })],
      'with the vote that it had sent: digest d3 at sequence number 3',
    );
    await steps([...proposes(4), accepts('n2', 0, 4), found()]);
    const voted = [...proposes(4), accepts('n2', 0, 4), ...multicast('n2', prepare('n2', 0, 4), [])];
    await diverges(
      'Recover',
      [...voted, found()],
      'with the vote that it had sent: digest d4 at sequence number 4, accepted in view 0',
    );
    await steps([...voted, found({ slots: [slot(3, 0, { view: 0, digest: 'd3' }), slot(4, 0)] })]);
    // The votes from before an earlier restart count too.
    await diverges(
      'Recover',
      [found(), found({ slots: [] })],
      'with the vote that it had sent: digest d3 at sequence number 3',
    );
  });

  it('a restarted replica finds at least the view and the checkpoint that it had announced', async () => {
    const told = [leaves('n2', 1), ...multicast('n2', viewChange('n2', 1, 2, [claim(3, 0)]), [])];
    await steps([...told, found({ view: 1, active: false })]);
    await diverges('Recover', [...told, found()], 'only view 1 or a later one');
    await steps([leaves('n2', 1), found()]);
    const slots = [slot(3, 0, { view: 0, digest: 'd3' })];
    await diverges(
      'Recover',
      [...told, init('n2', { view: 1, active: false, slots })],
      'only checkpoint 2 or a later one',
    );
    await steps([
      init('n2', { slots: [1, 2, 3].map((sequence) => slot(sequence, 0, { view: 0, digest: digestOf(sequence) })) }),
    ]);
  });
});

describe('repeated and relayed messages', () => {
  it('SendAgain: a replica repeats a vote only after a STATUS of its receiver', async () => {
    for (const vote of [prepare('n2', 0, 3), commit('n2', 0, 3)]) {
      await diverges(
        'SendAgain',
        [send('n2', 'n3', vote)],
        'not to repeat this message, because it had already sent the message to n3',
      );
      await steps([receive('n2', 'n3', status('n3')), send('n2', 'n3', vote)]);
      await diverges('SendAgain', [receive('n2', 'n3', status('n3')), send('n2', 'n3', vote), send('n2', 'n3', vote)]);
    }
    await diverges('SendAgain', [send('n1', 'n3', prePrepare(0, 3))]);
  });

  it('SendAgain: a replica passes on only pre-prepares that it has accepted', async () => {
    await steps([send('n2', 'n3', prePrepare(0, 3))]);
    await diverges('SendAgain', [send('n2', 'n3', prePrepare(0, 4))], 'only pre-prepares that it had accepted');
    await diverges('SendAgain', [send('n2', 'n3', prePrepare(0, 3, 'd33'))], 'only pre-prepares that it had accepted');
  });

  it('SendAgain: a replica passes on only the NEW-VIEW of a view that it has entered', async () => {
    const whole = newView(
      1,
      BACKUPS.map((node) => viewChange(node, 1, 2, [claim(3, 0)])),
      THIRD,
    );
    await steps([...IN_VIEW_1, send('n3', 'n1', whole)]);
    await steps([...IN_VIEW_1, leaves('n3', 2), send('n3', 'n1', whole)]);
    await diverges(
      'SendAgain',
      [...IN_VIEW_1, send('n3', 'n1', newView(1, [], []))],
      'only NEW-VIEWs of views that it had entered',
    );
    await diverges('SendAgain', [send('n3', 'n1', whole)], 'only NEW-VIEWs of views that it had entered');
  });

  it('Status: a STATUS has the view, stable checkpoint and last execution of its sender', async () => {
    const told = { view: 0, active: true, stable: 2, executed: 3 };
    await steps(multicast('n2', status('n2', told), []));
    for (const over of [{ view: 1 }, { active: false }, { stable: 0 }, { executed: 2 }]) {
      await diverges(
        'Status',
        multicast('n2', status('n2', { ...told, ...over }), []).slice(0, 1),
        'only a STATUS that says: in view 0',
      );
    }
  });
});

describe('ReceivedWasSent', () => {
  it('nobody can forge a message of an honest replica', async () => {
    const forged = [
      prePrepare(0, 9),
      prepare('n3', 0, 9),
      commit('n3', 0, 9),
      checkpoint('n3', 8),
      viewChange('n3', 5, 2),
      newView(6, [], []),
    ];
    for (const message of forged) {
      const author = (message as unknown as { replica: string }).replica;
      const heard = [receive('n4', 'n2', message)];
      await diverges('ReceivedWasSent', heard, `only messages that ${author} sent`);
      await steps([turns(author), ...heard]);
      await steps([...heard, turns(author)].reverse());
    }
  });

  it('every field of a message counts', async () => {
    const sent = [...proposes(4), accepts('n3', 0, 4), ...multicast('n3', prepare('n3', 0, 4), [])];
    await steps([...sent, receive('n2', 'n3', prepare('n3', 0, 4))].filter((line) => !isOf('n2', 'PrePrepare')(line)));
    const others4 = [
      prepare('n3', 1, 4),
      prepare('n3', 0, 5),
      prepare('n3', 0, 4, 'd44'),
      commit('n3', 0, 4),
      prepare('n4', 0, 4),
    ];
    for (const message of others4) {
      await diverges(
        'ReceivedWasSent',
        [...sent, receive('n2', 'n3', message)].filter((line) => !isOf('n2', 'PrePrepare')(line)),
      );
    }
  });

  it('a replica that restarted, or whose trace ends early, may have sent messages that its trace lacks', async () => {
    const heard = [...BEGINNING, receive('n4', 'n3', prepare('n3', 0, 9))];
    const events = eventsOf(heard);
    expect((await judgeEvents(events, { inOrder: false })).verdict).toBe('valid');
    expect((await judgeEvents(events, { inOrder: false })).facts.unobserved).toBe(1);
    const goesOn = eventsOf([...heard, turns('n3', null)]);
    expect((await judgeEvents(goesOn, { inOrder: false })).verdict).toBe('invalid');
    expect((await judgeEvents(goesOn, { inOrder: false, oneClock: false })).verdict).toBe('valid');
    const again = eventsOf([
      ...heard,
      init('n3', { ...OVER, slots: [slot(3, 0, { view: 0, digest: 'd3' })] }),
      turns('n3', null),
    ]);
    expect((await judgeEvents(again, { inOrder: false })).verdict).toBe('valid');
    expect((await judgeEvents(again)).verdict).toBe('invalid');
  });
});

describe('pbft-steps and traitors', () => {
  it('the steps of a traitor are not checked, even after it became honest again', async () => {
    const lies: Line[] = [
      accepts('n4', 3, 9, 'lie'),
      prepares('n4', 3, 9, [], 'lie'),
      commits('n4', 3, 9, [], 'lie'),
      executes('n4', 3, 9, { digest: 'lie' }),
      ...multicast('n4', commit('n4', 0, 4, 'lie')),
      ...multicast('n4', viewChange('n4', 9, 4)),
      leaves('n4', 7),
      enters('n4', 2, 0),
      takes('n4', 7),
      stabilizes('n4', 1, []),
      installs('n4', 1),
      learns('n4', 'x'),
      init('n4', { slots: [] }),
    ];
    await steps([turns('n4'), ...lies, turns('n4', null), ...lies, ...orders(4, { among: ['n1', 'n2', 'n3'] })]);
    await diverges('Execute', [turns('n4', null), takes('n4', 7)]);
    await diverges('Execute', [takes('n4', 7), turns('n4')]);
  });

  it('what a replica sent before it became a traitor counts as sent, although the traitor may contradict it later', async () => {
    const said = [...proposes(4), accepts('n3', 0, 4), ...multicast('n3', prepare('n3', 0, 4), [])];
    await steps(
      [...said, turns('n3'), receive('n4', 'n3', prepare('n3', 0, 4, 'lie'))]
        .filter((line) => !isOf('n2', 'PrePrepare')(line))
        .filter((line) => !isOf('n4', 'PrePrepare')(line)),
    );
  });

  it("a traitor's vote may count although the traitor sent more votes than the checker remembers", async () => {
    const noise = Array.from({ length: 20 }, (_, index) => receive('n2', 'n4', prepare('n4', 0, 4, `noise ${index}`)));
    const four = until(orders(4, { among: ['n1', 'n2', 'n4'] }), 'n2', 'Prepared');
    await steps([turns('n4'), ...noise, ...four]);
  });

  it('a checkpoint in the VIEW-CHANGE of a traitor does not raise the high watermark', async () => {
    const traitor = viewChange('n4', 1, 6, [], { proof: ['n1', 'n2', 'n3'].map((node) => checkpoint(node, 6)) });
    const lines = [
      turns('n4'),
      receive('n2', 'n4', traitor),
      turns('n1'),
      receive('n2', 'n1', prePrepare(0, 12)),
      accepts('n2', 0, 12),
    ];
    await diverges('AcceptPrePrepare', lines, 'only sequence numbers from 3 to 10');
  });
});

describe('coverage', () => {
  const reached = async (lines: readonly Line[]) => {
    const { coverage } = await judgeEvents(eventsOf([...BEGINNING, ...lines]));
    return Object.fromEntries(
      (coverage ?? []).filter(({ times }) => times > 0).map(({ name, times }) => [name, times]),
    );
  };

  it('counts exactly the situations that a trace reaches', async () => {
    expect(await reached([])).toEqual({
      'batch executed': 12,
      'checkpoint stable': 4,
      Recover: 4,
      PrePrepare: 3,
      AcceptPrePrepare: 9,
      HandlePrepare: 15,
      Prepared: 12,
      HandleCommit: 24,
      CommittedLocal: 12,
      Execute: 12,
      TakeCheckpoint: 4,
      HandleCheckpoint: 8,
      StabilizeCheckpoint: 4,
      'HandlePrepare: not IsAccepted': 12,
      'HandleCommit: not IsPrepared': 12,
      'HandleCheckpoint: not AboveLow': 4,
    });
    expect(await reached(IN_VIEW_1)).toMatchObject({
      'view change started': 3,
      'view entered': 3,
      'prepared batch carried into a view': 3,
    });
    expect(
      await reached([
        turns('n1'),
        turns('n1'),
        ...proposes(4),
        accepts('n2', 0, 4),
        receive('n2', 'n1', prePrepare(0, 4, 'x')),
      ]),
    ).toMatchObject({
      'replica turned traitor': 1,
      'two proposals for one sequence number': 1,
    });
    expect(
      await reached([
        leaves('n2', 1),
        leaves('n2', 2),
        init('n2', { ...OVER, view: 2, active: false, slots: [slot(3, 0, { view: 0, digest: 'd3' })] }),
      ]),
    ).toMatchObject({
      'consecutive view changes': 1,
      'replica restarted': 1,
      'restart between two views': 1,
      'restart with prepared batches': 1,
    });
  });

  const changes = BACKUPS.map((node) => viewChange(node, 1, 2, []));
  it.each([
    ['proposal of a backup', prePrepare(0, 4, 'x', 'n2'), prePrepare(1, 4, 'x', 'n2')],
    ['vote for another digest', prepare('n2', 0, 4, 'x'), prepare('n2', 0, 4)],
    ['checkpoint of another state', checkpoint('n2', 4, 'x'), checkpoint('n2', 4)],
    ['NEW-VIEW of a backup', newView(2, changes, [], 'n2'), newView(1, changes, [])],
    ['invalid NEW-VIEW', newView(1, changes.slice(1), []), newView(1, changes, [])],
  ])('counts the guard "%s" only if the traitor lies', async (guard, lie, truth) => {
    const told = (message: object) =>
      reached(
        [...orders(4), takes('n3', 4), turns('n2'), receive('n3', 'n2', message)].filter(
          ([, { name }]) => name !== 'StabilizeCheckpoint',
        ),
      );
    expect([(await told(lie))[guard], (await told(truth))[guard]]).toEqual([1, undefined]);
  });

  it('counts the situations at the beginning of a view', async () => {
    const proposals = [...THIRD, { sequence: 4, digest: 'null' }, { sequence: 5, digest: 'd5' }];
    const v = BACKUPS.map((node) => viewChange(node, 1, 2, [claim(3, 0), claim(5, 0)]));
    const begins = receive('n1', 'n2', newView(1, v, proposals));
    const accepted = [accepts('n1', 1, 3), accepts('n1', 1, 4, 'null', []), accepts('n1', 1, 5, 'd5', null)];
    const lines = [turns('n2'), ...proposes(4, []), begins, enters('n1', 1, 2, proposals), ...accepted];
    expect(await reached(lines)).toMatchObject({
      'view entered without a view change': 1,
      'view begins with another digest than accepted': 1,
      'null request in a gap': 1,
      'new view proposes an unknown batch': 1,
    });
    expect(await reached([turns('n3'), receive('n2', 'n3', viewChange('n3', 1, 2, [], { proof: [] }))])).toMatchObject({
      'invalid VIEW-CHANGE': 1,
    });
    expect(await reached([turns('n3'), receive('n2', 'n3', checkpoint('n3', 12))])).toMatchObject({
      'checkpoint above the watermarks': 1,
    });
  });
});

it("pbft-steps accepts the same trace if nodes' traces are read one after another", async () => {
  const events = eventsOf([...BEGINNING, ...IN_VIEW_1]);
  expect((await judgeEvents(nodeByNode(events), { inOrder: false })).verdict).toBe('valid');
});
