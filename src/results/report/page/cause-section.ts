import { showTime } from '../../../core/kernel/units.js';
import { type BrokenRule, type Cause, causeOfRun, ruleSentenceOf } from '../../story/cause.js';
import { titleInStory } from '../../story/checker-story.js';
import { describeCaseSteps, describeFailedCase, failedCaseOf } from '../../story/failed-case.js';
import { brokenRuleClause, provenAtUs } from '../../verdict/findings.js';
import { anomalyKey } from '../run-view/item-keys.js';
import type { RunView } from '../run-view/run-view.js';
import { logsFigure, sequenceFigure } from './cause-figures.js';
import { html, type Markup } from './markup.js';
import { showInTimelineButton } from './show-button.js';

const MOST_CASE_STEPS = 16;

/** The first rule that broke and what followed, the case that led there, and both as pictures. */
export function causeSection(view: RunView): Markup | undefined {
  const { run, causePictures: pictures } = view;
  const [cause, failed] = [causeOfRun(run), failedCaseOf(run)];
  if (!cause && !failed) return undefined;
  const ofCase =
    failed &&
    html`<div id="case"><p><b>${describeFailedCase(failed)}</b></p>
<p class="muted">Assay held back all messages but those that these steps need:</p>
<ul class="played">${describeCaseSteps(failed, MOST_CASE_STEPS).map((step) => html`<li>${step}</li>`)}</ul></div>`;
  return html`<section id="cause" aria-labelledby="cause-heading">
<h2 id="cause-heading">${cause ? 'The cause' : 'The steps that led here'}</h2>
${pictures && html`<div class="beside">${logsFigure(pictures)}${sequenceFigure(pictures)}</div>`}
<div class="beside">${cause && chainOf(view, cause)}${ofCase}</div>
</section>`;
}

function chainOf(view: RunView, { first, effects }: Cause): Markup {
  const item = (rule: BrokenRule, more?: Markup) => {
    const { anomaly } = rule;
    const timeUs = provenAtUs(anomaly);
    return html`<li><b>${Number.isFinite(timeUs) ? showTime(timeUs) : 'In the end'}:</b> ${titleInStory(anomaly)}${brokenRuleClause(anomaly)}. ${showInTimelineButton(anomalyKey(view, anomaly))}${more}</li>`;
  };
  // The head of the page quotes the rule.
  const evidence = first.anomaly.story.filter(
    (each) => each !== ruleSentenceOf(first) && !each.startsWith('What happened'),
  );
  const isDrawn = view.causePictures && first.anomaly.messages;
  const why = isDrawn ? undefined : html`<p>${evidence.map((each) => each.split('\n', 1)[0]).join(' ')}</p>`;
  return html`<ul class="chain">${item(first, why)}${effects.map((each) => item(each))}</ul>`;
}
