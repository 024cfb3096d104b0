import { count, grouped } from '../../../core/kernel/count.js';
import { OUTCOMES } from '../../words/describe-operation.js';
import type { OperationColumns } from '../run-view/run-view.js';
import { button, element } from './dom.js';
import type { OperationFilter } from './operation-filter.js';

/** The maximum number of suggestions for a field. Any other name can still be typed. */
const MAX_SUGGESTIONS = 300;

interface FinderActions {
  find(filter: OperationFilter): void;
  /** Selects the next or the previous operation that was found. */
  step(by: 1 | -1): void;
}

/** The fields above the timeline in which the reader looks for operations. */
export class OperationSearch {
  readonly element: HTMLElement;
  private readonly fields: Readonly<Record<keyof OperationFilter, HTMLInputElement | HTMLSelectElement>>;
  private readonly found = element('output', { class: 'muted' });

  constructor(
    private readonly operations: OperationColumns,
    { find, step }: FinderActions,
  ) {
    const namesOf = (column: readonly number[]) =>
      [...new Set(column)].map((index) => operations.words[index] ?? '').filter((word) => word !== '');
    const keys = namesOf(operations.key);
    const processes = [...new Set(operations.process)].map(String);
    this.fields = {
      key: input('text', 'keys', 8),
      process: input('text', 'processes', 6),
      f: choice(namesOf(operations.f)),
      outcome: choice(OUTCOMES.filter((_, code) => operations.outcome.includes(code))),
      value: input('search', '', 9),
    };
    const { key, process, f, outcome, value } = this.fields;
    this.element = element(
      'form',
      { class: 'toolbar finder', role: 'search', 'aria-label': 'Find operations' },
      element('b', {}, 'Find'),
      ...(keys.length > 0 ? [labelled('key', key), suggestions('keys', keys)] : []),
      labelled('process', process),
      suggestions('processes', processes),
      labelled('function', f),
      labelled('outcome', outcome),
      labelled('value', value),
      element(
        'span',
        { class: 'group' },
        button('‹', 'Previous operation', () => step(-1)),
        button('›', 'Next operation', () => step(1)),
      ),
      this.found,
    );
    this.element.addEventListener('input', () => find(this.filter));
    this.element.addEventListener('submit', (event) => {
      event.preventDefault();
      step(1);
    });
  }

  /** Fills the fields with a filter that was set elsewhere, and shows how many operations match it. */
  show(filter: OperationFilter, found: number | undefined): void {
    for (const name of Object.keys(this.fields) as (keyof OperationFilter)[]) {
      if (this.fields[name].value !== filter[name]) this.fields[name].value = filter[name];
    }
    const shown = this.operations.process.length;
    this.found.textContent = found === undefined ? count(shown, 'operation') : `${grouped(found)} of ${grouped(shown)}`;
  }

  private get filter(): OperationFilter {
    const { key, process, f, outcome, value } = this.fields;
    return {
      key: key.value.trim(),
      process: process.value.trim(),
      f: f.value,
      outcome: outcome.value,
      value: value.value.trim(),
    };
  }
}

function labelled(name: string, field: HTMLElement): HTMLElement {
  return element('label', {}, name, field);
}

function input(type: string, list: string, size: number): HTMLInputElement {
  return element('input', { type, size: String(size), autocomplete: 'off', ...(list !== '' && { list }) });
}

function choice(names: readonly string[]): HTMLSelectElement {
  return element(
    'select',
    {},
    element('option', { value: '' }, 'any'),
    ...names.map((name) => element('option', { value: name }, name)),
  );
}

function suggestions(id: string, names: readonly string[]): HTMLElement {
  const sorted = [...names].sort((a, b) => a.localeCompare(b, 'en', { numeric: true })).slice(0, MAX_SUGGESTIONS);
  return element('datalist', { id }, ...sorted.map((name) => element('option', { value: name })));
}
