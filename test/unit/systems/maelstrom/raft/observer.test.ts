import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadCatalogue } from 'assay';
import type { CheckResult } from 'assay/plugin';
import { describe, expect, it, onTestFinished } from 'vitest';
import { checkTraceFiles } from '../../../../../src/run/recordings/check-trace-files.js';
import { parseMapping } from '../../../../../src/systems/messages/raft/mapping.js';
import { nightly } from '../../../../support/nightly.js';
import { rowsOf } from '../../../results/properties/rows.js';
import { brokenRules, Wire } from './wire.js';

/** n0 commits an entry that only it has. */
function commitsAlone(wire: Wire): Wire {
  wire.replicated().append('n0', 'n1', 1, [3, 1], [1], 4);
  return wire;
}

describe('a broken rule', () => {
  it('is a violation if it is a safety property, under the name that earlier releases gave it too', () => {
    const step =
      'n0 committed index 4 in term 1, which at most 1 of 3 nodes had acknowledged (raft-messages.ndjson, line 13)';
    expect(commitsAlone(new Wire()).conclude()).toMatchObject({
      verdict: 'invalid',
      summary: `The messages show a violation of Raft (CommitQuorum): ${step}.`,
      anomalies: [{ kind: 'CommitQuorum', formerKind: 'AdvanceCommitIndex' }],
    });
  });

  it('is otherwise a warning with its step, unless the user asked for the mapping', () => {
    const leadsAlone = (wire: Wire) => {
      wire.replicated().ask('n1', 'n0', 2, [3, 1]);
      wire.append('n1', 'n0', 2, [3, 1]);
      return wire.conclude();
    };
    const step = 'n1 led term 2 with at most 1 of 3 votes (raft-messages.ndjson, line 15)';
    expect(leadsAlone(new Wire())).toMatchObject({
      verdict: 'valid',
      caveat: 'warning',
      anomalies: [],
      summary: `Departure from BecomeLeader: ${step}. 6 messages break no safety property of Raft.`,
      facts: { 'warning: BecomeLeader': expect.stringContaining('According to the specification') },
    });
    expect(leadsAlone(new Wire({ mapping: {} }))).toMatchObject({
      verdict: 'invalid',
      summary: `The messages show a violation of Raft (BecomeLeader): ${step}.`,
    });
  });

  it('is found again, at the same line, in the saved log', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'assay-messages-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'trace.ndjson');
    writeFileSync(file, commitsAlone(new Wire()).saved.join('\n'));
    const catalogue = await loadCatalogue(process.cwd());
    const { checks, notes } = await checkTraceFiles([file], { spec: 'raft', budgetMs: 0, catalogue });
    expect(checks[0]?.anomalies).toMatchObject([{ kind: 'CommitQuorum', title: expect.stringContaining('line 13)') }]);
    expect(notes ?? []).toEqual([]);
  });
});

describe('two votes in a term', () => {
  function voteTwice(first: object, second: object, between = (_wire: Wire) => {}) {
    const wire = new Wire();
    wire.agree(wire.ask('n0', 'n1', 1, undefined, { ...first }));
    wire.answer(wire.append('n0', 'n2', 1));
    between(wire);
    wire.answer(wire.ask('n2', 'n1', 1, undefined, { ...second }));
    return wire.conclude();
  }

  it('are invalid, also with fields that cannot tell them apart', () => {
    expect(voteTwice({ phase: 'a', sent_at: 1 }, { phase: 'a', sent_at: 2 })?.verdict).toBe('invalid');
  });

  it('are legal if one is a pre-vote, and cost the tick if an unknown field may say so', () => {
    expect(brokenRules(voteTwice({}, { isPreVote: true }))).toEqual([]);
    const result = voteTwice({}, { dry_run: true }) as CheckResult;
    expect([result.verdict, result.caveat]).toEqual(['valid', undefined]);
    expect(rowsOf({ checks: [result] })['One vote in a term']).toMatch(
      /^partly.*the field `dry_run` may mark a pre-vote; `{"RequestVote":{"preVote":"dry_run"}}` in --mapping FILE/,
    );
  });

  it('are legal if one may answer a pre-vote of another type', () => {
    const wire = new Wire().replicated();
    wire.ask('n2', 'n1', 1);
    wire.deliver(wire.write('n2', 'n1', { type: 'pre_vote', term: 2 }));
    wire.write('n1', 'n2', { type: 'request_vote_res', term: 1, vote_granted: true });
    expect(brokenRules(wire.conclude())).toEqual([]);
  });

  it('are a warning if the node restarted in between, and is not durable', () => {
    expect(voteTwice({}, {}, (wire) => wire.start('n1'))).toMatchObject({
      caveat: 'warning',
      summary: expect.stringContaining('which a restart without its state would explain'),
    });
  });

  it('are legal if they are of different groups', () => {
    const wire = new Wire();
    for (const [shard, leader] of ['n0', 'n2'].entries()) {
      wire.agree(wire.ask(leader, 'n1', 1, undefined, { shard }));
      wire.write(leader, 'n1', { type: 'append_entries', term: 1, prev_log_index: 1, entries: [], shard });
    }
    const result = wire.conclude() as CheckResult;
    expect(result.summary).toBe('6 messages in 2 Raft groups break no safety property of Raft.');
    expect(rowsOf({ checks: [result] })['Election Safety']).toMatch(/^partly.*`{"groups":"shard"}`/);
  });
});

