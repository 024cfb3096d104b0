import { type CheckResult, type PeerMessages, type PeerTraffic, Random } from 'assay/plugin';
import { expect, it } from 'vitest';
import { MessagesStep } from '../../../../src/run/diagnosis/doctor/messages-step.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { planRun } from '../../../../src/run/plan/plan-run.js';
import { readerOf } from '../../../../src/systems/messages/reader-of.js';
import { sized } from '../../../support/nightly.js';
import { catalogueOf, REGISTERS } from '../../../support/short-adapters.js';
import type { Bug } from '../maelstrom/raft/threaded-raft.js';
import { type Dialect, drawDialect, PLAIN, render } from './dialects.js';
import { referenceScript, type Script, threadedScript } from './scripts.js';

/** Any seed must pass: `ASSAY_DIALECT_SEED=7 ASSAY_DIALECTS=20 npx vitest run raft-messages/dialects`. */
const SEED = Number(process.env.ASSAY_DIALECT_SEED ?? 1);
const DIALECTS_FOR_EACH = Number(process.env.ASSAY_DIALECTS ?? sized(1, 40));
const GIVEN: PeerMessages = { decoder: 'json-lines', ports: 'all' };

function judge({ nodes }: Script, traffic: readonly PeerTraffic[], given = GIVEN): CheckResult {
  const reader = readerOf(given, { system: 'test', nodes, ports: [], durable: true, mayHaveForgotten: () => false });
  for (const [timeUs, each] of traffic.entries()) reader.observe(timeUs, each);
  return reader.conclude();
}

/** The `peerMessages` that `assay doctor` prints. */
async function advised({ nodes, steps }: Script, traffic: readonly PeerTraffic[]): Promise<PeerMessages> {
  const catalogue = await catalogueOf({ ...REGISTERS, observation: { peerMessages: GIVEN } });
  const options = runOptions({ system: 'registers', workload: 'register', nodes: nodes.length });
  const step = MessagesStep.of(await planRun(options, catalogue));
  for (const [timeUs, each] of traffic.entries()) step?.observe(timeUs, each);
  const line = /observation: (.*),$/m.exec(step?.conclude()?.wayOut ?? '')?.[1];
  // A run with hardly any commit does not show which field has the commit index, so the user fills it in.
  const commits = new Set(steps.map((step) => 'sent' in step && step.sent.message.leaderCommit));
  const filled = commits.size > 12 ? line : line?.replace("leaderCommit: '…'", "leaderCommit: 'durableUpTo'");
  return filled === undefined ? GIVEN : new Function(`return ${filled}`)().peerMessages;
}

function* renderings(script: Script, random: Random): Generator<[Dialect, PeerTraffic[]]> {
  const others = [1, 2].map(() => threadedScript(random.int(1, 1e9), script.nodes.length, undefined, false));
  for (let drawn = 0; drawn < DIALECTS_FOR_EACH; drawn++) {
    const dialect = drawDialect(random);
    yield [dialect, render(script, others, dialect, random)];
  }
}

const rulesOf = ({ anomalies }: CheckResult) => [...new Set(anomalies.map(({ kind }) => kind))];
const rowOf = ({ properties = [] }: CheckResult, rule: string) =>
  properties.find(({ brokenBy }) => brokenBy?.includes(rule));
const unusual = (dialect: Dialect) =>
  JSON.stringify(
    Object.entries(dialect)
      .filter(([name, value]) => PLAIN[name as keyof Dialect] !== value)
      .map((each) => each.join(': ')),
  );

it.each([
  ['the reference Raft', 3],
  ['the reference Raft', 5],
  ['a Raft with threads', 3],
  ['a Raft with threads', 4],
  ['a Raft with threads', 5],
])('%s with %i nodes gets no violation and no warning in any dialect', async (source, size) => {
  const random = new Random(SEED).fork(`${source} ${size}`);
  const seed = random.int(1, 1e9);
  const script = source.includes('reference') ? await referenceScript(seed, size) : threadedScript(seed, size);
  for (const [dialect, traffic] of renderings(script, random)) {
    const given = await advised(script, traffic);
    const [guessed, settled] = [judge(script, traffic), judge(script, traffic, given)];
    const about = `${unusual(dialect)} ${JSON.stringify(given)}`;
    for (const result of [guessed, settled]) {
      const { verdict, marked = [], summary } = result;
      // Nothing can be checked until the mapping names the types.
      const expected = result === guessed && dialect.names === 'own types' ? 'unknown' : 'valid';
      expect.soft([verdict, ...marked.map(({ kind }) => kind)], `${about} ${summary}`).toEqual([expected]);
    }
    // The doctor's line earns the ticks.
    for (const rule of ['ElectionSafety', 'VoteOnce'])
      expect.soft(rowOf(settled, rule)?.lacks, `${about} ${rule}`).toBeUndefined();
    expect
      .soft(rowOf(settled, 'CommitQuorum')?.evidence.count, about)
      .toBeGreaterThanOrEqual(
        Math.min(1, rowOf(judge(script, render(script, [], PLAIN, random)), 'CommitQuorum')?.evidence.count ?? 0),
      );
  }
});

/** What a row may name as the reason for a missing tick, if the dialect has this feature. */
const REASONS: Partial<Record<keyof Dialect, RegExp>> = {
  names: /leaderCommit|agreed|yes|have|Elect|Push/i,
  indexes: /firstIndex|commitIsLength/,
  heartbeats: /Ping/,
  groups: /groups: /,
  witness: /witnesses: /,
  preVotes: /preVote: /,
  snapshots: /GetState/,
};

const MUTANTS: readonly (readonly [bug: string, size: number])[] = [
  ['votes twice', 5],
  ['takes two for a majority', 5],
  ['ignores logs when it votes', 3],
  ['commits with a minority', 5],
  ['counts stale answers', 3],
  ['ignores prevLogTerm', 3],
  ['stays leader in a later term', 3],
  ['commit-self-majority-odd', 3],
];

it.each(MUTANTS)(
  'the mutant "%s" is invalid in any dialect, or lacks the tick until the doctor settles it',
  async (bug, size) => {
    const random = new Random(SEED).fork(bug);
    const scriptOf = async (seed: number) =>
      bug.includes('-') ? referenceScript(seed, size, bug) : threadedScript(seed, size, bug as Bug);
    // A witness hides the commands that only it gets, so they are left out here too.
    const shownIn = (script: Script) =>
      rulesOf(judge(script, render(script, [], { ...PLAIN, witness: 'no command' }, random)));
    let script = await scriptOf(random.int(1, 1e9));
    while (shownIn(script).length === 0) script = await scriptOf(random.int(1, 1e9));
    const shown = shownIn(script);
    for (const [dialect, traffic] of renderings(script, random)) {
      const result = judge(script, traffic);
      const reasons = Object.entries(REASONS).filter(
        ([name]) => dialect[name as keyof Dialect] !== PLAIN[name as keyof Dialect],
      );
      for (const rule of result.verdict === 'invalid' ? [] : shown) {
        const lacks = rowOf(result, rule)?.lacks ?? 'a tick';
        expect
          .soft(
            reasons.some(([, reason]) => reason.test(lacks)),
            `${unusual(dialect)} ${rule}: ${lacks}`,
          )
          .toBe(true);
      }
      const given = await advised(script, traffic);
      const settled = judge(script, traffic, given);
      expect
        .soft(
          rulesOf(settled).some((rule) => shown.includes(rule)),
          `${unusual(dialect)} ${JSON.stringify(given)} ${shown} ${settled.summary}`,
        )
        .toBe(true);
    }
  },
);
