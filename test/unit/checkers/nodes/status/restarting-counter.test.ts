import { describe, expect, it } from 'vitest';
import { reportedStatusChecker } from '../../../../../src/checkers/nodes/status/reported-status.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { NodeStatus, RunEvent } from '../../../../../src/core/history/events.js';
import { Random } from '../../../../../src/core/kernel/random.js';

/**
 * Judges one line of reports for each node, a column for each poll. `2:30` is term 2 and commit index 30, `L` before it marks
 * a leader, `?` a node without a role, and `-` is no answer.
 */
function judge(lines: readonly string[], change = (status: NodeStatus): NodeStatus => status): CheckResult {
  const events = lines.flatMap((line, position) =>
    line
      .trim()
      .split(/ +/)
      .map((word, poll): RunEvent => {
        const [, mark, term, index] = /^([L?]?)(\d+):(\d+)$/.exec(word) ?? [];
        const role = mark === '?' ? {} : ({ role: mark === 'L' ? 'leader' : 'follower' } as const);
        const status = term
          ? change({ up: true, ...role, term: Number(term), commitIndex: Number(index) })
          : { up: false };
        return { kind: 'status', timeUs: poll * 250_000 + position * 70_000, node: `n${position + 1}`, status };
      }),
  );
  const checker = reportedStatusChecker();
  for (const event of events.sort((left, right) => left.timeUs - right.timeUs)) checker.observe(event);
  return checker.conclude(0) as CheckResult;
}

