import { count } from '../../../core/kernel/count.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { caveatsOfRun, countMarked } from '../../verdict/caveats.js';
import { describeExpected, describeMark, describeToReview } from '../../words/describe-caveats.js';
import { caveatAnchorOf } from '../anchors.js';
import { anomalyKey } from '../run-view/item-keys.js';
import type { RunView } from '../run-view/run-view.js';
import { fullListOf, storyStep } from './anomaly-section.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';
import { showInTimelineButton } from './show-button.js';

/** How many findings the page lists at most. */
const MAX_LISTED = 40;

/** The findings that do not count, each with its reason and its story. */
export function markedSection(view: RunView): Markup | undefined {
  const { checks } = view.run;
  const all = checks.flatMap((check) =>
    (check.marked ?? []).flatMap((anomaly) =>
      countMarked([{ ...check, marked: [anomaly] }]).map((row) => ({ anomaly, row, anchor: caveatAnchorOf(row) })),
    ),
  );
  if (all.length === 0) return undefined;
  // A campaign links to the first of the findings that it counts together, so repetitions must not crowd that one out.
  const firsts = [...groupBy(all, ({ anchor }) => anchor).values()].flatMap((alike) => alike.slice(0, 1));
  const listed = [...new Set([...firsts, ...all])].slice(0, MAX_LISTED).map((finding) => {
    const { anomaly, row, anchor } = finding;
    const steps = anomaly.story.map((step) => storyStep(step.replace(' This is the violation.', '')));
    return html`<details class="more"><summary>${describeMark(row.reason, row.expected)}: ${anomaly.title} <span class="kind">${row.checker} / ${anomaly.kind}${row.times > 1 ? `, ${count(row.times, 'time')}` : ''}</span></summary>
<ol class="story"${firsts.includes(finding) ? html` id="${anchor}"` : undefined}>${steps.map((step) => html`<li>${step}</li>`)}</ol>${showInTimelineButton(anomalyKey(view, anomaly))}</details>`;
  });
  const caveats = caveatsOfRun(checks, { title: '' });
  const gist = [describeToReview(caveats), describeExpected(caveats)].filter(Boolean).join('; ');
  return foldedSection(
    { id: 'marked', title: 'Not counted as violations', gist },
    html`${listed}
${all.length > MAX_LISTED ? html`<p class="muted">${fullListOf(view)} lists ${all.length - MAX_LISTED} more.</p>` : undefined}`,
  );
}
