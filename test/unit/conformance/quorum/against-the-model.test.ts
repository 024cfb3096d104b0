import { describe, expect, it } from 'vitest';
import { canonicalText } from '../../../../spec/canonical-text.js';
import quorum, { type QuorumMessage } from '../../../../spec/quorum/protocol.js';
import type { PathStep } from '../../../../spec/search/counterexample.js';
import { nodeName } from '../../../../spec/specification.js';
import type { FactLines } from '../../../../src/core/contracts/quorum-facts.js';
import { counterexample, RULES_AND_DEFECTS } from '../../spec/quorum/counterexample.js';
import { walks } from '../../spec/raft/walks.js';
import { Transcript } from './transcript.js';

const LINES: FactLines = {
  Prepare: ({ epoch }) => ({ epoch, asked: true, fromSlot: 1 }),
  Promise: ({ epoch, reports }) => ({
    epoch,
    promised: true,
    entries: reports.map(({ slot, epoch }: never) => ({ slot, epoch })),
  }),
  Propose: ({ epoch, slot, value }) => ({ epoch, proposed: { slot, values: [value] } }),
  Accept: ({ epoch, slot }) => ({ epoch, accepted: { slot } }),
  Commit: ({ slot, value }) => ({ committed: { slot, value } }),
};

function judged(
  nodes: number,
  steps: readonly Pick<PathStep, 'action' | 'node' | 'message' | 'sent'>[],
  facts = LINES,
): Transcript {
  const cluster = new Transcript(nodes, { facts });
  // The judge misses an acceptance or a commit only if the lines show such facts at all.
  cluster
    .send('n1', 'n2', { type: 'Accept', epoch: 0, slot: 0 })
    .send('n1', 'n2', { type: 'Commit', slot: 0, value: 0 });
  const deliveries = new Map<string, () => void>();
  for (const [at, { action, node = 0, message, sent = [] }] of steps.entries()) {
    if (action === 'Restart') cluster.restart(nodeName(node));
    if (message) deliveries.get(canonicalText(message))?.();
    for (const each of sent as QuorumMessage[]) {
      const deliver = cluster.write(nodeName(each.from), nodeName(each.to), each, `${at}`);
      if (!deliveries.has(canonicalText(each))) deliveries.set(canonicalText(each), deliver);
    }
  }
  return cluster;
}

describe('the judge, on behaviours of the model', () => {
  it.each([3, 5])('finds nothing with %i correct nodes, whichever type it does not know', (nodes) => {
    const model = quorum.specification({ nodes, terms: 6, log: 3, restarts: 3 });
    const behaviours = walks(model, { count: 12, length: 90, seed: 1 }).map((walk) =>
      walk.map(({ message, sends, ...step }) => ({ ...step, message: message && JSON.parse(message), sent: sends })),
    );
    for (const unknown of ['', ...Object.keys(LINES)]) {
      const facts = Object.fromEntries(Object.entries(LINES).filter(([type]) => type !== unknown));
      expect(behaviours.flatMap((steps) => judged(nodes, steps, facts).broken)).toEqual([]);
    }
    const properties = behaviours.flatMap((steps) => judged(nodes, steps).result.properties ?? []);
    expect(properties.filter(({ name, evidence }) => name === 'Commit quorum' && evidence.count > 0)).not.toEqual([]);
  });

  // A node that takes its own value tells nobody. A value is chosen before any message can show it.
  const shown = RULES_AND_DEFECTS.filter(([rule]) => !['Agreement', 'ChosenKept'].includes(rule));
  it.each(shown)('finds %s where the defect %s breaks it first', (rule, defect) => {
    expect(judged(3, counterexample(rule, defect)?.path ?? []).broken[0]).toBe(rule);
  });
});
