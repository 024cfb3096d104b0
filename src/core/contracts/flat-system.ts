import { distance } from 'fastest-levenshtein';
import { AssayError } from '../kernel/errors.js';
import { nodeTraitsOf } from './node-traits.js';
import type { OptionsSchema } from './options.js';
import type { System, SystemDefinition } from './system.js';
import type { Administration, Limits, Observation, Promises } from './system-groups.js';

type GroupedField = keyof (Promises<never> & Limits<never> & Administration<never> & Observation<never>);

const GROUP_OF: ReadonlyMap<string, string> = new Map(
  Object.entries({
    consistency: 'promises',
    isolation: 'promises',
    electionMs: 'promises',
    steadiness: 'promises',
    catchUpMs: 'promises',
    membershipChangeMs: 'promises',
    atRestMs: 'promises',
    leastNodes: 'limits',
    mostNodes: 'limits',
    unfit: 'limits',
    intolerable: 'limits',
    mayFailUnder: 'limits',
    leastThroughput: 'limits',
    mostClients: 'limits',
    takesAnyJson: 'limits',
    ownWorkloads: 'limits',
    firstNode: 'limits',
    stickyClients: 'limits',
    runDefaults: 'limits',
    ignores: 'limits',
    setUp: 'administration',
    transferLeadership: 'administration',
    changeMembership: 'administration',
    returnsEmpty: 'administration',
    changeStages: 'administration',
    upgrades: 'administration',
    leaderless: 'observation',
    guessesRoles: 'observation',
    reportedTerm: 'observation',
    words: 'observation',
    logSteps: 'observation',
    dataFiles: 'observation',
    traceSpecification: 'observation',
    mutants: 'observation',
  } satisfies Record<GroupedField, string>),
);

const GROUPS = [...new Set(GROUP_OF.values())];

/**
 * Flattens a system's groups, such as `limits`, into top-level fields. A system without groups is returned as it is.
 * Adapters are loaded without type checking, and a silently ignored field could change a verdict, so mistakes are
 * rejected here.
 *
 * @throws AssayError `plugin` for an unknown kind of node, a misspelt group, and a field that is misspelt, in another group or given twice
 */
export function flatSystem<Schema extends OptionsSchema>(definition: SystemDefinition<Schema>): System<Schema> {
  const refuse = (problem: string, wayOut: string) =>
    new AssayError('plugin', `the system ${definition.name} ${problem}`, wayOut);
  nodeTraitsOf(definition);
  const flat: Record<string, unknown> = { ...definition };
  if (flat.promises === undefined && (flat.consistency === 'sequential' || flat.consistency === 'eventual')) {
    throw refuse('has `consistency` outside `promises`', `Write: promises: { consistency: '${flat.consistency}' }`);
  }
  const groups = Object.entries(definition).filter(([name, value]) => isGroup(name, value));
  for (const [group, fields] of groups) {
    if (!GROUPS.includes(group)) throw refuse(`has a group \`${group}\``, `The groups are ${GROUPS.join(', ')}.`);
    delete flat[group];
    for (const [field, value] of Object.entries(fields)) {
      const home = GROUP_OF.get(field);
      if (home !== group) {
        throw refuse(`has \`${field}\` in \`${group}\``, home ? `Move it to \`${home}\`.` : fieldsOf(group));
      }
      const name = field === 'consistency' ? 'promises' : field;
      if (flat[name] !== undefined) {
        const wayOut =
          'Give it once. To replace a field of a system that you copy with `...`, write it outside the group.';
        throw refuse(`has \`${field}\` both in \`${group}\` and outside it`, wayOut);
      }
      flat[name] = value;
    }
    // Require `consistency` instead of giving it a default. If the adapter spreads another system (`...base`), a
    // default would silently replace that system's weaker promise.
    if (group === 'promises' && flat.promises === undefined) {
      throw refuse('has `promises` without `consistency`', "Add it: 'linearizable', 'sequential' or 'eventual'.");
    }
  }
  return (groups.length > 0 ? flat : definition) as System<Schema>;
}

/**
 * Whether a field of an adapter is meant as a group. The name alone does not decide this, because adapters may have
 * custom fields, even under a group's name.
 * - An object under a group's name is a group if any of its fields belongs to some group, perhaps misspelt.
 * - An object under another name counts as a misspelt group only if all its fields belong to some group.
 */
function isGroup(name: string, value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (name === 'promises') return true;
  const fields = Object.keys(value);
  if (GROUPS.includes(name)) return fields.some(resemblesGrouped);
  return fields.length > 0 && fields.every((field) => GROUP_OF.has(field));
}

function resemblesGrouped(field: string): boolean {
  return [...GROUP_OF.keys()].some((grouped) => distance(field, grouped) <= Math.ceil(grouped.length / 4));
}

function fieldsOf(group: string): string {
  return `Its fields are ${[...GROUP_OF.keys()].filter((field) => GROUP_OF.get(field) === group).join(', ')}.`;
}
