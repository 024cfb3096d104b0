import type { CampaignRecord } from '../../results/store/campaign-record.js';
import type { FailureAvoidance } from './avoidance.js';
import type { EpisodeMemory } from './episodes/memory.js';
import type { Remembered } from './episodes/remembered.js';
import type { PlayedScenarios } from './played-scenarios.js';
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
  readonly episodes: EpisodeMemory | undefined;
  /** How many turns of a server's opening go to the conformance suite and the lot. */
  readonly steeredTurns: number;
}
