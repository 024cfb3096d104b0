import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { FailureAvoidance } from './memory/avoidance.js';
import type { EpisodeLedger } from './memory/episode-ledger.js';
import type { PlayedScenarios } from './memory/played-scenarios.js';
import type { Remembered } from './memory/remembered.js';
import type { RunOverlap } from './run-overlap.js';
import type { HuntContext } from './source.js';

/** What the sources of one search share. */
export interface Search extends HuntContext {
  readonly record: CampaignRecord;
  readonly overlap: RunOverlap;
  readonly avoidance: FailureAvoidance;
  readonly remembered: Remembered;
  readonly standard: PlayedScenarios;
  /** Undefined if the runs have no episodes. */
  readonly episodes: EpisodeLedger | undefined;
}
