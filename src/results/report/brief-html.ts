import { groupBy } from '../../core/kernel/maps.js';
import type { RunRecord } from '../store/run-record.js';
import { checkerStoryOf } from '../story/checker-story.js';
import { describeFinding, worstFindingsFirst } from '../verdict/findings.js';
import { describeScenario } from '../words/describe-run.js';
import { violationAnchorOf } from './anchors.js';
import { html } from './page/markup.js';
import { renderPage } from './page/shell.js';
import { VERDICT_WORDS } from './page/verdict-badge.js';
import { verdictBanner } from './page/verdict-banner.js';

/**
 * A report without drawings, a tenth of the full size. It is for a run whose violation the campaign has already found.
 */
export function renderBriefHtml(run: RunRecord): string {
  const [cause, ...others] = worstFindingsFirst(run);
  const story = cause ? checkerStoryOf(cause).steps : [];
  const kinds = groupBy(others, ({ anomaly }) => anomaly.kind);
  if (cause) kinds.delete(cause.anomaly.kind);
  const also = [...kinds].map(
    ([kind, alike]) => html`<li id="${violationAnchorOf(kind)}">${alike.map(describeFinding).join(' ')}</li>`,
  );
  return renderPage({
    title: `${VERDICT_WORDS[run.verdict]}: ${run.options.system}, ${describeScenario(run)} (seed ${run.options.seed})`,
    body: html`${verdictBanner({ run }, { hasScript: false })}
<main class="column"><section><h2${cause && html` id="${violationAnchorOf(cause.anomaly.kind)}"`}>The first anomaly</h2>
<ol class="story">${story.map((step) => html`<li>${step}</li>`)}</ol>
${also.length > 0 ? html`<h3>What else was found</h3><ul>${also}</ul>` : undefined}
<p class="omissions">This report is brief, because an earlier run of the campaign failed for the same reason. The command above repeats the run and writes a full report.</p>
</section></main>`,
  });
}
