import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { canonicalText } from '../../../../spec/canonical-text.js';
import { DESIGNS, type Design, RECONFIGURED, type Size, Variant } from '../../../../spec/quorum/designs.js';
import type { QuorumMessage } from '../../../../spec/quorum/node.js';
import quorum from '../../../../spec/quorum/protocol.js';
import type { Entry } from '../../../../spec/quorum/rules.js';
import type { PathStep } from '../../../../spec/search/counterexample.js';
import { nodeName } from '../../../../spec/specification.js';
import type { FactLines, QuorumFacts } from '../../../../src/core/contracts/quorum-facts.js';
import { Random } from '../../../../src/core/kernel/random.js';
import { sized } from '../../../support/nightly.js';
import { counterexample, RULES_AND_DEFECTS } from '../../spec/quorum/counterexample.js';
import { walks } from '../../spec/raft/walks.js';
import { Transcript } from './transcript.js';

type Behaviour = readonly Pick<PathStep, 'action' | 'node' | 'message' | 'sent'>[];

/** Each fact is an item of its own, in a random order. */
function linesOf(variant: Variant, random: Random): FactLines {
  const voters = (epoch: number): QuorumFacts =>
    epoch >= RECONFIGURED ? { voters: variant.membersIn(epoch).length } : {};
  return {
    Prepare: ({ epoch }) => ({ epoch, asked: true, fromSlot: variant.slotsIn(epoch)[0], ...voters(epoch) }),
    Promise: ({ epoch, reports, commits }) =>
      random.shuffle([
        { epoch, promised: true },
        { epoch, entries: [] },
        ...reports.map((entry: Entry) => ({ epoch, entries: [{ slot: entry.slot, epoch: entry.epoch }] })),
        ...commits.map((committed: unknown) => ({ committed })),
      ]),
    Propose: ({ epoch, slot, value }) => ({ epoch, proposed: { slot, values: [value] }, ...voters(epoch) }),
    Accept: ({ epoch, slot }) => ({ epoch, accepted: { slot }, ...voters(epoch) }),
    Commit: ({ slot, value }) => ({ committed: { slot, value } }),
    HandOver: () => ({}),
    Recovery: () => ({}),
    RecoveryResponse: () => ({}),
  };
}

interface Play {
  readonly change?: (lines: FactLines) => FactLines;
  /** Whether a repeated message may arrive before the node handles the first. It could then excuse a defect. */
  readonly overtakes?: boolean;
}

/** Plays a behaviour to the judge. Running processes send some of their messages again, and those may arrive at once. */
function judged(
  size: Size,
  steps: Behaviour,
  seed: number,
  { change = (lines) => lines, overtakes = true }: Play = {},
): Transcript {
  const [variant, random] = [new Variant(size, undefined), new Random(seed)];
  const sizeOf = (kind: 'election' | 'commit') => (nodes: number) => variant.quorumAmong(kind, nodes);
  const cluster = new Transcript(
    size.nodes,
    { facts: change(linesOf(variant, random)), quorums: { election: sizeOf('election'), commit: sizeOf('commit') } },
    { durable: !variant.has('recovery') },
  );
  // The judge misses an acceptance or a commit only if the lines show such facts at all.
  cluster
    .send('n1', 'n2', { type: 'Accept', epoch: 0, slot: 0 })
    .send('n1', 'n2', { type: 'Commit', slot: 0, value: 0 });
  const deliveries = new Map<string, () => void>();
  const handled = new Set<string>();
  let [lanes, written] = [0, [] as QuorumMessage[]];
  const write = (message: QuorumMessage): (() => void) =>
    cluster.write(nodeName(message.from), nodeName(message.to), message, `${lanes++}`);
  for (const { action, node = 0, message, sent = [] } of steps) {
    if (action === 'Restart') {
      cluster.restart(nodeName(node));
      written = written.filter(({ from }) => from !== node);
    }
    if (message) {
      deliveries.get(canonicalText(message))?.();
      handled.add(canonicalText(message));
    }
    for (const each of sent as QuorumMessage[]) {
      const deliver = write(each);
      written.push(each);
      if (!deliveries.has(canonicalText(each))) deliveries.set(canonicalText(each), deliver);
    }
    if (written.length === 0 || !random.chance(0.3)) continue;
    const repeated = random.pick(written);
    const deliver = write(repeated);
    if ((overtakes || handled.has(canonicalText(repeated))) && random.chance(0.5)) deliver();
  }
  return cluster;
}

function behaviours(size: Size, seed: number, count: number): Behaviour[] {
  return walks(quorum.specification(size), { count, length: 100, seed }).map((walk) =>
    walk.map(({ message, sends, ...step }) => ({ ...step, message: message && JSON.parse(message), sent: sends })),
  );
}

const ALL = Object.keys(DESIGNS) as Design[];
const seeds = fc.integer({ min: 0, max: 2 ** 30 });
const sizeOf = (nodes: number, features: readonly Design[]): Size => ({
  nodes,
  terms: 6,
  log: 2,
  restarts: 3,
  features,
});

describe('the judge, on behaviours of the model', () => {
  it.each([[], ...ALL.map((design) => [design])].map((designs) => ({ designs })))(
    'finds nothing, and checks the commits, with the designs $designs',
    ({ designs }) => {
      const size = sizeOf(3, designs);
      const results = behaviours(size, 1, sized(6, 60)).map((steps, seed) => judged(size, steps, seed).result);
      expect(results.flatMap(({ anomalies }) => anomalies)).toEqual([]);
      expect(results.map(({ verdict }) => verdict)).not.toContain('unknown');
      const commits = results.flatMap(({ properties = [] }) =>
        properties.filter(({ name }) => name === 'Commit quorum'),
      );
      expect(commits.some(({ evidence }) => evidence.count > 0)).toBe(true);
    },
  );

  it('finds nothing with any designs together, whichever type the lines only guess', () => {
    const changes: ((lines: FactLines) => FactLines)[] = [
      (lines) => lines,
      ...['Prepare', 'Promise', 'Propose', 'Accept', 'Commit'].map((type) => (lines: FactLines) => ({
        ...lines,
        [type]: (...given: Parameters<FactLines[string]>) =>
          [lines[type]?.(...given) ?? []].flat().map((facts) => ({ ...facts, isGuess: true })),
      })),
      (lines) => ({ ...lines, Promise: ({ epoch }) => ({ epoch, promised: true }) }),
    ];
    fc.assert(
      fc.property(fc.subarray(ALL), fc.integer({ min: 3, max: 5 }), seeds, (designs, nodes, seed) => {
        const isTooFew = designs.includes('recovery') && designs.includes('flexible-quorums');
        const size = sizeOf(isTooFew ? 5 : nodes, designs);
        for (const steps of behaviours(size, seed, 2))
          for (const change of changes) expect(judged(size, steps, seed, { change }).result.anomalies).toEqual([]);
      }),
      { numRuns: sized(6, 200) },
    );
  });

  it.each(RULES_AND_DEFECTS)('finds %s where the defect %s breaks it', (rule, defect) => {
    const { size, violation: { path = [] } = {} } = counterexample(rule, defect);
    fc.assert(
      fc.property(seeds, (seed) => judged(size, path, seed, { overtakes: false }).broken.includes(rule)),
      { numRuns: sized(20, 500) },
    );
  });
});
