import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { RunDrawer } from '../../drawing/draw-run.js';
import { unplayedScenarios } from '../../drawing/standard-scenarios.js';
import type { SearchOptions } from '../../loop/search.js';
import type { PreviewRun, WorkUnit } from '../../loop/strategy.js';
import type { HuntContext } from '../../planner/clusters/hunted-cluster.js';
import { simulatedServerCluster } from '../../planner/clusters/simulated-servers.js';
import { tallyRun } from '../../planner/episodes/tally.js';
import { overlapForFewRuns } from '../../planner/run-overlap.js';
import type { RunSummary } from '../../runs/run-summary.js';
import { huntStrategy } from './hunt-strategy.js';

/** The runs of a hunt that has begun. */
export interface HuntedRuns {
  /** One for each run, from the first. They end only if the cluster does not start, or the time is up. */
  readonly turns: AsyncGenerator<WorkUnit | 'wait'>;
  /** After so many runs, each standard scenario has had its turn. */
  readonly opening: number;
  /** Measures the pace if no run has. Returns false if that was interrupted. */
  measure(): Promise<boolean>;
}

/** The hunt of a server in the simulator, for a campaign that makes its runs and judges them by other rules. */
export class ServerHunt {
  readonly drawer: RunDrawer;
  /** See `Strategy.ahead`. */
  readonly ahead: number;
  private readonly hunt: HuntContext;

  /** @param record keeps which standard scenarios are still to be played */
  constructor(
    options: SearchOptions,
    private readonly record: CampaignRecord,
    environment: HuntContext['environment'],
  ) {
    const shards = record.shard?.of ?? 1;
    this.drawer = new RunDrawer({ ...options, episodes: true }, environment.catalogue);
    this.ahead = overlapForFewRuns(shards).ahead;
    this.hunt = { options, environment, drawer: this.drawer, state: { lastRun: 0, reached: [], leads: [] }, shards };
  }

  /** Counts a run that the campaign has drawn itself, under this name of a source. */
  count(run: RunSummary, source: string): void {
    this.record.sources = tallyRun(this.record.sources, run, () => ({ source })).sources;
  }

  async begin(peek: PreviewRun): Promise<HuntedRuns> {
    const { drawer, hunt, record } = this;
    record.classics ??= unplayedScenarios((await (await drawer.possible()).treason()) === 'twins');
    hunt.state.classics = record.classics;
    const cluster = await simulatedServerCluster(hunt);
    return {
      turns: huntStrategy(hunt, cluster, record).turns(peek) as HuntedRuns['turns'],
      opening: cluster.opening.last,
      measure: async () => (await cluster.measure?.(peek)) ?? true,
    };
  }
}
