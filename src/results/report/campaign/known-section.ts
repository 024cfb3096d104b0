import type { CampaignRecord } from '../../store/campaign-record.js';
import { describeKnown, describeKnownRuns, listedFailures } from '../../verdict/known.js';
import { html } from '../page/markup.js';
import { plainSection, type Section } from '../page/section.js';
import { labelledCommand } from './folded-command.js';

/** The failures that `--known` listed, with their reasons, and how often each occurred. */
export function knownFailuresSection(campaign: CampaignRecord): Section | undefined {
  const rows = listedFailures(campaign).map(
    (entry) => html`<tr><th scope="row">${describeKnown(entry, campaign)}<div class="checkfacts">${entry.reason}</div>
${entry.replay && labelledCommand('repeat this failure', entry.replay)}</th></tr>`,
  );
  if (rows.length === 0) return undefined;
  return plainSection(
    { id: 'known', title: 'Known failures' },
    html`<p class="lede">${describeKnownRuns(campaign)}</p>
<table class="stack"><thead><tr><th scope="col">Failure, why it is accepted, and the first run that showed it</th></tr></thead><tbody>${rows}</tbody></table>`,
  );
}
