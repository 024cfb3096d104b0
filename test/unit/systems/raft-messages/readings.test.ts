import type { CheckResult } from 'assay/plugin';
import { describe, expect, it } from 'vitest';
import { namedBody } from '../../../../src/systems/decoders/named.js';
import { rowsOf } from '../../results/properties/rows.js';
import { Peers } from './peers.js';

/** Servers that call each other in their own words. */
class Servers extends Peers {
  /** Further fields of each request, and the port that it goes to. */
  extra: object = {};
  port = 7000;
  wrap = (answer: object): object => answer;
  private calls = 0;

  call(from: string, to: string, type: string, request: object, answer?: object): void {
    const id = ++this.calls;
    this.write(from, to, { body: { ...namedBody({ ...this.extra, ...request }, type), msg_id: id } }, this.port)();
    if (answer) this.write(to, from, { body: { ...namedBody(this.wrap(answer)), in_reply_to: id } }, this.port)();
  }

  vote(from: string, to: string, term: number, [lastLogIndex, lastLogTerm] = [0, 0], more = {}): this {
    this.call(from, to, 'RequestVote', { term, lastLogIndex, lastLogTerm, ...more }, { term, voteGranted: true });
    return this;
  }

  append(
    from: string,
    to: string,
    term: number,
    [prevLogIndex, prevLogTerm]: number[],
    commands: string[],
    leaderCommit = 0,
    success = true,
  ): this {
    const entries = commands.map((command) => ({ term, command }));
    this.call(from, to, 'AppendEntries', { term, prevLogIndex, prevLogTerm, entries, leaderCommit }, { term, success });
    return this;
  }

  get result(): CheckResult {
    return this.reader.conclude();
  }

  /** The verdict, with the kind of each violation or warning. */
  get outcome(): string {
    const { verdict, anomalies, marked = [] } = this.result;
    return [verdict, ...new Set([...anomalies, ...marked].map(({ kind }) => kind))].join(' ');
  }

  row(name: string): string | undefined {
    return rowsOf({ checks: [this.result] })[name];
  }
}

it('two groups with the same leader and terms are told apart by their commands', () => {
  const servers = new Servers();
  for (let index = 0; index < 12; index++)
    for (const shard of [1, 2]) {
      servers.extra = { shard };
      if (index === 0) servers.vote('n0', 'n1', 1);
      servers.append('n0', 'n1', 1, [index, index && 1], [`${shard} ${index}`], index);
    }
  expect([servers.outcome, servers.result.facts.groups]).toEqual(['valid', 2]);
});

