import { z } from 'zod';
import { didYouMean } from '../../kernel/did-you-mean.js';
import { isObject } from '../../kernel/is-object.js';
import { nodeTraitsOf } from '../node-traits.js';
import type { OptionsSchema } from '../options.js';
import type { System } from '../system.js';
import { nearestSize, type Weakness } from '../system-groups.js';
import { defaultOptionsOf, type FieldConversion, normalizeFields, noteComputedDefault } from './by-options.js';
import { isOffByDefault, sizeForTraitors } from './byzantine.js';
import { AdapterPart, checkFields, isAbsent, type RawFields, withInherited } from './check-fields.js';
import { completeClient } from './client-program.js';
import { checkCompanions } from './companions.js';
import { completeNode } from './complete-node.js';
import type { DeclaredWeaknesses } from './definition.js';
import {
  CONSISTENCIES,
  DERIVED_FIELDS,
  FIELD_GROUPS,
  NODE_FIELDS,
  OWN_OF_NODE_FIELDS,
  SYSTEM_FIELDS,
} from './fields.js';
import { flattenGroups, resemblesConsistency } from './groups.js';
import { warnIfMaintenanceIgnored } from './maintenance.js';

const REQUIRED = ['name', 'node'];
const REQUIRED_OF_CLIENT = ['offers', 'client'];

/** Marks the `client` of a system that has only test commands, as {@link NO_STATUS} marks its `status`. */
const NO_CLIENT = Symbol.for('assay: no client');

const noClient: System['client'] = Object.assign(
  () => ({ invoke: async () => ({ type: 'fail', error: 'the adapter has no `client`' }) as const }),
  { [NO_CLIENT]: true },
);

/** Marks the `status` of a system that has none. It is found also across two copies of this package. */
const NO_STATUS = Symbol.for('assay: no status');

/** Backends look at the node's port instead. This serves only an adapter that builds on such a system. */
const usualStatus: System['status'] = Object.assign(
  async (...[requests, node]: Parameters<System['status']>) => ({
    up: (await requests.request(node, { path: '/', timeoutMs: 1000 })).kind !== 'refused',
  }),
  { [NO_STATUS]: true },
);

/**
 * Checks an adapter, and gives it the form that Assay reads: without groups, and with all defaults. A system that has
 * this form already is returned as it is.
 *
 * @throws AssayError `plugin`, naming the field
 */
export function completeSystem(definition: object): System {
  const written = withInherited(definition as RawFields, SYSTEM_FIELDS);
  const place = new AdapterPart(written.name);
  const flat = flattenGroups(written, place);
  if (isShape(flat.options)) flat.options = z.object(flat.options);
  const lacks = (field: string, mark: symbol): boolean => isAbsent(flat[field]) || mark in Object(flat[field]);
  const lacksClient = Boolean(flat.testCommands) && lacks('client', NO_CLIENT) && !Object(flat.offers).length;
  if (lacks('client', NO_CLIENT)) delete flat.client;
  checkFields(flat, SYSTEM_FIELDS, place, lacksClient ? REQUIRED : [...REQUIRED, ...REQUIRED_OF_CLIENT]);
  completeClient(flat, place);
  const needsPort = !lacksClient || !lacks('status', NO_STATUS);
  if (typeof flat.nodes === 'number' && flat.defaultNodes === undefined)
    throw place.error('has an unknown field `nodes`', 'Did you mean `defaultNodes`?');
  flat.options ??= z.object({});
  flat.description ??= '';
  const conversion: FieldConversion = { place, defaults: () => defaultOptionsOf(flat.options as OptionsSchema) };
  const system = normalizeFields(flat, SYSTEM_FIELDS, {
    ...conversion,
    complete: {
      node: (node) => unlessSame(node, completeNode(node, conversion, needsPort)),
      upgrades: (upgrades) =>
        unlessSame(upgrades, normalizeFields(upgrades, FIELD_GROUPS.administration.upgrades.fields ?? {}, conversion)),
    },
  });
  if (system.node === undefined) {
    throw place.error('has no `node` with the default options', 'Add defaults to the options that `node` needs.');
  }
  noteComputedDefault(system, 'offers', []);
  if (lacksClient) Object.assign(system, { client: noClient, lacksClient });
  else delete system.lacksClient;
  completeSize(system);
  if (isOffByDefault(system as unknown as System)) system.isByzantineOff = true;
  else delete system.isByzantineOff;
  if (system.mayFailUnder) system.mayFailUnder = completeWeaknesses(system.mayFailUnder as WeaknessesOf);
  system.status ??= usualStatus;
  if (NO_STATUS in Object(system.status)) system.lacksStatus = true;
  else delete system.lacksStatus;
  const complete = unlessSame(written, system) as unknown as System;
  requireConsistent(complete, place);
  checkCompanions(complete);
  return complete;
}

