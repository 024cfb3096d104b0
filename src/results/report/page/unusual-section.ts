import { count, grouped } from '../../../core/kernel/count.js';
import { showTime } from '../../../core/kernel/units.js';
import type { UnusualFindings, UnusualSign } from '../../store/unusual.js';
import {
  describeBaseline,
  describeOptions,
  describeRarity,
  describeSignCaveat,
  fallbackSignsOf,
  functionName,
  strongestSignsOf,
  weakSignsOf,
} from '../../words/describe-unusual.js';
import { debugCommand } from '../debug-command.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';

/** The button "Show" opens the timeline for this long before and after a log line or a function call. */
const AROUND_US = 200_000;

/** What the page of a run offers, and the page of a campaign does not. */
interface Page {
  /** The command that replays the run. */
  readonly debug?: string | undefined;
  readonly hasTimeline?: boolean;
}

/** Undefined unless a campaign has compared the run with its valid runs. */
export function unusualSection({ unusual, run }: RunView): Markup | undefined {
  return (
    unusual &&
    html`<section id="unusual"><h2>What is unusual</h2>${comparison(unusual, { debug: debugCommand(run), hasTimeline: true })}</section>`
  );
}

/** The same below a failure in the page of a campaign. */
export function unusualPart(unusual: UnusualFindings | undefined, name?: string): Markup | undefined {
  return unusual && html`<h4>What is unusual${name && ` in ${name}`}</h4>${comparison(unusual)}`;
}

function comparison(unusual: UnusualFindings, page: Page = {}): Markup {
  const [basis, leads, weak] = [describeBaseline(unusual), strongestSignsOf(unusual), weakSignsOf(unusual)];
  const more =
    unusual.more > 0 ? html`<p class="checkfacts">This list leaves out ${grouped(unusual.more)} more.</p>` : undefined;
  return html`${basis && html`<p class="lede">${basis}</p>`}${table(leads, unusual, page)}
${describeOptions(unusual).map((sentence) => html`<p>${sentence}</p>`)}
${weak.length > 0 ? html`<details class="more"${fallbackSignsOf(unusual).length > 0 ? html` open` : undefined}><summary>${count(weak.length, 'weaker hint')}</summary>${table(weak, unusual, page)}${more}</details>` : more}`;
}

function table(
  signs: readonly UnusualSign[],
  unusual: UnusualFindings,
  { debug, hasTimeline }: Page,
): Markup | undefined {
  if (signs.length === 0) return undefined;
  const rows = signs.map((sign) => {
    const caveat = describeSignCaveat(sign);
    const command = debug && `${debug} ${momentOf(sign)}`;
    return html`<tr><td class="nowrap">${showTime(sign.timeUs)}${hasTimeline ? html` <button type="button" class="show" data-jump="${sign.timeUs - AROUND_US},${sign.timeUs + AROUND_US}">Show</button>` : undefined}</td><td>${sign.node}</td>
<th scope="row" style="font-weight:400">${sign.kind === 'line' ? line(sign) : entry(sign)}</th>
<td>${describeRarity(sign, unusual)}${caveat && html`<div class="checkfacts">${caveat}</div>`}${command && html`<div><button type="button" class="small" data-copy="${command}" title="${command}" aria-live="polite">Copy debug command</button></div>`}</td></tr>`;
  });
  return html`<table class="stack" style="margin-bottom:14px"><thead><tr><th scope="col">First</th><th scope="col">Node</th><th scope="col">Log line or function, before the violation</th><th scope="col" style="width:24%">Seen</th></tr></thead><tbody>${rows}</tbody></table>`;
}

/** The flags with which `assay debug` stops at the sign. */
function momentOf({ kind, text, node }: UnusualSign): string {
  const at = `${kind === 'line' ? 'log' : 'function'}:${text}`;
  return `--at '${at.replaceAll("'", "'\\''")}'${node ? ` --node ${node}` : ''}`;
}

function line({ text, times = 1, source, node, number }: UnusualSign): Markup {
  return html`logs <code>${text}</code>${times > 1 ? html` <b>${grouped(times)} times</b>` : undefined}
<div class="checkfacts">${source && `${source} · `}nodes/${node}.log:${number}</div>`;
}

function entry({ text, source, followers }: UnusualSign): Markup {
  const named = (name: string, at: string | undefined) => html`<code>${functionName(name)}</code>${at && ` (${at})`}`;
  const { first = [], all = 0 } = followers ?? {};
  const list = first.map((each, index) => html`${index > 0 ? ', ' : ''}${named(each.name, each.source)}`);
  const more = all > first.length ? ` and ${grouped(all - first.length)} more` : '';
  return html`enters ${named(text, source)}${all > 0 ? html`<div class="checkfacts">then ${list}${more}</div>` : undefined}`;
}
