import type { CampaignRecord } from '../../../results/store/campaign-record.js';
import { traitsOf } from '../../../run/catalogue/catalogue.js';
import type { ConformanceCase } from '../../../scenarios/conformance/index.js';
import { isOfShard } from '../../loop/campaign.js';
import { Suite } from '../../planner/suite.js';
import { seedOf } from './campaign-step.js';
import { drawerFor } from './drawn-runs.js';
import type { Gap } from './gap.js';
import type { PlannedCampaign } from './plan-campaign.js';

/** Begins the title of each run of cases. */
export const CASES_TITLE = 'conformance cases';

/** How often the cases that are still open get further runs. A bug may end each of them in its first case. */
const MORE_ROUNDS = 3;

/** The runs in which a certification plays the conformance suite. */
export class CaseRuns {
  private readonly own: readonly ConformanceCase[];
  private number = 0;

  private constructor(
    private readonly record: CampaignRecord,
    private readonly suite: Suite,
    private readonly backend: string,
  ) {
    this.own = suite.batchesOf(suite.all()).flatMap((batch, index) => (isOfShard(index, record.shard) ? batch : []));
  }

  /** Enters the suite into the record. Undefined if no backend can steer the system. */
  static async of(
    record: CampaignRecord,
    { options, catalogue, drawer }: PlannedCampaign,
  ): Promise<CaseRuns | undefined> {
    const { backends } = options;
    const backend = backends.find((name) => traitsOf(name, catalogue).virtualTime) ?? (backends[0] as string);
    const own = drawer?.target.backend === backend ? drawer : drawerFor(options, backend, catalogue);
    const suite = await Suite.of(own, record.conformance);
    if (suite) record.conformance = suite.state;
    return suite && new CaseRuns(record, suite, backend);
  }

  open(): ConformanceCase[] {
    return this.suite.open().filter((each) => this.own.includes(each));
  }

  /** One run for each batch of the open cases. */
  *round(): Generator<Gap | 'wait'> {
    const { suite, backend, record } = this;
    for (const batch of suite.batchesOf(this.open())) {
      if (suite.state.noMessages) return;
      const title = this.nextTitle();
      const wanted: Gap['wanted'] = {
        isDrawn: true,
        request: async () => ({
          title,
          options: await suite.runOf(batch, seedOf(title, record)),
          keeps: 'failed',
          isExample: true,
          endsEarly: true,
        }),
        learn: (run) => suite.learn(batch, run),
      };
      const isProbe = suite.state.isPresumed;
      // Without time, the cases stay unplayed. That costs their properties the tick, and changes no verdict.
      yield { backend, wanted, track: (turn) => ({ ...turn, leaveOut() {} }) };
      if (isProbe) yield 'wait';
    }
  }

  /** Plays what a violation has cut off, what was not reached, and what showed a departure. Call it when all runs have ended. */
  *laterRounds(): Generator<Gap | 'wait'> {
    for (let round = 0; round < MORE_ROUNDS && this.open().length > 0; round++) {
      yield* this.round();
      yield 'wait';
    }
  }

  private nextTitle(): string {
    const { runs, varied = [], shard } = this.record;
    const title = `${CASES_TITLE} ${++this.number} (${this.backend}${shard ? `, shard ${shard.index}` : ''})`;
    return [...runs, ...varied].some((run) => run.title === title) ? this.nextTitle() : title;
  }
}
