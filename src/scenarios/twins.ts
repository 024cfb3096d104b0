import { byzantine, kill, packet, partition, type ScenarioStep, type Steps, withWeight } from 'assay/plugin';

/** Long enough for each side to elect a leader, and to decide something. */
const PAST_ELECTION = { lastsMs: [1200, 3000], pausesMs: [100, 600] } as const;

function copies(options: ScenarioStep['options']): ScenarioStep {
  return byzantine(options, { ...PAST_ELECTION, hasTraitors: true });
}

/** Both twins of the leader begin at the same place of the log, and each has a side to itself. */
export const SPLIT_LEADER = copies({ behaviour: 'twin', nodes: 'leader', start: 'first', cut: 'true' });

/** The same, but the honest nodes can compare what they were told. */
export const EQUIVOCATING_LEADER = copies({ behaviour: 'twin', nodes: 'leader', start: 'first', cut: 'false' });

/** Traitors for other people's programs. */
export const TWINS: readonly Steps[] = [
  ...withWeight(2, [SPLIT_LEADER]),
  [EQUIVOCATING_LEADER],
  ...withWeight(2, [copies({})]),
  [copies({ behaviour: 'twin', start: 'copy', cut: 'true' })],
  [copies({ behaviour: 'twin', start: 'copy', cut: 'false' })],
  [copies({ behaviour: 'twin', start: 'meeting' })],
  [copies({ behaviour: 'twin+amnesia', start: 'copy' })],
  // Twins vote in elections, and lead after them.
  [copies({ cut: 'false' }), partition({ shape: 'isolate-leader' }, { lastsMs: [800, 2000], pausesMs: [300, 1200] })],
  // Only some nodes have seen a vote when the sides change.
  [copies({}), packet({ kind: 'delay', delay: [30, 300] }, PAST_ELECTION)],
  [copies({ start: 'copy' }), kill({ target: 'one' }, { lastsMs: [50, 500], pausesMs: [800, 2000] })],
];

/** The cluster must recover while the twins stay. An episode cannot have these. */
export const LASTING_TWINS: readonly Steps[] = withWeight(3, [copies({ stay: 'true' })]);
