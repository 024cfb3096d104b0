import { propertiesOfCampaign } from '../../properties/table.js';
import { describeCalibration } from '../../store/calibration.js';
import type { CampaignRecord } from '../../store/campaign-record.js';
import { describePlugins } from '../../store/users-plugins.js';
import { describeNeverTaken } from '../../verdict/never-taken.js';
import { describeReadings } from '../../verdict/read-messages.js';
import { describeCampaignCaveats } from '../../words/describe-caveats.js';
import { describeHuntCoverage } from '../../words/describe-hunt-coverage.js';
import { describeLimits } from '../../words/describe-limits.js';
import { describeSituations } from '../../words/describe-situations.js';
import { describeBackends } from '../../words/describe-tested.js';
import { html } from '../page/markup.js';
import { foldedSection, type Section } from '../page/section.js';

/** What the verdict rests on, and what it leaves out, in sentences. The sections after this one have the details. */
export function limitsSection(campaign: CampaignRecord): Section | undefined {
  const { verdict, evidence, proof, exploration, calibration, usersPlugins } = campaign;
  const sentences = [
    verdict === 'valid' && !proof && !exploration && evidence?.summary,
    ...describeCampaignCaveats(campaign.caveats, propertiesOfCampaign(campaign)),
    ...describeBackends(campaign),
    ...describeHuntCoverage(campaign),
    describeReadings(campaign),
    ...describeSituations(campaign, false),
    describeNeverTaken(campaign),
    describeLimits(campaign),
    calibration && describeCalibration(calibration),
    usersPlugins && `Your plugins: ${describePlugins(usersPlugins)}`,
  ].flatMap((text) => (text ? html`<li>${text}</li>` : []));
  return sentences.length > 0
    ? foldedSection(
        { id: 'limits', title: 'Evidence and limits', gist: 'what the verdict rests on' },
        html`<ul>${sentences}</ul>`,
      )
    : undefined;
}
