import { isBuiltInNemesis } from '../../../run/catalogue/catalogue.js';
import { kindChoices } from '../../../run/plan/unsupported-faults.js';
import { FAULT_FAMILIES, type FamilyRequirement, schedulesOf } from '../../drawing/families.js';
import { onlyKnownOptions } from '../../drawing/option-space.js';
import type { RunFeasibility } from '../../drawing/possible-runs.js';
import {
  kill,
  membership,
  type NemesisTemplate,
  partition,
  type ScheduleTemplate,
  withFewRounds,
} from '../../drawing/schedules/notation.js';
import type { Scenario, SourceContext } from './source.js';

// Scenarios that nobody wrote. Both kinds take the least tried faults first, which gives each fault a minimum share.

const PACE = { lastsMs: [150, 1500], pausesMs: [3, 300] } as const;
const ONE_NODE = { target: 'one', shape: 'isolate-one' } as const;

interface State {
  readonly name: string;
  readonly needs: readonly FamilyRequirement[];
  /** The faults that bring it about. */
  readonly setup: ScheduleTemplate;
  /** The options with which a further fault meets it. */
  readonly when: NemesisTemplate['options'];
}

const CUT_OFF = partition({ shape: 'isolate-one', after: 'calm', until: 'served' }, PACE);
const RESTARTED = kill({ target: 'one', after: 'calm' }, { ...PACE, lastsMs: [1, 100] });
const FAR_BEHIND = { ...PACE, lastsMs: [600, 1500], outrunsLog: true } as const;
const downUntil = (until: string): NemesisTemplate => kill({ target: 'one', after: 'calm', until }, FAR_BEHIND);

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

/** How many families and how many single faults one episode of {@link manyFaults} has. */
const MANY = { families: 2, faults: 3 } as const;

/** Not every mixture suits a run, so this many are offered. */
const MIXTURES = 6;

/** Each kind of fault that the built-in nemeses have for this cluster, aimed at one node. */
export async function singleFaults(possible: RunFeasibility): Promise<NemesisTemplate[]> {
  const { catalogue } = possible.target;
  const faults: NemesisTemplate[] = [];
  for (const [name, nemesis] of catalogue.nemeses) {
    if (name === 'byzantine' || !isBuiltInNemesis(name, catalogue)) continue;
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
export async function faultsInStates({ possible, has }: SourceContext): Promise<Scenario[]> {
  const faults = await singleFaults(possible);
  return STATES.filter(({ needs }) => needs.every(has)).flatMap(({ name, setup, when }) =>
    faults.map((fault) => ({
      name: `${nameOf(fault)} ${name}`,
      parts: [nameOf(fault), name],
      schedule: [...setup, { ...fault, options: { ...fault.options, ...when } }],
    })),
  );
}

/** Several equally likely families at once, and the least tried faults. */
export async function manyFaults(context: SourceContext): Promise<Scenario[]> {
  const { possible, random, has, tried } = context;
  const families = FAULT_FAMILIES.filter(({ weight, isAlone, needs }) => weight > 0 && !isAlone && needs.every(has));
  const faults = random
    .shuffle(await singleFaults(possible))
    .sort((left, right) => tried(nameOf(left)) - tried(nameOf(right)));
  const scenarios: Scenario[] = [];
  for (let mixture = 0; mixture < MIXTURES; mixture++) {
    const due = faults.slice(mixture, mixture + MANY.faults);
    const mixed: ScheduleTemplate[] = [];
    for (const family of random.shuffle(families)) {
      const schedule = await possible.firstOf(random.shuffle(schedulesOf(family, context, random)));
      if (schedule && mixed.push(schedule) === MANY.families) break;
    }
    scenarios.push({ parts: due.map(nameOf), schedule: withFewRounds([...new Set(mixed.flat()), ...due]) });
  }
  return scenarios;
}

/** As users type it: `disk:kind=full`. */
function nameOf({ name, options: { kind, signal } }: NemesisTemplate): string {
  if (signal) return `${name}:signal=${signal}`;
  return kind ? `${name}:kind=${kind}` : name;
}
