import { count, grouped } from '../../../core/kernel/count.js';
import { formatDuration, usFromMs } from '../../../core/kernel/units.js';
import { faultSources, nameWithOptions } from '../../words/describe-run.js';
import type { RunView } from '../run-view/run-view.js';
import { camelCaseToWords } from './camel-case.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';

/** Options, sizes and versions of the run: what a reader needs in order to trust or to repeat it. */
export function runFactsSection({ run }: RunView): Markup {
  const { options, counts } = run;
  const facts: [name: string, fact: string | undefined][] = [
    ['Run', run.id],
    ['Started', run.startedAt],
    ['System', nameWithOptions(options.system, options.systemOptions)],
    ['Backend', `${options.backend}, ${count(options.nodes, 'node')}`],
    ['Workload', nameWithOptions(options.workload, options.workloadOptions)],
    ['Nemeses', faultSources(options, nameWithOptions).join(', ') || 'none'],
    [
      'Load',
      `${count(options.concurrency, 'client process', 'client processes')}, ${grouped(options.rate)} operations a second for ${durationOf(options.timeLimitMs)}, timeout ${durationOf(options.operationTimeoutMs)}`,
    ],
    ['Duration', `${formatDuration(run.durationUs)}; Assay took ${durationOf(run.wallMs)} of real time`],
    ['Recovery deadline', durationOf(options.recoveryMs)],
    ['Time limit of each checker', durationOf(options.checkBudgetMs)],
    ['Seed', String(options.seed)],
    ['Trace events', grouped(counts.traceEvents)],
    [
      'Dropped operations',
      counts.shed > 0
        ? `${grouped(counts.shed)}, because every client process was busy at the scheduled time`
        : undefined,
    ],
    ['Hash of all events', run.streamHash],
    ...Object.entries(run.facts).map(([name, fact]): [string, string] => [capitalized(camelCaseToWords(name)), fact]),
  ];
  return foldedSection(
    { id: 'facts', title: 'About this run', gist: 'options, seed and versions' },
    html`<dl class="facts">${facts.map(([name, fact]) => (fact === undefined ? undefined : html`<dt>${name}</dt><dd>${fact}</dd>`))}</dl>`,
  );
}

function durationOf(milliseconds: number): string {
  return formatDuration(usFromMs(milliseconds));
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