describe('two leaders of one term', () => {
  const lead = (servers: Servers, change: (at: number) => void): Servers => {
    for (const [at, leader] of ['n0', 'n1'].entries()) {
      change(at);
      servers.vote(leader, 'n2', 1).append(leader, 'n2', 1, [0, 0], [leader]);
    }
    return servers;
  };
  const withField = (extra: (at: number) => object, settings?: ConstructorParameters<typeof Peers>[0]) => {
    const servers = new Servers(settings);
    return lead(servers, (at) => (servers.extra = extra(at)));
  };

  it.each<[string, (at: number) => object]>([
    ['tablet', (at) => ({ tablet: at + 7 })],
    ['timeline_id', (at) => ({ timeline_id: at ? 'b' : undefined })],
    ['route.uuid', (at) => ({ route: { version: 1, uuid: [0, at + 1] } })],
  ])('are no violation if `%s` separates groups, and earn their tick once that is declared', (field, extra) => {
    const guessed = withField(extra);
    expect(guessed.outcome).toBe('valid');
    expect(guessed.row('Election Safety')).toMatch(new RegExp(`^partly: 2 elections.*\`groups: '${field}'\``));
    expect(guessed.result.facts['findings that another reading explains']).toBeGreaterThan(0);
    expect(withField(extra, { mapping: { groups: [field] } }).row('Election Safety')).toBe('holds: 2 elections');
    expect(withField(extra, { mapping: { groups: [] } }).outcome).toMatch(/^invalid ElectionSafety/);
  });

  it('are no violation on two ports', () => {
    const servers = new Servers();
    expect(lead(servers, (at) => (servers.port = 7001 + at)).outcome).toBe('valid');
    expect(servers.row('Election Safety')).toContain("`groups: 'port'`");
  });

  it.each<[string, (at: number) => object]>([
    ['is constant', () => ({ cluster_id: 9 })],
    ['names the sender', (at) => ({ origin: `n${at}:7000` })],
    ['is the id of a node', (at) => ({ sender_id: at + 1 })],
  ])('are a violation beside a field that %s', (_, extra) => {
    expect(withField(extra).outcome).toMatch(/^invalid ElectionSafety.*VoteOnce/);
  });

  describe('whose logs begin alike', () => {
    /** n0 and then n1 lead term 2. Each step has its own further fields. */
    const play = ([first, second, third]: object[], mapping = {}) => {
      const servers = new Servers({ mapping });
      const using = (extra: object | undefined) => Object.assign(servers, { extra });
      using(first).vote('n2', 'n0', 1).append('n2', 'n0', 1, [0, 0], ['a']).append('n2', 'n1', 1, [0, 0], ['a']);
      using(second).vote('n0', 'n2', 2, [1, 1]).append('n0', 'n2', 2, [1, 1], ['b']);
      return using(third).vote('n1', 'n2', 2, [1, 1]).append('n1', 'n2', 2, [1, 1], ['x']);
    };
    const split = [{ tablet: 5 }, { tablet: 5 }, { tablet: 6 }];

    it('are no violation if one may lead a group that was split off from a silent parent', () => {
      expect(play(split).outcome).toBe('valid');
      expect(play(split).row('Election Safety')).toMatch(/^partly.*`groups: 'tablet'`/);
      expect(play(split, { groups: [] }).outcome).toMatch(/^invalid ElectionSafety/);
    });

    it('are a violation if each process has its own value of the field', () => {
      expect(play([{ boot: 41 }, { boot: 17 }, { boot: 93 }]).outcome).toMatch(/^invalid ElectionSafety/);
    });
  });

  it('hide no violation within a group, whose trace is saved', () => {
    const files = new Set<string>();
    const servers = withField((at) => ({ tablet: at + 7 }), { save: (file) => files.add(file) });
    const [anomaly, ...others] = servers.append('n1', 'n2', 1, [1, 1], ['b'], 2).result.anomalies;
    expect([anomaly?.kind, others]).toEqual(['CommitQuorum', []]);
    expect(files).toContain(/^in group 8, .*\((.*), line/.exec(anomaly?.title ?? '')?.[1]);
  });

  it('are no violation if the second group appears after more traffic than is kept', () => {
    const servers = new Servers().vote('n0', 'n2', 1).append('n0', 'n2', 1, [0, 0], ['x'.repeat(17 * 2 ** 20)]);
    servers.extra = { tablet: 1 };
    expect(servers.vote('n1', 'n2', 1).append('n1', 'n2', 1, [0, 0], ['b']).outcome).toBe('valid');
    expect(servers.row('Election Safety')).toMatch(/^unchecked.*`groups: 'tablet'`/);
  });

  it('cost the tick if one only sends heartbeats, and are a violation once those are declared', () => {
    const play = (servers: Servers) => {
      servers.vote('n0', 'n1', 1).append('n0', 'n1', 1, [0, 0], ['a']);
      servers.call('n2', 'n1', 'RequestVote', { term: 1, lastLogIndex: 0 });
      servers.call('n2', 'n1', 'Ping', { term: 1 });
      return servers;
    };
    expect(play(new Servers()).row('Election Safety')).toMatch(/^partly.*`mapping: { heartbeat: 'Ping' }`/);
    expect(play(new Servers({ mapping: { heartbeat: ['Ping'] } })).outcome).toMatch(/^invalid ElectionSafety/);
  });
});

describe('two votes in a term', () => {
  const outcomeWith = (first: object, second: object) =>
    new Servers()
      .vote('n0', 'n1', 1, [0, 0], first)
      .append('n0', 'n1', 1, [0, 0], [])
      .vote('n2', 'n1', 1, [0, 0], second).outcome;

  it.each<[object, object, string]>([
    [{}, { trial: true }, 'valid'],
    [{ trial: true }, {}, 'invalid VoteOnce'],
    [{}, { transfer: true }, 'invalid VoteOnce'],
    [{ priority: 3 }, { priority: 4 }, 'invalid VoteOnce'],
  ])("with %j in the winner's request and %j in the other are %s", (first, second, outcome) => {
    expect(outcomeWith(first, second)).toBe(outcome);
  });

  it('are a violation although a field names the receiver, and so changes within a campaign', () => {
    const servers = new Servers()
      .vote('n0', 'n1', 1, [0, 0], { receiver: 'n1' })
      .vote('n0', 'n2', 1, [0, 0], { receiver: 'n2' })
      .append('n0', 'n1', 1, [0, 0], []);
    expect(servers.vote('n2', 'n1', 1, [0, 0], { receiver: 'n1' }).outcome).toMatch(/^invalid .*VoteOnce/);
  });

  it('are not made of declared pre-votes, for the sake of another field that may mark some', () => {
    const servers = new Servers()
      .vote('n0', 'n1', 1, [0, 0], { slot: 1 })
      .vote('n0', 'n2', 1, [0, 0], { slot: 2 })
      .append('n0', 'n1', 1, [0, 0], ['a'])
      .vote('n1', 'n2', 2, [1, 1], { slot: 2, preVote: true })
      .vote('n0', 'n2', 2, [1, 1], { slot: 2, preVote: true });
    // The one real violation makes the check try its guesses.
    const { outcome } = servers.append('n0', 'n1', 1, [1, 1], ['b'], 2, false);
    expect(outcome).toMatch(/^invalid CommitQuorum/);
    expect(outcome).not.toContain('VoteOnce');
  });
});

describe('the commit of a refused entry', () => {
  const refuses = (servers: Servers) =>
    servers.vote('n0', 'n1', 1).append('n0', 'n1', 1, [0, 0], ['a']).append('n0', 'n2', 1, [1, 1], ['b'], 1, false);
  const commits = (servers: Servers) => servers.append('n0', 'n1', 1, [1, 1], [], 2);

  it.each<[string, (answer: object) => object]>([
    ['success', (data) => ({ success: true, data })],
    [
      'ok, if false is omitted',
      (answer) => ({ ok: true, result: { ...answer, success: Object(answer).success || undefined } }),
    ],
  ])("is a violation in spite of an envelope's %s", (_, wrap) => {
    expect(commits(refuses(Object.assign(new Servers(), { wrap }))).outcome).toBe('invalid CommitQuorum');
  });

  it.each([
    ['Heartbeat', {}, /^broken/],
    ['Ping', {}, /^partly.*`mapping: { heartbeat: 'Ping' }`/],
    ['Ping', { heartbeat: ['Ping'] }, /^broken/],
    ['Ping', { ignore: ['Ping'] }, /^broken/],
  ])('is not excused by the answer to a %s under the mapping %j', (type, mapping, row) => {
    const servers = refuses(new Servers({ mapping }));
    servers.call('n0', 'n2', type, { term: 1 }, { term: 1 });
    expect(commits(servers).row('Commit quorum')).toMatch(row);
  });
});

it("advises to name a leader's message with data as a snapshot, and not to ignore it", () => {
  const servers = new Servers().vote('n0', 'n1', 1, [0, 0]).append('n0', 'n1', 1, [0, 0], ['a'], 0);
  servers.call('n0', 'n2', 'Dump', { term: 1, bytes: 'x'.repeat(100) }, { term: 1 });
  expect(servers.append('n0', 'n1', 1, [1, 1], ['b'], 1).row('Log Matching')).toContain(
    "`mapping: { InstallSnapshot: { type: 'Dump' } }`",
  );
});

it('a commit index that begins at 1 earns a tick only if it is right as an index too', () => {
  const play = (ahead: number, mapping = {}) => {
    const servers = new Servers({ mapping }).vote('n0', 'n1', 2, [1, 1]).append('n0', 'n1', 2, [1, 1], ['a'], 1);
    return servers.append('n0', 'n1', 2, [2, 2], ['b'], 2 + ahead).row('Commit quorum');
  };
  expect(play(0)).toMatch(/^holds/);
  expect(play(1)).toMatch(/^partly.*`mapping: { firstIndex: 1 }`/);
  expect(play(1, { firstIndex: 1 })).toMatch(/^broken/);
});

it('an entry without its command is no other entry, unless the witnesses are declared', () => {
  const play = (mapping = {}) =>
    new Servers({ mapping })
      .vote('n0', 'n1', 1)
      .append('n0', 'n1', 1, [0, 0], ['a'])
      .append('n0', 'n2', 1, [0, 0], ['']);
  expect(play().outcome).toBe('valid');
  expect(play().row('Leader Append-Only')).toContain("`witnesses: [ 'n2' ]`");
  expect(play({ witnesses: ['n2'] }).outcome).toBe('valid');
  expect(play({ witnesses: [] }).outcome).toBe('invalid LeaderAppendOnly');
});

describe("a mapping's name that no message has", () => {
  const mapping = { RequestVote: { lastLogIndex: ['tip'], term: ['epoch'] } };
  const played = (...requests: object[]) => {
    const servers = new Servers({ mapping });
    for (const [at, request] of requests.entries())
      servers.call('n0', 'n1', 'RequestVote', { epoch: at + 1, ...request }, { term: at + 1, voteGranted: true });
    const term = requests.length || 1;
    return servers.append('n0', 'n1', term, [0, 0], ['a']).append('n0', 'n1', term, [1, term], [], 1).result;
  };

  it('costs nothing if the server omits zeros, and the only election had empty logs', () => {
    expect(played({})).toMatchObject({ verdict: 'valid', facts: { 'checked ElectionSafety': 1 } });
  });

  it('costs nothing if the run had no message of its kind', () => {
    expect(played()).toMatchObject({ verdict: 'valid', summary: expect.stringContaining('break no safety property') });
  });

  it('makes the check unknown if another field may be meant', () => {
    expect(played({ top: 1 }, { top: 2 })).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining("no message uses the mapping's name for RequestVote.lastLogIndex"),
    });
  });
});

