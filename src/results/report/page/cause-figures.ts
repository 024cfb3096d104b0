// Both figures are tables and lists, so that their text wraps on a narrow screen and needs no script.
import { showTime } from '../../../core/kernel/units.js';
import type { CausePictures, Cell } from '../cause/cause-pictures.js';
import type { Statement } from '../cause/statement.js';
import { html, type Markup } from './markup.js';

/** A message that takes longer is labelled with its arrival. */
const LATE_US = 50_000;
const COLOURS = 7;

/** The logs after each decisive step, as in Figure 8 of the Raft paper. */
export function logsFigure({ words, slots, panels }: CausePictures): Markup | undefined {
  if (panels.length === 0) return undefined;
  const cells = panels.flatMap(({ rows }) => rows.flatMap((row) => row.cells));
  const epochs = [...new Set(cells.flatMap((cell) => (cell.kind === 'entry' && cell.epoch) || []))];
  const gap = (at: number) => (at > 0 && slots[at] !== (slots[at - 1] ?? 0) + 1 ? ' gap' : '');
  const cellOf = (cell: Cell, at: number) => {
    const colour = cell.kind === 'entry' && cell.epoch ? ` e${(epochs.indexOf(cell.epoch) % COLOURS) + 1}` : '';
    const text = cell.kind === 'entry' ? html`${cell.epoch}${cell.value && html`<i>${cell.value}</i>`}` : undefined;
    return html`<td class="${cell.kind}${colour}${cell.isCommitted ? ' committed' : ''}${gap(at)}"><span>${cell.kind === 'unknown' ? '?' : text}</span></td>`;
  };
  const tables = panels.map(
    ({ step, breaks, rows }, at) => html`<table${breaks && html` class="breaks"`}>
<caption><b>(${String.fromCharCode(97 + at)}) ${showTime(step.sentUs)}</b> ${step.from} ${step.to ? `sends ${step.type} to ${step.to}` : step.type}${brokenMark(breaks)}</caption>
<tr><th scope="col">${words.slot}</th>${slots.map((slot, column) => html`<th scope="col" class="${gap(column)}">${words.showSlot(slot)}</th>`)}<th scope="col">${words.epoch}</th></tr>
${rows.map((row) => html`<tr><th scope="row">${row.node}</th>${row.cells.map(cellOf)}<td>${row.epoch ?? '?'}${row.leads ? ' ★' : ''}</td></tr>`)}</table>`,
  );
  const hasValues = cells.some((cell) => cell.kind === 'entry' && cell.value);
  return html`<figure class="panel logs"><div>${tables}</div>
<figcaption>The logs, as each node had last shown them in its trace or its messages. An entry has the number and colour of its ${words.epoch}${hasValues ? `, and letters tell the values of one ${words.slot} apart` : ''}. A bar below it: the node has committed it. ★: leader. ?: unknown. Empty: the record shows no entry.</figcaption></figure>`;
}

/** The messages that prove the violation, from top to bottom in the order in which they were sent. */
export function sequenceFigure({ nodes: all, sequence }: CausePictures): Markup {
  const nodes = all.filter((node) => sequence.some(({ step }) => step.from === node || step.to === node));
  const x = (node: string) => ((nodes.indexOf(node) + 0.5) / nodes.length) * 100;
  const rows = sequence.map(({ step, breaks }) => {
    const [from, to] = [x(step.from), x(step.to ?? step.from)];
    const kind = !step.to ? 'own' : `${to > from ? 'right' : 'left'}${step.deliveredUs === undefined ? ' lost' : ''}`;
    return html`<li${breaks && html` class="breaks"`}><p><time>${showTime(step.sentUs)}</time> ${step.from}${step.to && ` → ${step.to}`} <b>${step.type}</b> <code>${step.label}</code>${arrivalOf(step)}${brokenMark(breaks)}</p>
<i class="${kind}" style="margin-left:${Math.min(from, to).toFixed(1)}%;width:${Math.abs(to - from).toFixed(1)}%"></i></li>`;
  });
  return html`<figure class="panel sequence"><p aria-hidden="true">${nodes.map((node) => html`<b>${node}</b>`)}</p>
<ol style="--nodes:${nodes.length}">${rows}</ol>
<figcaption>Only the messages that prove the violation, in the order in which they were sent. A dot is a node’s own step.</figcaption></figure>`;
}

