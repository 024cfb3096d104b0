import { traitsByName } from '../../../core/contracts/traits.js';
import { grouped } from '../../../core/kernel/count.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';

/** If the nodes' trace was deleted: what the page lacks because of that, and how to get the trace back. */
export function missingTraceSection({ run, traceMissing }: RunView): Markup | undefined {
  if (!traceMissing) return undefined;
  const { id, counts, options, replay } = run;
  const wayOut = traitsByName(options.backend).replayable
    ? html`<code>npx --no assay replay ${id}</code> repeats the run from its seed, and writes the trace and a full report.`
    : html`A run in real time cannot be repeated exactly. This command starts a similar run: <code>${replay}</code>`;
  return foldedSection(
    { id: 'missing-trace', title: 'Without the trace', gist: 'the trace file of this run was deleted' },
    html`<p class="lede">The nodes recorded ${grouped(counts.traceEvents)} events, and the checkers checked them. The trace file has since been deleted. A certification keeps the trace of a simulated run only if that run is the first to show a violation. Without the trace, this page takes the nodes’ roles from their answers to status requests. The page shows no messages, no phases of batches and no view changes. ${wayOut}</p>`,
  );
}