describe('a node that stops getting commands after many', () => {
  /** n1 gets each command, and n2 what `copy` makes of it. */
  const play = (copy: (index: number, command: string) => string, mapping = {}) => {
    const servers = new Servers({ mapping }).vote('n0', 'n1', 1);
    for (let index = 0; index < 80; index++) {
      const [previous, command] = [[index, index && 1], `c${index}`];
      servers.append('n0', 'n1', 1, previous, [command], index);
      servers.append('n0', 'n2', 1, previous, [copy(index, command)], index);
    }
    return servers;
  };
  const from = (first: number, bare: string) => (index: number, command: string) => (index < first ? command : bare);

  it.each(['', 'metadata'])('may have become a witness, if it gets %j instead', (bare) => {
    expect(play(from(40, bare)).outcome).toBe('valid');
    expect(play(from(40, bare)).row('Leader Append-Only')).toContain("`witnesses: [ 'n2' ]`");
    expect(play(from(40, bare), { witnesses: [] }).outcome).toMatch(/^invalid/);
  });

  it.each([
    [40, 41],
    [30, 60],
    [76, 77],
  ])('has lost them if they return, after a gap from %i to %i', (first, end) => {
    expect(play((index, command) => (index >= first && index < end ? '' : command)).outcome).toMatch(/^invalid/);
  });

  it('has lost them if it then leads', () => {
    const servers = play(from(40, '')).vote('n2', 'n1', 2, [80, 1]).append('n2', 'n1', 2, [80, 1], []);
    expect(servers.outcome).toMatch(/^invalid/);
  });
});