function arrivalOf({ to, sentUs, deliveredUs }: Statement): string {
  if (!to) return '';
  if (deliveredUs === undefined) return ' (no arrival seen)';
  return deliveredUs - sentUs > LATE_US ? ` (arrives at ${showTime(deliveredUs)})` : '';
}

function brokenMark(rule: string | undefined): Markup | undefined {
  return rule === undefined ? undefined : html` <strong>✗ ${rule}</strong>`;
}

export const CAUSE_STYLE = `
.beside { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 420px), 1fr)); gap: 12px 20px; align-items: start; margin-bottom: 12px; overflow-wrap: anywhere; }
.beside figure { margin: 0; padding: 10px 12px; min-width: 0; print-color-adjust: exact; }
.beside figcaption { margin-top: 8px; color: var(--muted); font-size: 12.5px; }
.beside strong { display: inline-block; color: var(--invalid); }
#case p, .chain p { margin: 0 0 4px; }
.chain, .played, .sequence ol { margin: 0; padding: 0; list-style: none; }
.chain li { padding: 0 0 6px 12px; border-left: 3px solid var(--line); }
.chain li:first-child { border-color: var(--invalid); }
.chain p, .played { font-size: 14px; }
.logs > div { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 250px), 1fr)); gap: 14px 16px; align-items: end; }
.logs table { width: 100%; border-collapse: collapse; break-inside: avoid; }
.logs caption { padding-bottom: 2px; font-size: 13px; line-height: 1.35; text-align: left; }
.logs :is(th, td) { padding: 2px 1px; border: 0; font: 11.5px/1.2 var(--mono); letter-spacing: 0; text-align: center; text-transform: none; vertical-align: middle; }
.logs :where(th[scope="col"]) { width: 40px; }
.logs tr > :is(:first-child, :last-child) { padding-inline: 3px; white-space: nowrap; text-align: left; }
.logs tr > :last-child { width: auto; padding-left: 8px; }
.logs .gap { padding-left: 8px; }
.logs span { display: block; min-width: 22px; height: 22px; margin-bottom: 3px; border-radius: 3px; font-weight: 600; line-height: 20px; white-space: nowrap; border: 1px solid transparent; }
.logs .entry span { border-color: var(--hue, var(--muted)); background: color-mix(in srgb, var(--hue, var(--panel)) 35%, var(--panel)); }
.logs .unknown span { border: 1px dashed var(--muted); color: var(--muted); font-weight: 400; }
.logs .committed span { box-shadow: 0 3px 0 var(--ink); }
${Array.from({ length: COLOURS }, (_, at) => `.logs .e${at + 1} { --hue: var(--node-${at + 1}); }`).join(' ')}
.sequence > p { display: flex; margin: 0; text-align: center; }
.sequence > p b { flex: 1; }
.sequence li { padding: 4px 0 7px; break-inside: avoid; background: linear-gradient(90deg, transparent calc(50% - 1px), var(--line) 0 calc(50% + 1px), transparent 0) 0 0 / calc(100% / var(--nodes)) 100%; }
.sequence li p { width: fit-content; margin: 0 0 6px; background: var(--panel); font-size: 12.5px; line-height: 1.35; }
.sequence time { color: var(--muted); }
.sequence code { font-size: 11.5px; }
.sequence i { position: relative; display: block; border-top: 2px solid; }
.sequence .breaks i { color: var(--invalid); }
.sequence .lost { border-top-style: dashed; }
.sequence i::after { content: ""; position: absolute; top: -6px; border: 5px solid transparent; }
.sequence .right::after { right: -5px; border-left: 9px solid; }
.sequence .left::after { left: -5px; border-right: 9px solid; }
.sequence .own::after { left: -5px; border-color: currentColor; border-radius: 50%; }
`;
