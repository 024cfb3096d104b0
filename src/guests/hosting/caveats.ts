import type { Micros } from '../../core/kernel/units.js';
import type { UnsupportedCall } from '../guest.js';

const MOST_LISTED = 40;

/** A process that runs on for this long after a refusal can do without what was refused. */
const OUTLIVED_US: Micros = 1_000_000;

/** Where a node's Linux programs have met the simulator's limits, without ending the run. */
export class SimulatorCaveats {
  /** Of all its processes. */
  readonly refused = new Set<string>();
  /** Why a replay may differ. Each continues "n1 …". */
  readonly replayWarnings = new Set<string>();
  /** Those of the last process. */
  ofProcess: (UnsupportedCall & { readonly timeUs: Micros })[] = [];
  /** What one of its processes has done without. */
  private readonly harmless = new Set<string>();

  refuse(refusal: UnsupportedCall, timeUs: Micros): void {
    this.refused.add(refusal.what);
    this.ofProcess.push({ ...refusal, timeUs });
  }

  /** Records that the process has served, and so has done without all that was refused. */
  served(): void {
    for (const { what } of this.ofProcess) this.harmless.add(what);
  }

  /** Records that the process has run until this time. */
  ranUntil(nowUs: Micros): void {
    for (const { what, timeUs } of this.ofProcess) if (nowUs - timeUs > OUTLIVED_US) this.harmless.add(what);
  }

  /** The refusals that may have caused a crash at this time: the node has never gone on after them. */
  suspectsAt(crashUs: Micros): string[] {
    const suspects = this.ofProcess.filter(
      ({ what, isRoutine, timeUs }) => !isRoutine && !this.harmless.has(what) && timeUs <= crashUs,
    );
    return [...new Set(suspects.map(({ what }) => what))].slice(-MOST_LISTED);
  }
}

/** The facts `refused`, `refusedSinceServing` and `replayDoubt` of a run. */
export function factsOfCaveats(nodes: readonly (readonly [string, SimulatorCaveats])[]): Record<string, string> {
  const refused = [...new Set(nodes.flatMap(([, { refused }]) => [...refused]))];
  const more = refused.length > MOST_LISTED ? `, and ${refused.length - MOST_LISTED} more` : '';
  const suspects = new Set(nodes.flatMap(([, caveats]) => caveats.suspectsAt(Infinity)));
  const [warning] = nodes.flatMap(([id, { replayWarnings }]) => [...replayWarnings].map((why) => `${id} ${why}`));
  return {
    ...(refused.length > 0 && { refused: refused.slice(0, MOST_LISTED).join(', ') + more }),
    ...(suspects.size > 0 && { refusedSinceServing: [...suspects].join(', ') }),
    ...(warning !== undefined && { replayDoubt: warning }),
  };
}