describe('a follower that accepts entries after one that it was never sent', () => {
  const play = (between: (servers: Servers) => void, commit = 3) => {
    const servers = new Servers({ ports: [7000] }).vote('n0', 'n1', 1).append('n0', 'n1', 1, [0, 0], ['a']);
    servers.append('n0', 'n2', 1, [0, 0], ['a']).call('n0', 'n1', 'AppendEntries', {
      term: 1,
      prevLogIndex: 1,
      prevLogTerm: 1,
      entries: [{ term: 1 }, { term: 1 }],
    });
    servers.vote('n2', 'n1', 2, [1, 1]).append('n2', 'n1', 2, [1, 1], ['x', 'y'], 1, commit === 3);
    between(servers);
    return servers.append('n2', 'n0', 2, [3, 2], ['z'], commit);
  };
  const fetches = (servers: Servers) => servers.call('n0', 'n2', '/state', {});

  it('may have fetched a snapshot, by a message or on a port that Assay does not understand', () => {
    expect(play(fetches).outcome).toBe('valid');
    expect(play(fetches).row('Log Matching')).toContain('may have fetched a snapshot with `/state`');
    expect(play((servers) => servers.write('n0', 'n2', Buffer.from('?'), 9000)).outcome).toBe('valid');
  });

  it('breaks Log Matching without such traffic, or if the entry was not committed', () => {
    expect(play(() => {}).outcome).toBe('invalid LogMatching');
    expect(play(fetches, 1).outcome).toBe('invalid LogMatching');
  });
});

