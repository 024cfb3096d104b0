import { grouped } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { openingSentences } from '../../verdict/findings.js';
import type { CheckedFile, RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { VERDICT_WORDS, verdictSign } from './verdict-badge.js';
import { leadParagraphs } from './verdict-banner.js';

/** The head of a page of `assay check`: the verdict with its cause, what was checked, and what Assay assumed. */
export function historyBanner({ run, rate, operations, endUs }: RunView, checked: CheckedFile): Markup {
  const { verdict, checks } = run;
  const { file, format, model, isTimed } = checked;
  const shown = operations.process.length;
  const sampled = `the timeline shows ${grouped(shown)} of the operations, mainly those near anomalies; all were checked`;
  const notes = shown < operations.total ? [...checked.notes, sampled] : checked.notes;
  const sentences =
    verdict === 'invalid'
      ? openingSentences({ verdict, checks })
      : checks.filter((check) => check.verdict === verdict).map(({ summary }) => summary);
  const sum = (bins: readonly number[]): number => bins.reduce((all, each) => all + each, 0);
  const [ok, failed] = [sum(rate.ok), sum(rate.fail)];
  const figures = [
    ['operations', grouped(operations.total)],
    ['acknowledged', grouped(ok)],
    ['failed', grouped(failed)],
    ['outcome unknown', grouped(operations.total - ok - failed)],
    ...(isTimed ? [['duration', formatDuration(endUs)]] : []),
  ];
  return html`<header class="verdict ${verdict}"><div class="column">
<p class="eyebrow"><span><b>Assay</b> history report</span></p>
<h1>${verdictSign(verdict)}<span>${VERDICT_WORDS[verdict]}</span></h1>
${leadParagraphs(checked.isImported || verdict !== 'valid' ? sentences : ['No violation was found.'])}
<p class="subject"><b>${file}</b>, in the format ${format}, checked ${model === undefined ? 'by the run’s own checkers' : `as ${model}`}</p>
<dl class="figures">${figures.map(([label, value]) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>
${notes.length > 0 ? html`<ul class="remarks" aria-label="Notes">${notes.map((note) => html`<li>${note}</li>`)}</ul>` : undefined}
</div></header>`;
}
