import { expect, it } from 'vitest';
import { planCampaign } from '../../../src/campaign/strategies/certify/plan-campaign.js';
import { findPlugin, loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { SMALL } from '../../support/small-campaign.js';

it('a certification leaves out upgrades, and says so, if the adapter names no other version', async () => {
  const own = await loadCatalogue(undefined);
  const raft = findPlugin('system', 'raft', own.systems);
  const systems = new Map([['raft', { ...raft, upgrades: { options: ['reads'], otherVersion: () => undefined } }]]);
  expect((await planCampaign(SMALL, own)).faults[0]?.kinds).toContain('upgrade');
  const { faults, leftOut } = await planCampaign(SMALL, { ...own, systems });
  expect(faults[0]?.kinds).not.toContain('upgrade');
  expect(leftOut.join()).toContain('names no other version');
});
