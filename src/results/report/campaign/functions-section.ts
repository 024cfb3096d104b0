import { posix } from 'node:path';
import { grouped } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import type { CampaignRecord } from '../../store/campaign-record.js';
import {
  type CoveredFunction,
  type FunctionCoverage,
  type FunctionReach,
  hasRun,
} from '../../store/function-coverage.js';
import {
  bareFunctionName,
  byPackage,
  describeGaps,
  gapsInFiles,
  isPackageInUse,
  type UncoveredFile,
} from '../../words/describe-gaps.js';
import { html, type Markup } from '../page/markup.js';
import { foldedSection, type Section } from '../page/section.js';

const TITLES: readonly (readonly [FunctionReach, string])[] = [
  ['never', 'Never ran'],
  ['unsure', 'Perhaps inlined'],
  ['faults', 'Only under faults'],
  ['calm', 'Ran'],
];

const MOST = { files: 8, functions: 12 } as const;

const CURVE = { width: 600, height: 120, steps: 200 } as const;

/** Which functions of the nodes' program ran, by package. */
export function functionsSection({ functions: coverage }: CampaignRecord): Section | undefined {
  if (coverage === undefined) return undefined;
  const gaps = gapsInFiles(coverage.functions);
  const weightOf = (name: string): number =>
    gaps.reduce((sum, { own, weight }) => sum + (own[0]?.package === name ? weight : 0), 0);
  const packages = [...byPackage(coverage.functions)]
    .map(([name, own]) => ({ name, own, rank: isPackageInUse(own) ? weightOf(name) : -1 }))
    .sort((left, right) => right.rank - left.rank || left.name.localeCompare(right.name, 'en'));
  const table = html`${gapsTable(gaps.slice(0, MOST.files))}${curve(coverage)}
<p class="lede">Packages with the most important untested functions come first, and packages that hardly ran come last. Open a package to see its functions. “Only under faults” means that the function never ran before the first fault of a run. “Perhaps inlined” means that Assay saw no call, but the compiler may have inlined the function.</p>
<table class="stack"><thead><tr><th scope="col">Package</th>${TITLES.map(([, title]) => html`<th scope="col" class="number">${title}</th>`)}</tr></thead>
<tbody>${packages.map(({ name, own }) => packageRow(name, own))}</tbody></table>`;
  const gist = 'which parts of the program never ran';
  return foldedSection(
    { id: 'functions', title: 'Functions', gist },
    html`<p>${describeGaps(coverage)}</p>
${packages.length === 0 ? undefined : table}`,
  );
}

function gapsTable(gaps: readonly UncoveredFile[]): Markup | undefined {
  if (gaps.length === 0) return undefined;
  const rows = gaps.map(({ title, own, never }) => {
    const names = never.slice(0, MOST.functions).map((each) => html`<code>${bareFunctionName(each)}</code> `);
    const more = never.length > names.length ? `and ${grouped(never.length - names.length)} more` : '';
    return html`<tr><th scope="row">${title}</th><td class="number nowrap" data-label="ran">${grouped(own.filter(hasRun).length)} of ${grouped(own.length)}</td><td>${names}${more}</td></tr>`;
  });
  return html`<p class="lede">These functions never ran, although the code around them did. Consensus code, storage code and code that runs under faults come first.</p>
<table class="stack" style="margin-bottom:18px"><thead><tr><th scope="col">File</th><th scope="col" class="number">Ran</th><th scope="col">Never ran</th></tr></thead><tbody>${rows}</tbody></table>`;
}

function packageRow(name: string, functions: readonly CoveredFunction[]): Markup {
  const groups = TITLES.map(([reach, title]) => ({ title, own: functions.filter((each) => each.reach === reach) }));
  const item = (each: CoveredFunction): Markup => {
    const source =
      each.file && each.line ? html` <span class="source">${posix.basename(each.file)}:${each.line}</span>` : undefined;
    const short = each.name.startsWith(`${name}.`) ? each.name.slice(name.length + 1) : each.name;
    return html`<li><code>${short}</code>${source}</li>`;
  };
  const lists = groups.map(({ title, own }) =>
    own.length === 0 ? undefined : html`<p>${title}</p><ul>${own.map(item)}</ul>`,
  );
  return html`<tr><th scope="row"><details><summary>${name}</summary><div class="checkfacts">${lists}</div></details></th>
${groups.map(({ title, own }) => html`<td class="number" data-label="${title.toLowerCase()}">${grouped(own.length)}</td>`)}</tr>`;
}

/** A curve that still rises at its end says that a longer campaign would reach more. */
function curve({ functions, durationUs }: FunctionCoverage): Markup | undefined {
  const { width, height, steps } = CURVE;
  const timesUs = functions.filter(hasRun).map(({ firstUs = 0 }) => firstUs);
  if (timesUs.length === 0) return undefined;
  const endUs = timesUs.reduce((latest, each) => Math.max(latest, each), durationUs);
  const points = Array.from({ length: steps + 1 }, (_, step) => {
    const ran = timesUs.filter((timeUs) => timeUs <= (endUs * step) / steps).length;
    return `${(width * step) / steps},${Math.round(height * (1 - ran / functions.length))}`;
  });
  const lastUs = timesUs.reduce((latest, each) => Math.max(latest, each));
  const caption = `The curve shows how many of the ${grouped(functions.length)} functions had run at each point in ${formatDuration(endUs)} of simulated time. The last new function ran after ${formatDuration(lastUs)}.`;
  return html`<figure style="margin:0"><svg viewBox="-1 -1 ${width + 2} ${height + 2}" role="img" aria-label="${caption}" style="width:100%;max-width:${width}px" fill="none" stroke="currentColor">
<rect width="${width}" height="${height}" opacity="0.2"/><polyline points="0,${height} ${points.join(' ')}" stroke-width="2"/></svg>
<figcaption class="checkfacts">${caption}</figcaption></figure>`;
}
