import { BY_LOT, nameOfScript, RAFT_STEPS } from '../../core/contracts/raft-steps.js';
import type { RunSummary } from './run-summary.js';

/** A script of a run that has not reached its situation, with the reason. A run without episodes has only episode 1. */
interface MissedScript {
  readonly episode: number;
  readonly reason: string;
}

/** The scripts that a run has not tested, although its verdict may be valid. */
export function missedScriptsOf({ options, cases = [] }: Pick<RunSummary, 'options' | 'cases'>): MissedScript[] {
  return options.nemeses
    .filter(({ name }) => name === RAFT_STEPS)
    .flatMap(({ options: { name, script = BY_LOT, episode = 1 } }) => {
      const own = cases.filter((each) => each.name === (name ?? nameOfScript(String(script))));
      if (own.some(({ result }) => result === 'passed' || result === 'failed')) return [];
      const { result, step, reason = 'its run ended first' } = own[0] ?? {};
      const how = result === 'departed' ? 'saw a wrong decision' : 'stalled';
      return { episode: Number(episode), reason: step ? `it ${how} at "${step}": ${reason}` : reason };
    });
}
