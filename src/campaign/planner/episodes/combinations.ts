import type { ClusterTrait } from '../../../core/contracts/scenario.js';
import { kill, membership, partition, type ScenarioStep, type Steps } from '../../../core/contracts/scenario-steps.js';
import { isBuiltInNemesis } from '../../../run/catalogue/catalogue.js';
import { kindChoices } from '../../../run/plan/unsupported-faults.js';
import { withFewRounds } from '../../drawing/draw-steps.js';
import { onlyKnownOptions } from '../../drawing/option-space.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import { isDrawn, variantsOf } from '../../drawing/scenario-table.js';
import type { ProposedEpisode, SourceContext } from './episode-source.js';

// Scenarios that nobody wrote. Both kinds take the least tried faults first, which gives each fault a minimum share.

const PACE = { lastsMs: [150, 1500], pausesMs: [3, 300] } as const;
const ONE_NODE = { target: 'one', shape: 'isolate-one' } as const;

interface State {
  readonly name: string;
  readonly needs: readonly ClusterTrait[];
  /** The faults that bring it about. */
  readonly setup: Steps;
  /** The options with which a further fault meets it. */
  readonly when: ScenarioStep['options'];
}

const CUT_OFF = partition({ shape: 'isolate-one', after: 'calm', until: 'served' }, PACE);
const RESTARTED = kill({ target: 'one', after: 'calm' }, { ...PACE, lastsMs: [1, 100] });
const FAR_BEHIND = { ...PACE, lastsMs: [600, 1500], outrunsLog: true } as const;
const downUntil = (until: string): ScenarioStep => kill({ target: 'one', after: 'calm', until }, FAR_BEHIND);

// biome-ignore format: a table
const STATES: readonly State[] = [
  { name: 'at any node',                   needs: [],            setup: [],                     when: {} },
  { name: 'at the leader',                 needs: ['leader'],    setup: [],                     when: { after: 'calm' } },
  { name: 'at a cut-off leader',           needs: ['successor'], setup: [CUT_OFF],              when: { after: 'fault' } },
  { name: 'at a new leader',               needs: ['successor'], setup: [CUT_OFF],              when: { after: 'election' } },
  { name: 'at a deposed leader',           needs: ['successor'], setup: [CUT_OFF],              when: { after: 'heal' } },
  { name: 'at a restarted node',           needs: [],            setup: [RESTARTED],            when: { after: 'heal' } },
  { name: 'at a node that catches up',     needs: ['successor'], setup: [downUntil('served')],  when: { after: 'heal' } },
  { name: 'at the leader of a laggard',    needs: ['successor'], setup: [downUntil('next')],    when: { after: 'leader' } },
  { name: 'during a change of members',    needs: ['successor'], setup: [membership({}, PACE)], when: {} },
];

/** How many scenarios and how many single faults one episode of {@link manyFaults} has. */
const MANY = { scenarios: 2, faults: 3 } as const;

/** Not every mixture suits a run, so this many are offered. */
const MIXTURES = 6;

/** Each kind of fault that the built-in nemeses have for this cluster, aimed at one node. */
export async function singleFaults(possible: RunFeasibility): Promise<ScenarioStep[]> {
  const { catalogue } = possible.target;
  const faults: ScenarioStep[] = [];
  for (const [name, nemesis] of catalogue.nemeses) {
    if (name === 'byzantine' || nemesis.raftScript || !isBuiltInNemesis(name, catalogue)) continue;
    const kinds = kindChoices(nemesis).flatMap((kind) => (kind === 'any' ? [] : { kind }));
    const signals = name === 'kill' ? [{}, { signal: 'term' }] : [{}];
    for (const kind of kinds.length > 0 ? kinds : signals) {
      const options = { ...onlyKnownOptions(nemesis.options, ONE_NODE), ...kind };
      if (await possible.allows(name, options)) faults.push({ name, options, ...PACE });
    }
  }
  return faults;
}

/** Each pair of a fault and a coarse state (Wu et al., "Legolas", NSDI 2024). */
export async function faultsInStates({ possible, has }: SourceContext): Promise<ProposedEpisode[]> {
  const faults = await singleFaults(possible);
  return STATES.filter(({ needs }) => needs.every(has)).flatMap(({ name, setup, when }) =>
    faults.map((fault) => ({
      name: `${nameOf(fault)} ${name}`,
      parts: [nameOf(fault), name],
      schedule: [...setup, { ...fault, options: { ...fault.options, ...when } }],
    })),
  );
}

/** Several equally likely scenarios at once, and the least tried faults. */
export async function manyFaults(context: SourceContext): Promise<ProposedEpisode[]> {
  const { possible, random, drawer, tried } = context;
  const mixing = drawer.table.filter((each) => each.mixes && isDrawn(each, context));
  const faults = random
    .shuffle(await singleFaults(possible))
    .sort((left, right) => tried(nameOf(left)) - tried(nameOf(right)));
  const scenarios: ProposedEpisode[] = [];
  for (let mixture = 0; mixture < MIXTURES; mixture++) {
    const due = faults.slice(mixture, mixture + MANY.faults);
    const mixed: Steps[] = [];
    for (const scenario of random.shuffle(mixing)) {
      const schedule = await possible.firstOf(random.shuffle(variantsOf(scenario, context, random)));
      if (schedule && mixed.push(schedule) === MANY.scenarios) break;
    }
    scenarios.push({ parts: due.map(nameOf), schedule: withFewRounds([...new Set(mixed.flat()), ...due]) });
  }
  return scenarios;
}

/** As users type it: `disk:kind=full`. */
function nameOf({ name, options: { kind, signal } }: ScenarioStep): string {
  if (signal) return `${name}:signal=${signal}`;
  return kind ? `${name}:kind=${kind}` : name;
}