const NOTE = { verdict: 'valid', caveat: 'warning', summary: expect.stringContaining('restarts with each') };
const VIOLATION = { verdict: 'invalid', summary: expect.stringMatching(/went back .* according to the nodes' status/) };

const N1 = 'L1:100 L1:110 L1:120  2:5  2:15  2:25  2:35 L3:4 L3:14';
const N2 = ' 1:100  1:110  1:120 L2:5 L2:15 L2:25 L2:35  3:4  3:14';

/** 17 is low enough to have been counted from zero, but it lies just above the old value. */
const RESUMES = '1:3 1:16 1:16 1:16 2:17 2:27 2:37';

describe('a commit index that falls with each new term on all nodes', () => {
  it.for([
    ['falls at once', '1:100 1:110 1:120 2:5 2:15 2:25 2:35 3:4 3:14'],
    ['is down during an election', '1:100 1:110 - - - 2:25 2:35 3:4 3:14'],
    ['enters the term before its counter restarts', '1:100 1:110 2:112 2:120 2:15 2:25 2:35 3:4 3:14'],
    ['reports the term after its counter restarted', '1:100 1:110 1:120 1:5 2:15 2:25 2:35 2:4 3:14'],
    ['has passed its old value when it returns', '1:10 1:10 1:10 1:10 1:10 2:25 2:35 3:4 3:14'],
    ['goes through two terms that it has missed', '1:100 1:110 1:110 1:110 1:110 1:110 1:110 3:30 3:14'],
  ])('is a note about the adapter, also if a node %s', ([, n3 = '']) => {
    expect(judge([N1, N2, n3])).toMatchObject({ ...NOTE, anomalies: [] });
  });

  it('is a note with each new leader if the system has no terms', () => {
    expect(judge([N1, N2], ({ term: _, ...status }) => status)).toMatchObject(NOTE);
  });

  it('is a note if the run has only one election', () => {
    expect(judge(Array(3).fill('1:100 1:110 1:120 2:5 2:15'))).toMatchObject(NOTE);
  });

  it.for([
    ['passes a small old value at once', '1:1 1:4 2:10 2:20 2:30 2:40 3:5 3:15'],
    ['applies old entries in a term that fails', '1:100 1:110 2:112 2:114 3:5 3:15'],
    ['seems to resume less often than it falls', `${RESUMES} 3:5 3:15 3:25 3:35 4:4`],
  ])('is a note also if it %s', ([, reports]) => {
    expect(judge(Array(3).fill(reports))).toMatchObject(NOTE);
  });

  it('is a note if it seems to resume on one node only', () => {
    expect(judge([`${RESUMES} 3:5`, '- - - - 2:17 2:27 2:37 3:5'])).toMatchObject(NOTE);
  });

  it('does not excuse a second fall in the same term', () => {
    const result = judge(['1:100 1:110 1:120 2:5 2:15 2:25 2:35', '1:100 1:110 1:120 2:5 2:15 2:7 2:35']);
    expect(result).toMatchObject(VIOLATION);
    expect(result.anomalies.map(({ title }) => title)).toEqual(['n2 went back from commit index 15 to 7 at 1.320 s']);
  });
});

describe('a commit index that falls with a new term is a violation', () => {
  const steady = '1:100 1:110 1:120 2:130 2:140 2:150 2:160';

  it('if the other nodes keep theirs', () => {
    const falls = '1:100 1:110 1:120 2:5';
    expect(judge([steady, steady, falls])).toMatchObject(VIOLATION);
    expect(judge(['1:100 1:110 1:120 2:120', '1:100 1:110 1:120 2:120', falls])).toMatchObject(VIOLATION);
  });

  it('if it went on in another term', () => {
    expect(judge(Array(3).fill(`${steady} 3:5 3:15`))).toMatchObject(VIOLATION);
  });

  it('if it falls once, and resumed at its old value in another term', () => {
    expect(judge(Array(3).fill(`${RESUMES} 3:18 3:27`))).toMatchObject(VIOLATION);
  });

  it('if all nodes lose only their last entries', () => {
    expect(judge(Array(3).fill('1:1000 1:1010 1:1020 2:990 2:1000'))).toMatchObject(VIOLATION);
  });
});

describe('a 0 for what a node without a leader does not know', () => {
  it('is a note about the adapter', () => {
    const summary = expect.stringContaining('reports 0 as `commitIndex` and `term` while a node has no leader');
    expect(judge(['1:10 1:20 ?0:0 ?0:0 2:30'])).toMatchObject({ verdict: 'valid', caveat: 'warning', summary });
  });

  it('hides no fall behind it', () => {
    expect(judge(['1:10 1:20 ?0:0 ?0:0 1:15'])).toMatchObject(VIOLATION);
    expect(judge(['1:10 1:20 0:0 0:0 2:30'])).toMatchObject(VIOLATION);
  });
});

it.for([
  ['their leader keeps its index', 'L2:120 L2:120 L2:120', '2:5 2:5 2:5'],
  ['their leader goes on', 'L2:120 L2:125 L2:130', '2:5 2:15 2:25'],
  ['they get them back from a leader that gives no status', '- - -', '2:5 2:130 2:140'],
])('followers that drop committed entries are no counter if %s', ([, leader, follower]) => {
  expect(judge([leader, follower, follower].map((rest) => `1:100 1:110 1:120 ${rest}`))).toMatchObject(VIOLATION);
});

it('a counter on a correct cluster is no violation, whatever its rate, terms and lag', () => {
  for (let seed = 0; seed < 300; seed++) {
    const random = new Random(seed);
    const rate = random.int(3, 40);
    const polls = [1, 2, 3, 4].flatMap((term) =>
      Array.from({ length: random.int(5, 15) }, (_, poll) => ({ term, count: poll * rate + random.int(0, rate) })),
    );
    const lines = [0, 1, 2].map((node) =>
      polls
        .map(({ term, count }, poll) =>
          term % 3 === node
            ? `L${term}:${count}`
            : random.chance(0.2)
              ? '-'
              : `${term}:${random.chance(0.3) ? (polls[poll - 1]?.count ?? 0) : count}`,
        )
        .join(' '),
    );
    expect(judge(lines).anomalies, `seed ${seed}`).toEqual([]);
  }
});

it('small drops on followers alone are a violation with a second sign', () => {
  const once = '1:0 1:2 4:2 4:0 4:0 4:0';
  const leader = '1:0 1:0 L4:0 L4:4 L4:7 L4:9';
  expect(judge([leader, once])).toMatchObject(NOTE);
  expect(judge([leader, once], (status) => ({ ...status, lastIndex: status.commitIndex ?? 0 }))).toMatchObject(
    VIOLATION,
  );
  expect(judge([leader, '1:0 1:2 4:2 4:0 4:1 4:0'])).toMatchObject(VIOLATION);
  expect(judge(['1:0 1:2 L2:3 L2:3 L4:4', '1:0 1:2 2:2 2:2 4:0'])).toMatchObject(VIOLATION);
});

describe('followers that fall twice in the first term, and stay at 0 until the next', () => {
  const judgeAfter = (polls: number) => {
    const follower = `0:0 1:1 1:0 1:16 1:0 ${'1:0 '.repeat(polls)} 2:1 2:0 2:0`;
    return judge([`0:0 L1:1 L1:6 L1:16 L1:16 ${'L1:16 '.repeat(polls)} L2:1 L2:1 L2:1`, follower, follower]);
  };

  it('are a violation if they and their leader stay in that term', () => {
    const result = judgeAfter(5);
    expect(result).toMatchObject(VIOLATION);
    expect(result.summary).not.toContain('counter');
    expect(result.anomalies[0]?.title).toBe('n2 went back from commit index 1 to 0 at 0.570 s');
  });

  it('may be a counter if the next term is reported soon', () => {
    expect(judgeAfter(2)).toMatchObject(NOTE);
  });
});
