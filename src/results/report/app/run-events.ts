import { showTime } from '../../../core/kernel/units.js';
import { checkerStoryOf } from '../../story/checker-story.js';
import { parseStep, ROUNDING_US } from '../../story/step-time.js';
import { mainFindingOf } from '../../verdict/failure.js';
import { type Finding, findingsOf, provenAtUs, worstFindingsFirst } from '../../verdict/findings.js';
import { anomalySpan, provingRows, selectedAtUs, wrongRow } from '../run-view/anomaly-span.js';
import { anomalyKey, stepKey } from '../run-view/item-keys.js';
import type { RunView } from '../run-view/run-view.js';
import { faultItem } from './fault-track.js';
import { firstInvokedFrom } from './operation-details.js';
import type { TimelineItem } from './track.js';

type Anomaly = Finding['anomaly'];

/** What the reader can select in the event list. */
export interface SelectableEvents {
  readonly story: readonly TimelineItem[];
  /** In the order of the page, each with the steps of its proof. */
  readonly anomalies: readonly (TimelineItem & { readonly steps: readonly TimelineItem[] })[];
  readonly notCounted: readonly TimelineItem[];
  readonly faults: readonly TimelineItem[];
}

/** The timeline shows this much time on each side of a story step that has no operation. */
const AROUND_STEP_US = 200_000;

export function selectableEventsOf(view: RunView): SelectableEvents {
  const { run } = view;
  const anomalies = worstFindingsFirst(run).flatMap(({ checker, anomaly, others }) =>
    [anomaly, ...others].map((each) => {
      const hit = anomalyHit(view, checker, each);
      return { ...hit, steps: each === anomaly ? proofHits(view, checker, each, hit) : [] };
    }),
  );
  return {
    story: storyHits(view),
    anomalies,
    notCounted: run.checks.flatMap(({ checker, marked = [] }) => marked.map((each) => anomalyHit(view, checker, each))),
    faults: view.faults.map(faultItem),
  };
}

function anomalyHit(view: RunView, checker: string, anomaly: Anomaly): TimelineItem {
  const rows = provingRows(view, anomaly);
  const momentUs = Math.min(selectedAtUs(checker, anomaly) ?? provenAtUs(anomaly), view.endUs);
  // At the time of a crash the process is gone, but `violation:` stops just before. It finds the first of a kind.
  const isNamed =
    checker === 'crashes' &&
    findingsOf(view.run.checks).find((each) => each.anomaly.kind === anomaly.kind)?.anomaly === anomaly;
  return {
    key: anomalyKey(view, anomaly),
    title: anomaly.title,
    rows: [['found by', `${checker} (${anomaly.kind})`]],
    ...(anomalySpan(view, anomaly, rows) ?? { fromUs: 0, toUs: view.endUs }),
    momentUs,
    operation: wrongRow(view, { checker, anomaly }) ?? rows.find((row) => view.operations.endUs[row] === momentUs),
    ...(isNamed && { debugAt: `violation:${anomaly.kind}` }),
  };
}

/** The steps of a proof keep the anomaly's time span, so that the timeline stands still while the reader steps through. */
function proofHits(view: RunView, checker: string, anomaly: Anomaly, whole: TimelineItem): TimelineItem[] {
  const rows = provingRows(view, anomaly);
  return checkerStoryOf({ checker, anomaly }).steps.map((step, index, { length }) => {
    const { timeUs, text } = parseStep(step, provenAtUs(anomaly));
    const quoted = step.split('\n').slice(1).join('\n');
    const named = { key: stepKey(index, whole.key), title: text, rows: quoted ? [['text', quoted] as const] : [] };
    if (timeUs === undefined || index === length - 1) return { ...whole, ...named };
    const operation = rows.find((row) => isAbout(view, row, text, timeUs));
    const endUs = view.operations.endUs[operation ?? -1];
    const momentUs = endUs !== undefined && showTime(endUs) === showTime(timeUs) ? endUs : timeUs + ROUNDING_US;
    return { ...named, fromUs: whole.fromUs, toUs: whole.toUs, momentUs, operation };
  });
}

/** Each step has the moment at which `assay debug --at step:N` stops. */
function storyHits(view: RunView): TimelineItem[] {
  const { operations, run, endUs } = view;
  const main = mainFindingOf(run);
  if (!main) return [];
  const provenUs = provenAtUs(main.anomaly);
  const failure = { ...anomalyHit(view, main.checker, main.anomaly), momentUs: Math.min(provenUs, endUs) };
  return (run.story ?? []).map((step, index, { length }) => {
    const { timeUs, text } = parseStep(step, provenUs);
    const named = { key: stepKey(index), title: text, rows: [], debugAt: `step:${index + 1}` };
    if (timeUs === undefined || (index === length - 1 && showTime(timeUs) === showTime(provenUs)))
      return { ...failure, ...named };
    const momentUs = timeUs + ROUNDING_US;
    for (
      let row = firstInvokedFrom(operations, momentUs - 1000);
      row < firstInvokedFrom(operations, momentUs + 1);
      row++
    ) {
      if (isAbout(view, row, text, timeUs))
        return { ...named, momentUs, fromUs: timeUs, toUs: operations.endUs[row] ?? timeUs, operation: row };
    }
    return { ...named, momentUs, fromUs: timeUs - AROUND_STEP_US, toUs: timeUs + AROUND_STEP_US };
  });
}

/** Whether a step names the process of an operation, at the time when that operation began or ended. */
function isAbout({ operations }: RunView, row: number, text: string, timeUs: number): boolean {
  return (
    text.toLowerCase().includes(`process ${operations.process[row]} `) &&
    [operations.invokeUs, operations.endUs].some((times) => showTime(times[row] ?? 0) === showTime(timeUs))
  );
}
