import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DEFECTS, type Defect } from '../../../../../spec/raft/defects.js';
import type { Anomaly } from '../../../../../src/core/contracts/checker.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import { sized } from '../../../../support/nightly.js';
import { judgeTrusted, type TraceLine } from '../../../../support/partial-traces.js';
import { damage } from './damage.js';
import { judgeFile, judgeSteps, nodeByNode } from './judge.js';
import { leaveOut, omissions, SMALLEST, withHeader } from './leave-out.js';
import { record } from './record.js';
import { type Plan, walk } from './walk.js';
import { alarms, installs, planOf, WALKS, walkWith } from './walks.setup.js';

describe('random walks of the specification', () => {
  it('are accepted by the engine, also if the traces of the nodes are read one after the other', () => {
    for (const { plan, moves } of WALKS) {
      const lines = record(moves);
      const results = [judgeSteps(lines, plan, true), judgeSteps(nodeByNode(lines), plan)];
      expect(alarms(results), JSON.stringify(plan)).toEqual([]);
      if (plan.servers > 1) expect(results.map(({ verdict }) => verdict)).toEqual(['valid', 'valid']);
    }
  });
});

describe('a walk with parts left out', () => {
  it('is accepted by raft-partial, whatever is left out and in any order of the nodes', () => {
    const traces = WALKS.map(({ plan, moves }) => ({ plan, lines: record(moves, { states: true }) }));
    const accepted = fc.property(
      fc.noShrink(fc.noBias(fc.nat(traces.length - 1))),
      omissions,
      fc.boolean(),
      (position, omitted, sorted) => {
        const { plan, lines } = traces[position] as (typeof traces)[number];
        expect(alarms([judgeTrusted(leaveOut(sorted ? nodeByNode(lines) : lines, plan.servers, omitted))])).toEqual([]);
      },
    );
    fc.assert(accepted, { seed: 1, numRuns: sized(50, 3000) });
  });

  // Here `assay spec trace` surveys the trace to choose a checker. It must not mistake what is left for a complete
  // trace.
  it.each(sized([0], [0, 300, 600]))(
    'is accepted by `assay spec trace`, whichever one thing is left out: seed %i',
    async (seed) => {
      const lines = record(walkWith([installs, 'ReadIndex', 'ResumeLeadership'], { preVote: true }, seed).moves);
      const whole = await judgeFile(lines);
      expect(whole.map(({ checker, verdict }) => `${checker} ${verdict}`)).toEqual([
        'raft-safety valid',
        'raft-steps valid',
      ]);
      for (const omitted of SMALLEST) {
        const results = await judgeFile(leaveOut(lines, 3, { ...omitted, seed }));
        expect(alarms(results), JSON.stringify(omitted)).toEqual([]);
      }
    },
  );
});

/** Kinds of the engine's refusals that `raft-partial` does not judge. The keys are the words in its fact `ignored`. */
const IGNORED: Readonly<Record<string, RegExp>> = {
  'the rules of pre-votes': /^PreVote$/,
  'the rules of transfers': /^(TransferLeadership|TimeoutNow|ResumeLeadership|NoRequestsInTransfer)$/,
  'the rules of membership changes': /^(ChangeConfiguration|LearnersFollow|RemovedLeaderStepsDown)$/,
  Read: /^(ReadIndex|LeaseRead)$/,
};

/**
 * Steps that the engine refuses although other implementations may take them, as in the table of
 * `spec/trace/README.md`. Each pattern matches "EVENT: RULE GUARD after DAMAGE" of the engine's first refusal. A
 * missing step has "missing" as its event.
 */
