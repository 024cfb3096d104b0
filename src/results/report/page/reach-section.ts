import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { reachTables } from './reach-tables.js';

/** What the run reached, as its nodes' traces show. Undefined for a system without traces. */
export function reachSection({ run }: RunView): Markup | undefined {
  const reached = run.checks.flatMap(({ coverage }) => coverage ?? []);
  if (reached.length === 0) return undefined;
  return html`<section id="reach"><h2>What the run reached</h2>
<p class="lede">Actions of the specification, outcomes of its guards and states of the cluster, counted in the nodes’ traces. One run seldom reaches all of them; a campaign should.</p>
${reachTables(reached, { open: false })}</section>`;
}
