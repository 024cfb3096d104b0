import { CAMPAIGN_FILES } from '../../store/campaign-record.js';
import type { RunRecord } from '../../store/run-record.js';
import { html, type Markup } from './markup.js';

/** From a run's report to the campaign that made the run, if one did. */
export function campaignLink({ campaign }: RunRecord): Markup | undefined {
  if (campaign === undefined) return undefined;
  return html`<a href="../${encodeURIComponent(campaign)}/${CAMPAIGN_FILES.html}">Campaign</a>`;
}
