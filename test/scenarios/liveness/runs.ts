import { withoutTraceCheckers } from '../../../src/campaign/runs/perform-request.js';
import type { Effect, Protocol } from '../../../src/core/contracts/protocol.js';
import type { HostedNode, System } from '../../../src/core/contracts/system.js';
import { run } from '../../../src/library.js';
import type { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';

const all = await loadCatalogue(process.cwd());
export const only = (system: System) => withoutTraceCheckers({ ...all, systems: new Map([[system.name, system]]) });
export const checkOf = ({ checks }: Pick<RunRecord, 'checks'>, name: string) =>
  checks.find(({ checker }) => checker === name);

export function runOf(system: System, options: Partial<RunOptions> = {}, store?: ResultsStore): Promise<RunRecord> {
  const given = { system: system.name, nodes: 3, nemeses: [], timeLimitMs: 2000, seed: 1, ...options };
  return run(given, { catalogue: only(system), ...(store && { store }) });
}

/** Removes all declared time bounds from the system, as in a typical user's adapter. */
export function undeclared(system: System): System {
  const { steadiness: _a, catchUpMs: _b, membershipChangeMs: _c, atRestMs: _d, ...plain } = system;
  return plain;
}

/** Wraps the system so that its nodes, after running for `afterUs`, omit the effects for which `drops` is true. */
export function dropping(
  system: System,
  afterUs: number,
  drops: (id: string, effect: Effect<unknown>) => boolean,
): System {
  const create: HostedNode['create'] = (context) => {
    const real = (system.node as HostedNode).create(context);
    const kept = (effects: readonly Effect<unknown>[]): Effect<unknown>[] =>
      effects
        .filter((effect) => !drops(context.id, effect))
        .map((effect) => (effect.kind === 'persist' ? { ...effect, then: kept(effect.then) } : effect));
    let startUs: number | undefined;
    const protocol: Protocol<unknown> = {
      start(recovered, nowUs) {
        startUs = nowUs;
        return real.start(recovered, nowUs);
      },
      step: (input, nowUs) =>
        nowUs - (startUs ?? 0) < afterUs ? real.step(input, nowUs) : kept(real.step(input, nowUs)),
      status: () => real.status(),
    };
    return protocol;
  };
  return { ...system, node: { ...(system.node as HostedNode), create } };
}