describe('a mapping that nobody asked for', () => {
  it('says that nodes were killed if they then lose a committed entry', () => {
    const wire = new Wire().replicated();
    wire.append('n0', 'n1', 1, [3, 1], [], 3);
    wire.start('n1');
    wire.agree(wire.ask('n2', 'n1', 2));
    wire.append('n2', 'n1', 2);
    expect(wire.conclude()).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringContaining('without --durable'),
    });
  });

  it('only warns of a leader that gives old entries its own term', () => {
    const wire = new Wire().replicated();
    wire.append('n0', 'n2', 1, [3, 1], [], 3);
    wire.agree(wire.ask('n1', 'n2', 2, [3, 1]));
    wire.append('n1', 'n2', 2, [1, 0], [2, 2]);
    wire.agree(wire.ask('n1', 'n2', 3, [3, 2]));
    wire.append('n1', 'n2', 3, [3, 2]);
    const result = wire.conclude();
    expect([result?.caveat, ...brokenRules(result)]).toEqual(['warning', 'LeaderAppendOnly', 'LeaderCompleteness']);
  });

  it('takes no follower for a leader that passes on entries or requests', () => {
    const wire = new Wire().replicated();
    wire.write('n1', 'n2', { type: 'append_entries', term: 1, leader_id: 'n0', prev_log_index: 1, entries: [] });
    wire.write('n1', 'n0', { type: 'append_entry', term: 1, op: { type: 'read', key: 1 } });
    expect(wire.conclude()).toMatchObject({ verdict: 'valid', facts: { judged: 4, 'other messages': 2 } });
  });

  it('counts the messages that it cannot read', () => {
    const wire = new Wire().replicated();
    for (const term of ['two', 1.5, -1, undefined]) wire.write('n2', 'n1', { type: 'request_vote', term });
    wire.write('n0', 'n1', { type: 'append_entries', term: 1, entries: 'none' });
    expect(wire.conclude()).toMatchObject({
      caveat: 'warning',
      summary: expect.stringContaining(
        '5 messages could not be read. The first was message 12, request_vote of n2: its term is not a whole number, but "two".',
      ),
    });
  });
});

describe('messages that match nothing', () => {
  function gossip(context: ConstructorParameters<typeof Wire>[0]) {
    const wire = new Wire(context);
    wire.deliver(wire.write('n0', 'n1', { type: 'prepare', term: 1 }));
    expect(wire.saved).toEqual([]);
    return wire.conclude();
  }

  it('get one line in lin-kv, and none in other workloads', () => {
    expect(gossip({})).toMatchObject({
      verdict: 'valid',
      caveat: 'not-judged',
      summary:
        "Not checked: no message was recognized as Raft's (unrecognized types: prepare); if the nodes run Raft, name their messages with --mapping FILE.",
    });
    expect(gossip({ workload: 'broadcast' })).toBeUndefined();
  });

  it("are no pass with the user's mapping", () => {
    expect(gossip({ mapping: {}, workload: 'broadcast' })?.verdict).toBe('unknown');
  });
});

