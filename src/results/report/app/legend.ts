import type { NodeState } from '../../words/describe-node.js';
import type { OutcomeName } from '../../words/describe-operation.js';
import { OUTCOME_MEANINGS, OUTCOMES } from '../../words/describe-operation.js';
import { FAULT_COLOUR_MEANINGS, faultColour } from '../fault-colours.js';
import { messageColours } from '../messages/message-colours.js';
import type { RunView } from '../run-view/run-view.js';
import { element } from './dom.js';

interface Mark {
  /** SVG elements within 16 × 10 pixels. */
  readonly shape: string;
  readonly meaning: string;
}

const OUTCOME_SHAPES: Readonly<Record<OutcomeName, string>> = {
  ok: `<rect width="16" height="10" rx="1" fill="var(--ok)"/>`,
  fail: `<rect x=".75" y=".75" width="14.5" height="8.5" fill="var(--fail)" fill-opacity=".25" stroke="var(--fail)" stroke-width="1.5"/>`,
  info: `<rect width="16" height="10" fill="var(--info)" fill-opacity=".45"/><rect width="4" height="10" fill="var(--info)"/>`,
  pending: `<rect width="16" height="10" fill="var(--pending)" fill-opacity=".45"/><rect width="4" height="10" fill="var(--pending)"/>`,
};

/** Explains the marks that occur in this run. Their shapes differ as well as their colours. */
export function legend(view: RunView): HTMLElement {
  const line = element('div', { class: 'legend' });
  for (const { shape, meaning } of marksOf(view)) {
    const mark = element('span');
    mark.innerHTML = `<svg viewBox="0 0 16 10" aria-hidden="true">${shape}</svg>`;
    mark.append(meaning);
    line.append(mark);
  }
  return line;
}

function marksOf(view: RunView): Mark[] {
  const { words, traitors, twins, faults, nodes, operations, anomalyOperations, traffic, checked } = view;
  const outcomes = new Set(operations.outcome);
  const states = new Set(nodes.flatMap(({ spans }) => spans.map(({ state }) => state)));
  const stateMeanings: Readonly<Record<NodeState, string>> = {
    leader: words.leader,
    candidate: words.candidateMeans,
    follower: words.follower,
    down: 'node does not answer',
    unknown: 'role unknown',
  };
  const faultColours = new Set(faults.map(({ kind }) => faultColour(kind)));
  return [
    ...OUTCOMES.filter((_, index) => outcomes.has(index)).map((outcome) => ({
      shape: OUTCOME_SHAPES[outcome],
      meaning: `${outcome}: ${OUTCOME_MEANINGS[outcome]}`,
    })),
    ...(anomalyOperations.flat(2).length > 0
      ? [{ shape: `<rect x="2" y="1.5" width="12" height="7" fill="var(--anomaly)"/>`, meaning: 'proves an anomaly' }]
      : []),
    ...(Object.keys(stateMeanings) as NodeState[])
      .filter((state) => states.has(state))
      .map((state) => ({
        shape: `<rect width="16" height="10" fill="var(--${state === 'unknown' ? 'faint' : state})"/>`,
        meaning: stateMeanings[state],
      })),
    ...(traitors.length > 0
      ? [{ shape: `<rect width="16" height="10" fill="var(--traitor)"/>`, meaning: 'traitor' }]
      : []),
    ...(twins.length > 0 ? [{ shape: `<rect width="16" height="10" fill="var(--twin)"/>`, meaning: 'its twin' }] : []),
    ...[...faultColours].map((colour) => ({
      shape: `<rect width="16" height="10" fill="var(--${colour})" fill-opacity=".26"/><rect width="2" height="10" fill="var(--${colour})"/>`,
      meaning: `fault: ${FAULT_COLOUR_MEANINGS[colour]}`,
    })),
    ...[...messageColours(traffic.messages)].map(([type, colour]) => ({
      shape: `<path d="M0 5h15m-5-3l5 3l-5 3" fill="none" stroke="var(--${colour})" stroke-width="1.5"/>`,
      meaning: type,
    })),
    ...(traffic.messages.some(({ receivedUs }) => receivedUs === undefined)
      ? [{ shape: `<path d="M4 1l8 8m0-8l-8 8" stroke="var(--ink)" stroke-width="1.5"/>`, meaning: 'lost message' }]
      : []),
    ...(checked?.isTimed === false
      ? []
      : [
          {
            shape: `<path d="M0 5h16" stroke="var(--muted)" stroke-width="1.5" stroke-dasharray="2 3"/>`,
            meaning: 'scheduled rate',
          },
        ]),
  ];
}
