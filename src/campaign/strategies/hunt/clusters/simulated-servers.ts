import { defaultBackendOf, nodeTraitsOf } from '../../../../core/contracts/node-traits.js';
import type { Calibration } from '../../../../results/store/calibration.js';
import { episodesIn, type RunOptions } from '../../../../results/store/run-record.js';
import { type Catalogue, find, hasGuests } from '../../../../run/catalogue/catalogue.js';
import { parseOptions } from '../../../../run/catalogue/parse-options.js';
import { CUT_OFF } from '../../../../run/cut-off.js';
import { hasThreads } from '../../../../run/plan/unsupported-faults.js';
import { RememberedCalibration } from '../../../calibration/remembered.js';
import type { RunDrawer } from '../../../drawing/draw-run.js';
import type { Quarry } from '../../../drawing/target.js';
import type { CampaignEnvironment } from '../../../environment.js';
import type { RunRequest } from '../../../run-request.js';
import { isInterrupted, type RunSummary } from '../../../run-summary.js';
import { firstRun } from './first-run.js';

const STARTING = { phase: 'starting', elapsedUs: 0, totalUs: 0, ok: 0, fail: 0, info: 0, faults: [] } as const;

/** Whether the nodes are servers that the simulator runs as Linux programs. Their hunts play episodes. */
export async function hasCostlyStart(quarry: Quarry, catalogue: Catalogue): Promise<boolean> {
  const system = find('system', quarry.system, catalogue.systems);
  const { backend = defaultBackendOf(system, quarry.systemOptions) } = quarry;
  if (!hasGuests({ system: system.name, backend }, catalogue) || nodeTraitsOf(system).program) return false;
  const options = parseOptions(`system ${system.name}`, system.options, quarry.systemOptions);
  return hasThreads(await find('backend', backend, catalogue.backends).abilities(system, undefined, options));
}

/** The pace of a server in the simulator: the first episodes of a hunt's first run measure it, and it is remembered. */
export class ServerPace {
  private readonly memory: RememberedCalibration;

  private constructor(
    /** The first run without its later episodes. */
    private readonly measuring: RunOptions,
    readonly programHash: string | undefined,
    environment: Pick<CampaignEnvironment, 'catalogue'>,
  ) {
    this.memory = new RememberedCalibration(measuring, programHash, environment.catalogue);
  }

  static async of(
    drawer: RunDrawer,
    environment: Pick<CampaignEnvironment, 'catalogue' | 'onProgress'>,
  ): Promise<ServerPace> {
    const { catalogue, onProgress } = environment;
    const measuring = await firstRun(await drawer.possible(), undefined);
    const system = find('system', measuring.system, catalogue.systems);
    const programHash = await find('backend', measuring.backend, catalogue.backends).programHash?.({
      system,
      systemOptions: parseOptions(`system ${system.name}`, system.options, measuring.systemOptions),
      onProgress: (text) => onProgress?.({ ...STARTING, text }, { number: 0, of: 0, title: 'loading the program' }),
    });
    return new ServerPace(measuring, programHash, environment);
  }

  remembered(): Calibration | undefined {
    return this.memory.read();
  }

  /** Only measures. A hunt needs this if its first run is made elsewhere, as by another shard. */
  request(): RunRequest {
    return {
      title: 'measuring the nodes',
      options: this.measuring,
      keeps: 'never',
      observes: 'calibration',
      endsEarly: true,
    };
  }

  /** Whether the first run has measured as much as any would. It has not if the time or the user ended it too soon. */
  hasMeasured(run: RunSummary): boolean {
    return !isInterrupted(run) && (run.verdict === 'invalid' || episodesIn(run.options) >= episodesIn(this.measuring));
  }

  /** Returns what the first run or the {@link request} has measured, and remembers it if the run went far enough. */
  learn({ calibration = {}, options, checks, stoppedBy }: RunSummary): Calibration {
    const isWhole = !stoppedBy && !checks.some(({ checker }) => checker === CUT_OFF);
    if (isWhole && episodesIn(options) >= episodesIn(this.measuring)) this.memory.write(calibration);
    return calibration;
  }
}