/** The fields of a system that Assay does not read: the adapter's own, or mistakes. */
export function unreadFields(system: System): string[] {
  const unread = (object: object, fields: object) =>
    Object.keys(object).filter((name) => !Object.hasOwn(fields, name) && !DERIVED_FIELDS.some((each) => each === name));
  const ofNode = unread(system.node, NODE_FIELDS[system.node.kind]).map((name) => `node.${name}`);
  return [...unread(system, SYSTEM_FIELDS), ...ofNode];
}

/**
 * A sentence for each unread field that was probably meant for Assay. It is no error, because an adapter may have a
 * field of its own with such a name.
 */
export function misplacedFields(system: System): string[] {
  const misplaced = unreadFields(system).flatMap((name) => {
    if (Object.hasOwn(NODE_FIELDS[system.node.kind], name))
      return `Assay ignores \`${name}\` outside \`node\`. Write \`node: { ...system.node, ${name} }\`.`;
    const ofNode = /^node\.(.+)/.exec(name)?.[1];
    if (ofNode && Object.hasOwn(OWN_OF_NODE_FIELDS, ofNode) && Object.hasOwn(NODE_FIELDS[system.node.kind], 'perNode'))
      return `Assay ignores \`${name}\`. Set it for each node, as in \`perNode: { n1: { ${ofNode} } }\`.`;
    if (name !== 'consistency' || !resemblesConsistency(Reflect.get(system, name))) return [];
    return `Assay ignores \`consistency\`. Set it only once, in the call to \`defineSystem\`, to one of ${CONSISTENCIES.join(', ')}.`;
  });
  return [...misplaced, ...warnIfMaintenanceIgnored(system)];
}

function requireConsistent(system: System, place: AdapterPart): void {
  const { guest, image } = nodeTraitsOf(system);
  const hook = (['setUp', 'afterStart'] as const).find((name) => system[name]);
  if (hook && !guest && !image) {
    throw place.error(
      `has \`${hook}\`, but its nodes are not servers`,
      'Remove this hook, and move its work into the code of the nodes.',
    );
  }
  const asker = (['transferLeadership', 'changeMembership'] as const).find((name) => system[name]);
  if (asker && system.lacksStatus) {
    throw place.error(`has \`${asker}\`, but no \`status\``, 'Add `status`: Assay needs it to find the leader.');
  }
  requireVariedOptions(system, place);
}

/** The lists that have passed. An adapter that builds on another one inherits its list, and may replace its options. */
const checkedVaries = new WeakSet<object>();

function requireVariedOptions({ varies, options: { shape } }: System, place: AdapterPart): void {
  if (!Array.isArray(varies) || checkedVaries.has(varies)) return;
  const options = Object.keys(shape);
  const stranger = varies.find((name) => !options.includes(name));
  if (stranger)
    throw place.error(
      `lists "${stranger}" in \`varies\`, but has no option of that name`,
      didYouMean(stranger, options),
    );
  checkedVaries.add(varies);
}

/** Keeps `defaultNodes` within the limits, which an adapter that spreads another system may have changed. */
function completeSize(system: Record<string, unknown>): void {
  const { leastNodes = 1, mostNodes = Infinity, defaultNodes, assumedNodes } = system as Partial<System>;
  const limits = { leastNodes: Math.max(leastNodes, Object(system.specification).leastNodes ?? 1), mostNodes };
  const isComputed = Object(system.computed).defaultNodes !== undefined;
  const isAssumed = !isComputed && (defaultNodes === undefined || defaultNodes === assumedNodes);
  const usual = sizeForTraitors(system as unknown as System) ?? 3;
  noteComputedDefault(system, 'defaultNodes', nearestSize(limits, usual));
  if (!isComputed) system.defaultNodes = nearestSize(limits, isAssumed ? usual : (defaultNodes as number));
  if (isAssumed) system.assumedNodes = system.defaultNodes;
  else delete system.assumedNodes;
}

/** Whether the options are written as the argument of `z.object`. */
function isShape(options: unknown): options is Record<string, z.ZodType> {
  return (
    isObject(options) && !('shape' in options) && Object.values(options).every((each) => each instanceof z.ZodType)
  );
}

function unlessSame(given: RawFields, changed: RawFields): RawFields {
  const names = Object.keys(changed);
  const isSame = names.length === Object.keys(given).length && names.every((name) => given[name] === changed[name]);
  return isSame ? given : changed;
}

type WeaknessesOf = (options: unknown) => DeclaredWeaknesses;

const completedWeaknesses = new WeakSet<object>();

/** Lets `mayFailUnder` give a list of faults, or a reason for each. */
function completeWeaknesses(given: WeaknessesOf): WeaknessesOf {
  if (completedWeaknesses.has(given)) return given;
  const leftOut = (reason: string): Weakness => ({ treatment: 'left-out', reason });
  const complete: WeaknessesOf = (options) => {
    const written = given(options) ?? {};
    const entries = Array.isArray(written)
      ? written.map((kind) => [kind, 'the adapter names it in `mayFailUnder`'])
      : Object.entries(written);
    return Object.fromEntries(entries.map(([kind, each]) => [kind, typeof each === 'string' ? leftOut(each) : each]));
  };
  completedWeaknesses.add(complete);
  return complete;
}
