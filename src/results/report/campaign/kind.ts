import type { CampaignRecord } from '../../store/campaign-record.js';

/** The words for one kind of campaign: its name in three forms, and `aim`, what its runs together must show. */
interface Kind {
  readonly noun: string;
  readonly phrase: string;
  readonly title: string;
  readonly aim: string;
}

const SEARCH_AIM = 'enough runs found no violation';

const BY_PROFILE: ReadonlyMap<string, Kind> = new Map([
  ['hunt', { noun: 'hunt', phrase: 'a hunt', title: 'Hunt', aim: SEARCH_AIM }],
  ['explore', { noun: 'exploration', phrase: 'an exploration', title: 'Exploration', aim: SEARCH_AIM }],
  ['replay', { noun: 'replay', phrase: 'a replay of bugs', title: 'Replay', aim: 'no bug occurs' }],
  ['prove-fix', { noun: 'proof', phrase: 'the proof of a fix', title: 'Proof of a fix', aim: 'the failure is gone' }],
]);

const CERTIFICATION: Kind = {
  noun: 'campaign',
  phrase: 'a campaign',
  title: 'Campaign',
  aim: 'the runs reached what the profile requires',
};

export function kindOf({ profile }: Pick<CampaignRecord, 'profile'>): Kind {
  return BY_PROFILE.get(profile) ?? CERTIFICATION;
}

export function isCertification(campaign: Pick<CampaignRecord, 'profile'>): boolean {
  return kindOf(campaign) === CERTIFICATION;
}

/** Whether the campaign gets a certificate when it ends. */
export function isCertifiable(campaign: CampaignRecord): boolean {
  return isCertification(campaign) && campaign.shard === undefined;
}

export function hasCertificate(campaign: CampaignRecord): boolean {
  return campaign.finished && isCertifiable(campaign) && campaign.runs.length > 0;
}