it('a follower may refuse what it has acknowledged if Assay has made its disk fail', () => {
  const play = (hasFailed: boolean) =>
    new Servers({ mayHaveFailedWrite: () => hasFailed })
      .vote('n0', 'n1', 1)
      .append('n0', 'n1', 1, [0, 0], ['a'])
      .append('n0', 'n1', 1, [1, 1], ['b'], 0, false).outcome;
  expect([play(true), play(false)]).toEqual(['valid', 'valid RejectAppendEntriesRequest']);
});

it('nodes that never sync earn no tick for their quorum or their votes', () => {
  const servers = new Servers({ syncsOf: () => 0 })
    .vote('n0', 'n1', 1)
    .append('n0', 'n1', 1, [0, 0], ['a'])
    .append('n0', 'n1', 1, [1, 1], [], 1);
  expect([servers.row('Commit quorum'), servers.row('One vote in a term')]).toEqual([
    'partly: 1 commit; a node acknowledged entries that it had not synced',
    'partly: 2 votes; a node voted without a sync',
  ]);
});

it('a second vote after a lost disk is legal, and earns no tick', () => {
  const servers = new Servers({ mayHaveForgotten: () => true }).vote('n0', 'n1', 1);
  servers.start('n1');
  expect(servers.vote('n2', 'n1', 1).row('One vote in a term')).toMatch(/^partly.*may have lost its disk/);
});

it('a property that the decoder cannot show earns no tick', () => {
  const servers = new Servers({ cannotShow: { ElectionSafety: 'terms are made up' } }).vote('n0', 'n1', 1);
  const polled = {
    checker: 'reported-status',
    verdict: 'valid',
    summary: '',
    anomalies: [],
    facts: { terms: 2 },
  } as const;
  const { result } = servers.append('n0', 'n1', 1, [0, 0], []);
  expect(rowsOf({ checks: [polled, result] })['Election Safety']).toBe('partly: 1 election; terms are made up');
});

it("an exception of the checker is Assay's failure, and no unreadable traffic", () => {
  const cause = new Error('a bug');
  const servers = new Servers({
    save: () => {
      throw cause;
    },
  }).vote('n0', 'n1', 1);
  expect(() => servers.result).toThrow(expect.objectContaining({ cause }));
});

describe('under a founder, who has had no election', () => {
  const play = (last: string) => {
    const servers = new Servers();
    for (let index = 0; index < 4; index++) {
      servers.extra = { lastApplied: index };
      servers.append('n0', 'n1', 1, [index, index && 1], [`c${index}`], index);
    }
    servers.extra = { lastApplied: 9 };
    return servers.append('n0', 'n2', 1, [3, 1], [last], 0, false);
  };

  it('a field that changes makes no groups, and hides no overwritten entry', () => {
    expect(play('c3').row('Election Safety')).toMatch(/^holds/);
    expect(play('other').outcome).toBe('invalid LeaderAppendOnly');
  });
});

it.each<[string, (servers: Servers) => void]>([
  ['was appointed', (servers) => servers.append('n0', 'n2', 1, [0, 0], ['x'])],
  [
    'was split off, with the log of the first',
    (servers) => servers.vote('n0', 'n2', 2, [1, 1]).append('n0', 'n2', 2, [1, 1], ['x']),
  ],
])('a second group is no violation if its leader %s', (_, begin) => {
  const servers = new Servers();
  const inGroup = (range: number) => Object.assign(servers, { extra: { range } });
  inGroup(1).vote('n0', 'n2', 1).append('n0', 'n2', 1, [0, 0], ['a']);
  begin(inGroup(2));
  inGroup(1).append('n0', 'n2', 1, [1, 1], []).vote('n1', 'n2', 2, [1, 1]).append('n1', 'n2', 2, [1, 1], ['b']);
  expect(servers.outcome).toBe('valid');
});

it("a leader's unknown message announces no commit, but costs the tick if it could", () => {
  const play = (commit: number) => {
    const servers = new Servers().vote('n0', 'n1', 1).append('n0', 'n1', 1, [0, 0], ['a']);
    servers.append('n0', 'n2', 1, [1, 1], ['b'], 1, false).call('n0', 'n1', 'Resolve', { term: 1, commit });
    return servers.row('Commit quorum');
  };
  expect([play(1_700_000_000), play(2)]).toEqual([
    expect.stringMatching(/^holds/),
    expect.stringMatching(/^partly.*Resolve/),
  ]);
});