describe("a user's mapping", () => {
  const text = `\uFEFF{\r\n${[
    '"RequestVote": {"type": "elect", "term": "epoch", "lastLogIndex": "last.at", "lastLogTerm": "last.epoch"}',
    '"RequestVoteResponse": {"type": "ballot", "term": "epoch", "granted": "yes"}',
    '"AppendEntries": {"type": ["push", "beat"], "term": "epoch", "prevLogIndex": "after", "leaderCommit": "done"}',
    '"AppendEntriesResponse": {"type": "pushed", "term": "epoch", "matchIndex": "have"}',
    '"entry": {"term": "1", "command": "2"}, "firstIndex": 0',
  ].join(',\r\n')}}\r\n`;

  function run(mapping: string, done: number) {
    const wire = new Wire({ mapping: parseMapping(mapping, 'map.json') });
    const pass = (from: string, to: string, body: object) => wire.deliver(wire.write(from, to, { epoch: 1, ...body }));
    pass('n0', 'n1', { type: 'elect', last: { at: -1, epoch: 0 } });
    pass('n1', 'n0', { type: 'ballot', yes: true });
    pass('n0', 'n1', {
      type: 'push',
      after: -1,
      done: -1,
      entries: [
        [0, 1, 'a'],
        [1, 1, 'b'],
      ],
    });
    pass('n1', 'n0', { type: 'pushed', success: true, have: 0 });
    pass('n0', 'n1', { type: 'beat', after: 1, done });
    return wire.conclude();
  }

  it('names types and fields, also nested ones', () => {
    expect(run(text, 0)?.summary).toMatch(/^5 messages break no safety property/);
    expect(run(text, 1)?.summary).toMatch(
      /n0 committed index 2 in term 1.* The log indexes shown here are the nodes' own indexes plus 1\.$/,
    );
  });

  it('is no pass if a type or a field is misspelt', () => {
    expect(run(text.replace('"done"', '"dome"'), 1)).toMatchObject({
      verdict: 'unknown',
      summary: "Not checked: no message uses the mapping's name for AppendEntries.leaderCommit.",
    });
    expect(run(text.replace('"ballot"', '"ballet"'), 0)).toMatchObject({
      verdict: 'unknown',
      summary:
        'Not checked: no message was recognized as RequestVoteResponse (unrecognized types: ballot); if the nodes run Raft, name their messages with --mapping FILE.',
    });
  });

  it.each([
    ['{', 'map.json is not JSON', 'such as'],
    ['[]', 'map.json: the whole file:', 'such as'],
    ['{"request_vote": {}}', 'map.json has the unknown field request_vote', 'RequestVote, RequestVoteResponse'],
    ['{"RequestVote": {"epoch": "term"}}', 'unknown field RequestVote.epoch', 'type, term, lastLogIndex'],
    ['{"RequestVote": {"term": 3}}', 'map.json: RequestVote.term: give a name', 'such as'],
    ['{"firstIndex": 7}', 'map.json: firstIndex: give the index of the first real entry', 'such as'],
  ])('%s is refused with the field and the way out', (given, message, wayOut) => {
    expect(() => parseMapping(given, 'map.json')).toThrow(
      expect.objectContaining({
        code: 'bad-file',
        message: expect.stringContaining(message),
        wayOut: expect.stringContaining(wayOut),
      }),
    );
  });
});

describe('the saved log', () => {
  it('has each entry once, however often the leader sends it', () => {
    const wire = new Wire().replicated();
    for (let length = 3; length <= 200; length++) wire.append('n0', 'n2', 1, [1, 0], Array(length).fill(1));
    expect(wire.saved.flatMap((line) => JSON.parse(line).facts?.proposed?.values ?? [])).toHaveLength(200);
    expect(brokenRules(wire.conclude())).toEqual([]);
  });

  nightly(it)('ends at 32 MiB, and later messages are still judged', () => {
    const wire = new Wire({ mapping: {} }).replicated();
    for (let beat = 0; beat < 100_000; beat++) wire.append('n0', 'n1', 1, [3, 1]);
    wire.append('n0', 'n1', 1, [3, 1], [1], 4);
    expect(wire.saved.join('\n').length).toBeLessThanOrEqual(32 * 2 ** 20);
    expect(wire.conclude()).toMatchObject({ verdict: 'invalid', summary: expect.stringContaining('ends at line') });
  });

  nightly(it)('ends after 20,000 terms, and the result says so', () => {
    const wire = new Wire().replicated();
    for (let term = 2; term < 21_000; term++) wire.ask('n2', 'n1', term);
    expect(wire.conclude()).toMatchObject({ caveat: 'warning', summary: expect.stringContaining('were not checked') });
  });
});

it('a leader that lacks a committed entry is only a warning if votes carry entries, as in Paxos', () => {
  const verdictWith = (more: object) => {
    const wire = new Wire().replicated();
    wire.append('n0', 'n1', 1, [3, 1], [], 3);
    const { msg_id: id } = wire.ask('n2', 'n1', 2).body;
    wire.deliver(
      wire.write('n1', 'n2', { type: 'request_vote_res', term: 2, vote_granted: true, in_reply_to: id, ...more }),
    );
    wire.append('n2', 'n1', 2, undefined, [2, 2]);
    return wire.conclude();
  };
  expect(verdictWith({})?.verdict).toBe('invalid');
  expect(verdictWith({ errors: [], peers: ['n0'] })?.verdict).toBe('invalid');
  expect(verdictWith({ accepted: [{ term: 1 }] })).toMatchObject({ verdict: 'valid', caveat: 'warning' });
});
