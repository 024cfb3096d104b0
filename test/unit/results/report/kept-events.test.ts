import { expect, it } from 'vitest';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { KeptEvents } from '../../../../src/results/report/run-view/kept-events.js';

const note: RunEvent = { kind: 'note', timeUs: 1, text: 'a note' };
const term: RunEvent = { kind: 'trace', timeUs: 2, node: 'n1', name: 'UpdateTerm', term: 1 };
const message: RunEvent = { kind: 'trace', timeUs: 3, node: 'n1', name: 'Send', to: 'n2', message: {} };

it('keeps the history and the steps that the page draws, and no messages', () => {
  const kept = new KeptEvents();
  kept.observe(note, 100);
  kept.observe(term, 100);
  kept.observe(message, 1e9);
  expect(kept.outline).toEqual({ history: [note], steps: [term] });
});

it('has nothing, rather than a part, of a run that is too long', () => {
  const kept = new KeptEvents();
  for (let count = 0; count < 20; count++) kept.observe(note, 1e6);
  kept.observe(term, 100);
  expect(kept.outline).toBeUndefined();
});
