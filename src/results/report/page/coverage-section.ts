import type { RunView } from '../run-view/run-view.js';
import { coverageTables } from './coverage-tables.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';

/** What the run reached, as its nodes' traces show. Undefined for a system without traces. */
export function coverageSection({ run }: RunView): Markup | undefined {
  const reached = run.checks.flatMap(({ coverage }) => coverage ?? []);
  if (reached.length === 0) return undefined;
  return foldedSection(
    {
      id: 'reach',
      title: 'What the run reached',
      gist: `${reached.filter(({ times }) => times > 0).length} of ${reached.length} coverage points`,
    },
    html`<p class="lede">A coverage point is a situation that a test should reach, such as a leader change. Assay counts these points in the nodes’ traces or messages. A single run rarely reaches every point, but a campaign should.</p>
${coverageTables(reached, { open: false })}`,
  );
}
