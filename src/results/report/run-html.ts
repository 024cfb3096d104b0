import { isWrongAnswer, worstFindingsFirst } from '../verdict/findings.js';
import { describeScenario } from '../words/describe-run.js';
import { appScript } from './app-bundle.js';
import { CHECK_GENERATOR } from './history-file.js';
import { anomalySection } from './page/anomaly-section.js';
import { CAUSE_STYLE } from './page/cause-figures.js';
import { causeSection } from './page/cause-section.js';
import { checksSection } from './page/checks-section.js';
import { coverageSection } from './page/coverage-section.js';
import { crashSection } from './page/crash-section.js';
import { faultsSection } from './page/faults-section.js';
import { groupsSection } from './page/groups-section.js';
import { historyBanner } from './page/history-banner.js';
import { latencySection } from './page/latency-section.js';
import { markedSection } from './page/marked-section.js';
import { html, type Markup } from './page/markup.js';
import { missingTraceSection } from './page/missing-trace-section.js';
import { pbftPhasesSection } from './page/phases-section.js';
import { playedCasesSection } from './page/played-cases-section.js';
import { runFactsSection } from './page/run-facts-section.js';
import { RUN_STYLE } from './page/run-style.js';
import { renderPage } from './page/shell.js';
import { storySection } from './page/story-section.js';
import { timelineNotesSection, timelineSection } from './page/timeline-section.js';
import { traitorsSection } from './page/traitors-section.js';
import { unusualSection } from './page/unusual-section.js';
import { VERDICT_WORDS } from './page/verdict-badge.js';
import { verdictBanner } from './page/verdict-banner.js';
import { viewsSection } from './page/views-section.js';
import { buildRunView, type ViewLimits } from './run-view/build-run-view.js';
import { storedView } from './run-view/packed-operations.js';
import type { RunView } from './run-view/run-view.js';

/** The sections of a report, from top to bottom. A section that has nothing to say of a run returns undefined. */
const SECTIONS: readonly ((view: RunView) => Markup | undefined)[] = [
  (view) => (isAboutAnswer(view) ? undefined : crashSection(view)),
  causeSection,
  storySection,
  unusualSection,
  anomalySection,
  (view) => (isAboutAnswer(view) ? crashSection(view) : undefined),
  timelineSection,
  checksSection,
  markedSection,
  playedCasesSection,
  faultsSection,
  traitorsSection,
  missingTraceSection,
  groupsSection,
  pbftPhasesSection,
  viewsSection,
  latencySection,
  coverageSection,
  timelineNotesSection,
  runFactsSection,
];

/** The sections for a history without a run. */
const HISTORY_SECTIONS: typeof SECTIONS = [
  anomalySection,
  timelineSection,
  checksSection,
  markedSection,
  (view) => (view.faults.length > 0 ? faultsSection(view) : undefined),
  (view) => (view.checked?.isTimed ? latencySection(view) : undefined),
  timelineNotesSection,
];

function isAboutAnswer({ run }: RunView): boolean {
  return run.story === undefined && worstFindingsFirst(run).slice(0, 1).some(isWrongAnswer);
}

/**
 * The report of the run in `folder` as one HTML file that loads nothing. Only the zoomable timeline needs the page's
 * script; everything else also reads and prints without it.
 *
 * @throws AssayError `not-found` or `bad-file` if the folder holds no readable run
 */
export async function renderHtml(folder: string, limits: ViewLimits = {}): Promise<string> {
  return renderView(await buildRunView(folder, limits));
}

export async function renderView(view: RunView): Promise<string> {
  const { run, checked } = view;
  return renderPage({
    ...(checked && { generator: CHECK_GENERATOR }),
    title: checked
      ? `${VERDICT_WORDS[run.verdict]}: ${checked.file}`
      : `${run.finished ? VERDICT_WORDS[run.verdict] : 'Unfinished'}: ${run.options.system}, ${describeScenario(run)} (seed ${run.options.seed})`,
    body: html`<a class="skip" href="#timeline">Skip to the timeline</a>
${checked ? historyBanner(view, checked) : verdictBanner(view)}
<main>
${(checked?.isImported ? HISTORY_SECTIONS : SECTIONS).map((section) => section(view))}
</main>
<footer class="column">Written by Assay. This file loads nothing from the network and sends nothing.</footer>`,
    style: RUN_STYLE + CAUSE_STYLE,
    data: storedView(view),
    script: await appScript('report'),
  });
}