const ALLOWED: Readonly<Record<string, RegExp>> = {
  'no reaction to a message': /^missing:/,
  'an answer that is not the one to the last request': /^Send \w+Response:/,
  'a request that leaves late, or again':
    /^Send (\w+: \w+ (IsLeader|CurrentTerm)|RequestVote: .*RequestVote\.(term|to)$)/,
  'a term that is recorded late, or by another event': /: UpdateTerm /,
  'a step that changes nothing':
    /^(AdvanceCommit: \w+ HighestOnQuorum|Compact: \w+ CoversMore|Vote: .* after insert Vote)/,
  'entries of an earlier message, appended late or again': /^Append: Accept.* after (drop|insert)/,
  'a commit index that is lower than it could be': /^AdvanceCommit: FollowerCommit/,
  'more applied, or after a start committed, than is recorded': /NextCommitted|CoversApplied|CommitIsOwn/,
  'a wrong remark':
    /^BecomeFollower: BecomeFollower|^Send RequestVote: .* TimeoutNow$|after change .*\.(leader|voters|next|learners)$/,
  'any sync, and a candidacy before it': /^(Durable:|.*OwnVoteDurable|Send RequestVote: PersistentBeforeAnswer)/,
  'any content of a snapshot': /^((Send )?InstallSnapshot: InstallSnapshot|.*: LogMatching)/,
};

function refusalIn({ title, place, kind, story }: Anomaly): string {
  const [, guard = ''] = /The guard that failed is (\w+)/.exec(story.join(' ')) ?? [];
  return `${title.includes(', and did not ') ? 'missing' : place}: ${kind} ${guard}`;
}

/** The outcome of `raft-partial` for a trace that the engine refuses; undefined if the engine accepts the trace. */
function outcome(lines: readonly TraceLine[], plan: Plan): string | undefined {
  const [refusal] = judgeSteps(lines, plan).anomalies;
  if (refusal === undefined) return undefined;
  const { verdict, facts } = judgeTrusted(withHeader(lines, plan.servers));
  if (verdict !== 'valid') return verdict === 'invalid' ? 'refused' : 'unknown';
  const isSaid = Object.entries(IGNORED).some(
    ([words, kinds]) => kinds.test(refusal.kind) && `${facts.ignored}`.includes(words),
  );
  return isSaid ? 'ignored' : refusalIn(refusal);
}

describe('raft-partial, with nothing left out,', () => {
  it('refuses the walks of a specification with a defect, or says that it ignores the rule', () => {
    const refused = new Set<Defect>();
    for (const defect of Object.keys(DEFECTS) as Defect[]) {
      for (let seed = 0; seed < sized(1, 6); seed++) {
        const plan = planOf(seed, { defect });
        const found = outcome(record(walk(plan)), plan);
        if (found === 'refused') refused.add(defect);
        // This defect may go unnoticed: installing a snapshot that ends exactly at the commit index changes nothing.
        const passes = defect === 'installs-older-snapshot' ? ['InstallSnapshot: InstallSnapshot IsNewer'] : [];
        expect([undefined, 'refused', 'unknown', 'ignored', ...passes], JSON.stringify(plan)).toContain(found);
      }
    }
    expect(refused.size).toBeGreaterThanOrEqual(sized(8, 14));
  });

  it('refuses a walk with one event changed, dropped or inserted, unless other implementations may do that', () => {
    const random = new Random(1);
    const outcomes = WALKS.filter(({ plan }) => plan.servers > 2).flatMap(({ plan, moves }) =>
      Array.from({ length: sized(5, 8) }, () => {
        const { lines, what } = damage(record(moves), plan.servers, random);
        return { found: outcome(lines, plan), what, plan };
      }).filter(({ found }) => found !== undefined),
    );
    const passed = outcomes.filter(({ found = '' }) => !['refused', 'unknown', 'ignored'].includes(found));
    expect(
      passed.filter(({ found, what }) => !Object.values(ALLOWED).some((step) => step.test(`${found} after ${what}`))),
    ).toEqual([]);
    expect(outcomes.filter(({ found }) => found === 'refused').length).toBeGreaterThan(0.4 * outcomes.length);
  });
});
