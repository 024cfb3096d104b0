import type { RunView } from '../run-view/run-view.js';
import { foldedSection } from './folded-section.js';
import { html, type Markup } from './markup.js';
import { reachTables } from './reach-tables.js';

/** What the run reached, as its nodes' traces show. Undefined for a system without traces. */
export function reachSection({ run }: RunView): Markup | undefined {
  const reached = run.checks.flatMap(({ coverage }) => coverage ?? []);
  if (reached.length === 0) return undefined;
  return foldedSection(
    {
      id: 'reach',
      title: 'What the run reached',
      gist: `${reached.filter(({ times }) => times > 0).length} of ${reached.length} coverage points`,
    },
    html`<p class="lede">Actions of the specification, outcomes of its guards and states of the cluster, counted in the nodes’ traces. One run seldom reaches all of them; a campaign should.</p>
${reachTables(reached, { open: false })}`,
  );
}