it('a refused heartbeat acknowledges nothing, whatever index it has', () => {
  const play = (success: boolean) => {
    const servers = new Servers().vote('n0', 'n1', 1).append('n0', 'n1', 1, [0, 0], ['a']);
    servers.call('n0', 'n1', 'AppendEntries', { term: 1, prevLogIndex: 1, prevLogTerm: 1, entries: [{ term: 1 }] });
    servers.call('n0', 'n1', 'Heartbeat', { term: 1, members: ['n0', 'n1'] }, { term: 1, success, matchIndex: 2 });
    return servers.append('n0', 'n2', 1, [0, 0], [], 2).row('Commit quorum');
  };
  expect([play(true), play(false)]).toEqual(['holds: 1 commit', 'broken: broken: CommitQuorum']);
});

it('a witness may get a placeholder for each command', () => {
  const servers = new Servers().vote('n0', 'n1', 1);
  for (const index of [0, 1, 2]) {
    servers
      .append('n0', 'n1', 1, [index, index && 1], [`c${index}`])
      .append('n0', 'n2', 1, [index, index && 1], ['metadata']);
  }
  expect([servers.outcome, servers.row('Log Matching')]).toEqual(['valid', expect.stringContaining("[ 'n2' ]")]);
});

it('a leader may give an inherited entry its own term, but not replace it by an empty one', () => {
  const play = (command: string) => {
    const servers = new Servers().vote('n0', 'n1', 1).append('n0', 'n1', 1, [0, 0], ['a']);
    return servers.vote('n1', 'n2', 2, [1, 1]).append('n1', 'n2', 2, [0, 0], [command]).outcome;
  };
  expect([play('a'), play('')]).toEqual(['valid LeaderAppendOnly', 'invalid LeaderAppendOnly']);
});

it('an empty entry is not mistaken for one that an earlier leader has never sent', () => {
  const servers = new Servers().vote('n0', 'n1', 1).append('n0', 'n1', 1, [0, 0], ['a']);
  servers.vote('n1', 'n2', 2, [1, 1]).append('n1', 'n2', 2, [1, 1], []);
  servers.vote('n1', 'n2', 3, [1, 1]).append('n1', 'n2', 3, [0, 0], ['']);
  expect(servers.outcome).toMatch(/^invalid LeaderAppendOnly/);
});

it('a group is no less complete if a snapshot has brought a follower what no request had', () => {
  const servers = new Servers();
  for (const [range, leader] of ['n0', 'n1'].entries()) {
    servers.extra = { range: range + 1 };
    if (range > 0) servers.call(leader, 'n2', 'InstallSnapshot', { term: 1, lastIncludedIndex: 5 });
    servers.append(leader, 'n2', 1, [5 * range, range], [leader]);
  }
  expect(servers.outcome).toBe('valid');
});

it('a witness may get many placeholders before any other node gets their commands', () => {
  const commands = Array.from({ length: 30 }, (_, at) => `c${at}`);
  const servers = new Servers().vote('n0', 'n1', 1).append(
    'n0',
    'n2',
    1,
    [0, 0],
    commands.map(() => 'metadata'),
  );
  expect(servers.append('n0', 'n1', 1, [0, 0], commands).outcome).toBe('valid');
});

it("a leader's message without a type costs the tick if it has a commit index", () => {
  const servers = new Servers()
    .vote('n0', 'n1', 1)
    .append('n0', 'n1', 1, [0, 0], ['a'])
    .append('n0', 'n1', 1, [1, 1], [], 1);
  servers.write('n0', 'n1', { body: { term: 1, commit: 2 } })();
  expect(servers.row('Commit quorum')).toMatch(/^partly.*without a type/);
});

it('the port of a replaced node makes no group, and hides no violation', () => {
  const servers = new Servers().vote('n0', 'n1', 1).vote('n0', 'n2', 1).append('n0', 'n2', 1, [0, 0], []);
  for (let index = 0; index < 10; index++) {
    for (const [to, port] of [
      ['n1', 7000],
      ['n2', 7001],
    ] as const)
      Object.assign(servers, { port }).append('n0', to, 1, [index, index && 1], [`c${index}`], index);
    expect(servers.row('Election Safety')).toBe('holds: 1 election');
  }
  expect(servers.append('n0', 'n2', 1, [10, 1], ['x'], 11).outcome).toBe('invalid CommitQuorum');
});
