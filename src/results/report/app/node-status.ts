import { grouped } from '../../../core/kernel/count.js';
import { stateText } from '../../words/describe-node.js';
import type { RunView } from '../run-view/run-view.js';
import { element } from './dom.js';
import { valueAt } from './node-track.js';

/** A table of each node's last known role, term and progress at a moment, and the faults that involve the node. */
export function nodeStatus({ nodes, words, faults, endUs }: RunView, momentUs: number): HTMLElement {
  // Spans exclude their end, and the last spans end with the run.
  const timeUs = Math.min(momentUs, endUs - 1);
  const active = faults.filter(({ fromUs, toUs }) => fromUs === timeUs || (fromUs < timeUs && timeUs < toUs));
  // Leave out the columns that the system never reports.
  const isReported = [
    nodes.some(({ spans }) => spans.some(({ term }) => term !== undefined)),
    nodes.some(({ commit }) => commit.index.length > 0),
  ];
  const rows = nodes.map(({ id, spans, commit }) => {
    const { state = 'unknown', term } = spans.findLast(({ fromUs }) => fromUs <= timeUs) ?? {};
    const numbers = [term, valueAt(commit.timeUs, commit.index, timeUs)].filter((_, at) => isReported[at]);
    const kinds = new Set(active.filter((fault) => fault.nodes.includes(id)).map(({ kind }) => kind));
    const swatch = element('i', { style: `background: var(--${state === 'unknown' ? 'faint' : state})` });
    return element(
      'tr',
      {},
      element('th', { scope: 'row' }, id),
      element('td', { class: 'nowrap' }, swatch, stateText(words, state)),
      ...numbers.map((value) => element('td', { class: 'number' }, value === undefined ? '–' : grouped(value))),
      element('td', {}, [...kinds].join(', ') || '–'),
    );
  });
  const head = (text: string, style = '') => element('th', { scope: 'col', class: style }, text);
  const numbered = [words.term, words.progress].filter((_, at) => isReported[at]).map((text) => head(text, 'number'));
  const heads = [head('node'), head('role'), ...numbered, head('faults')];
  return element('table', {}, element('thead', {}, element('tr', {}, ...heads)), element('tbody', {}, ...rows));
}
