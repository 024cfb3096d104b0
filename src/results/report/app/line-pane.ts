import { firstIndexWhere } from '../../../core/kernel/binary-search.js';
import { formatTime } from '../axis.js';
import { setTabStop, wireArrowKeys } from './arrow-keys.js';
import { button, commandBox, element, scrollToShow } from './dom.js';
import type { TimelineItem } from './track.js';

/** Lines per page. More would make the timeline stutter. */
const PAGE = 50;
/** If no line is this close to the moment, the pane says so. */
const NEAR_US = 1_000_000;

/** A log line, a message or a protocol step. */
export interface Line {
  readonly timeUs: number;
  /** The nodes under which the filter lists the line. */
  readonly nodes: readonly string[];
  readonly head: string;
  readonly text: string;
  /** Whether the line says why a node crashed. */
  readonly isPanic?: boolean;
  hit(): TimelineItem;
}

/** Why a pane lacks lines at some moment. `isOmitted` means that `assay report --around` would add them. */
interface Absence {
  readonly reason: string;
  readonly isOmitted?: boolean;
}

export interface LineSource {
  readonly title: string;
  readonly filterLabel: string;
  /** In time order. */
  readonly lines: readonly Line[];
  absenceAt(timeUs: number): Absence | undefined;
}

/** Lists logs or messages around the selected moment, which a divider marks. */
export class LinePane {
  readonly element: HTMLElement;
  private readonly node: HTMLSelectElement;
  private readonly search: HTMLInputElement;
  private readonly status = element('div', { class: 'absence' });
  private readonly list = element('ol');
  private readonly divider = element('li', { class: 'now' });
  private readonly earlier = button('‹', 'Previous lines', () => this.showFrom(this.first - PAGE));
  private readonly later = button('›', 'Next lines', () => this.showFrom(this.first + PAGE));
  /** All lines that match the filter fields. */
  private found: readonly Line[];
  /** The rows of the current page, and the index in `found` of the first. */
  private rows: readonly HTMLElement[] = [];
  private first = 0;
  private momentUs = 0;
  /** The line that the reader selected in this pane. The pane keeps its page for that selection. */
  private chosen: { readonly hit: TimelineItem; readonly line: Line } | undefined;

  /** @param run the argument that names the run in a command */
  constructor(
    private readonly source: LineSource,
    private readonly run: string,
    private readonly choose: (hit: TimelineItem) => void,
  ) {
    const { title, filterLabel, lines } = source;
    this.found = lines;
    const nodes = [...new Set(lines.flatMap((line) => line.nodes))].sort(
      new Intl.Collator('en', { numeric: true }).compare,
    );
    this.node = element(
      'select',
      { 'aria-label': filterLabel },
      element('option', { value: '' }, 'all'),
      ...nodes.map((name) => element('option', {}, name)),
    );
    this.search = element('input', {
      type: 'search',
      size: '6',
      placeholder: 'Search',
      'aria-label': `Search ${title}`,
    });
    const head = element('div', { class: 'toolbar' }, element('h3', {}, title));
    if (lines.length > 1)
      head.append(this.node, this.search, element('span', { class: 'group' }, this.earlier, this.later));
    head.addEventListener('input', () => this.find());
    const size = lines.length > 2 ? 'lines long' : 'lines';
    this.element = element('div', { class: size, role: 'group', 'aria-label': title }, head, this.status, this.list);
    wireArrowKeys(this.list, () => this.pageAroundFocus());
  }

  /** Explains missing lines. That changes the height of both panes, so it comes before {@link scroll}. */
  setMoment(momentUs: number, selected: TimelineItem | undefined): void {
    this.momentUs = momentUs;
    if (this.chosen?.hit !== selected) this.chosen = undefined;
    const { reason, isOmitted } = this.absence() ?? {};
    const command = `npx --no assay report ${this.run} --around ${(momentUs / 1e6).toFixed(3)}s`;
    this.status.replaceChildren(
      reason ?? '',
      isOmitted ? commandBox(command, 'Command that adds the missing lines to this report') : '',
    );
    this.status.hidden = reason === undefined;
    this.element.classList.toggle('choosing', this.chosen !== undefined);
  }

