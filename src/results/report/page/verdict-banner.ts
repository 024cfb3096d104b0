import { formatDuration } from '../../../core/kernel/units.js';
import { propertiesOfRun } from '../../properties/table.js';
import { describeBugEffects } from '../../words/describe-bug-effects.js';
import { openingSentencesOf } from '../../words/describe-reproduced.js';
import { describeScenario } from '../../words/describe-run.js';
import { optionsInTitle } from '../../words/describe-system.js';
import { splitHeadline } from '../../words/headline.js';
import { headlineStatistics } from '../head-figures.js';
import type { RunView } from '../run-view/run-view.js';
import { campaignLink } from './campaign-link.js';
import { commandWords } from './command-words.js';
import { html, type Markup } from './markup.js';
import { mutantDiff } from './mutant-diff.js';
import { propertiesStrip } from './properties-section.js';
import { ruleDefinition } from './rule-definition.js';
import { VERDICT_WORDS, verdictSign } from './verdict-badge.js';

/** The head of a report: the verdict with its cause, the figures behind it, and the command that repeats the run. */
export function verdictBanner({ run }: Pick<RunView, 'run'>, { hasScript = true } = {}): Markup {
  const { options } = run;
  return html`<header class="verdict ${run.verdict}"><div class="column">
<p class="eyebrow"><span><b>Assay</b> run report</span>${campaignLink(run)}<time datetime="${run.startedAt}">${readableTime(run.startedAt)}</time></p>
<h1>${verdictSign(run.verdict)}<span>${run.finished ? VERDICT_WORDS[run.verdict] : 'Unfinished'}</span></h1>
${run.finished ? leadParagraphs(openingSentencesOf(run)) : undefined}
${ruleDefinition(run)}${run.finished ? propertiesStrip(propertiesOfRun(run).filter(({ status }) => run.verdict !== 'invalid' || status === 'broken')) : undefined}
<p class="subject">${systemLabel(options.system, run)} on ${options.backend}, ${options.nodes} ${options.nodes === 1 ? 'node' : 'nodes'}: ${describeScenario(run)}, ${formatDuration(run.durationUs)}, seed ${options.seed}</p>
${run.finished ? undefined : html`<p class="error">Assay stopped before the end of the run, so there is no verdict. This page shows what Assay had recorded until then. To check the recorded history, run <code>assay check</code>.</p>`}
${run.error ? html`<p class="error"><b>${run.error.code}:</b> ${run.error.message} ${run.error.wayOut}</p>` : undefined}
<dl class="figures">${headlineStatistics(run).map(({ label, value }) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`)}</dl>
${run.counts.bugEffects ? html`<p>${describeBugEffects(run.counts.bugEffects)}</p>` : undefined}
${run.mutant ? mutantDiff(run.mutant) : undefined}
${replayCommand(run.replay, { hasScript })}
</div></header>`;
}

/** The headline, and what follows it in smaller type. */
export function leadParagraphs([first = '', ...others]: readonly (string | undefined)[]): Markup {
  const { headline, rest } = splitHeadline(first);
  const more = [rest, ...others].filter(Boolean).join(' ');
  return html`<p class="headline">${headline}</p>${more ? html`\n<p class="lead">${more}</p>` : undefined}`;
}

/** The system's name in bold, and the options that differ from their defaults. */
export function systemLabel(name: string, record: Parameters<typeof optionsInTitle>[0]): Markup {
  return html`<b>${name}</b>${optionsInTitle(record)}`;
}

/** The command that repeats a run, with a button that copies it if the page has a script. */
export function replayCommand(command: string, { hasScript = true } = {}): Markup {
  return html`<div class="replay"><code tabindex="0" role="group" aria-label="Command that repeats the run">${commandWords(command)}</code>${hasScript ? html`<button type="button" data-copy="${command}" aria-live="polite">Copy</button>` : undefined}</div>`;
}

/** "2026-11-23 14:05 UTC" */
export function readableTime(iso: string): string {
  const match = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d)/.exec(iso);
  return match ? `${match[1]} ${match[2]} UTC` : iso;
}