  /** Scrolls to the moment. Just after a crash it scrolls to the panic, which a long stack trace would push out of view. */
  scroll(): void {
    if (this.chosen) {
      this.markMoment();
      const row = this.rows[this.split() - this.first - 1];
      if (row) scrollToShow(this.list, row.offsetTop, row.offsetHeight);
      return;
    }
    const { momentUs, list } = this;
    const panic = this.found.findIndex(({ isPanic, timeUs }) => isPanic && Math.abs(timeUs - momentUs) < NEAR_US / 10);
    this.showFrom((panic >= 0 ? panic : this.split()) - PAGE / 2);
    const [row, share] = panic >= 0 ? [this.rows[panic - this.first], 0.3] : [this.divider, 0.65];
    const top = (row?.offsetTop ?? 0) - list.clientHeight * share;
    // Begin with a whole row, unless that would skip most of a long one.
    const whole = this.rows.find(({ offsetTop }) => offsetTop >= top)?.offsetTop ?? top;
    list.scrollTop = whole - top < list.clientHeight / 4 ? whole : top;
  }

  private absence(): Absence | undefined {
    const { found, source, momentUs } = this;
    if (found.length === 0 && source.lines.length > 0) return { reason: 'No line matches the filter.' };
    const split = this.split();
    const isNear = [found[split - 1], found[split]].some((line) => line && Math.abs(line.timeUs - momentUs) <= NEAR_US);
    const quiet = { reason: 'No lines within 1 s of this moment. These are the nearest lines.' };
    return source.absenceAt(momentUs) ?? (isNear ? undefined : quiet);
  }

  /** The index of the first line after the moment. */
  private split(): number {
    if (this.chosen) return this.found.indexOf(this.chosen.line) + 1;
    return firstIndexWhere(this.found, ({ timeUs }) => timeUs > this.momentUs);
  }

  private find(): void {
    const node = this.node.value;
    const word = this.search.value.trim().toLowerCase();
    this.found = this.source.lines.filter(
      ({ nodes, head, text }) =>
        (node === '' || nodes.includes(node)) && `${head} ${text}`.toLowerCase().includes(word),
    );
    this.setMoment(this.momentUs, undefined);
    this.scroll();
  }

  private pageAroundFocus(): void {
    const index = this.first + this.rows.findIndex((row) => row.contains(document.activeElement));
    this.showFrom(index - PAGE / 2);
    this.rows[index - this.first]?.querySelector('button')?.focus();
  }

  private showFrom(first: number): void {
    const { found } = this;
    this.first = Math.max(0, Math.min(first, found.length - PAGE));
    this.earlier.disabled = this.first === 0;
    this.later.disabled = this.first + PAGE >= found.length;
    this.rows = found.slice(this.first, this.first + PAGE).map((line) => this.row(line));
    this.list.replaceChildren(...this.rows);
    this.list.scrollTop = 0;
    this.markMoment();
  }

  private markMoment(): void {
    const { rows, list, divider } = this;
    const split = this.split() - this.first;
    for (const [index, row] of rows.entries()) {
      row.className = index >= split ? 'later' : this.chosen && index === split - 1 ? 'chosen' : '';
    }
    divider.textContent = formatTime(this.momentUs, 1000);
    if (rows.length > 1 && split >= 0 && split <= rows.length) list.insertBefore(divider, rows[split] ?? null);
    setTabStop(list, (rows[split - 1] ?? rows[0])?.querySelector('button'));
  }

  private row(line: Line): HTMLElement {
    const row = element(
      'li',
      {},
      element('button', { type: 'button', tabindex: '-1' }, formatTime(line.timeUs, 1000)),
      element('code', {}, element('b', {}, line.head), ' ', line.isPanic ? element('mark', {}, line.text) : line.text),
    );
    row.addEventListener('click', ({ target }) => {
      // The reader is selecting text to copy it.
      if (!(target instanceof HTMLButtonElement) && getSelection()?.type === 'Range') return;
      this.chosen = { hit: line.hit(), line };
      this.choose(this.chosen.hit);
    });
    return row;
  }
}
