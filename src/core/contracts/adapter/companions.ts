import { isObject } from '../../kernel/is-object.js';
import type { MachineId } from '../../ports/programs.js';
import type { Companion } from '../companions.js';
import { nodeTraitsOf } from '../node-traits.js';
import type { NodeCommand, ServerImage, System } from '../system.js';
import { defaultOptionsOf, withOptions } from './by-options.js';
import { AdapterPart, checkFields, isAbsent } from './check-fields.js';
import { clientMachineOf } from './client-program.js';
import { type CommandFactory, completeCommand } from './complete-node.js';
import { COMPANION_FIELDS } from './fields.js';

export type Companions = Readonly<Record<MachineId, Companion<ServerImage, NodeCommand>>>;

/** It is also a host name, and the name of a log and of a container. */
const NAME = /^[a-z\d][\w.-]{0,62}$/i;
/** The ids of nodes, and the names that every machine knows. */
const TAKEN = /^(n\d+|localhost|clients)$/;

/**
 * The companions that a system has with these parsed options.
 *
 * @throws AssayError `plugin`, naming the field
 */
export function companionsOf(system: System, options: unknown): Companions {
  const own = typeof system.companions === 'function' ? system.companions(options as never) : system.companions;
  const entries = Object.entries({ ...own, ...clientMachineOf(system, options) }).filter(
    ([, given]) => !isAbsent(given),
  );
  if (entries.length === 0) return {};
  const place = new AdapterPart(system.name).in('companions');
  const { guest, image } = nodeTraitsOf(withOptions(system, options));
  const server = guest ?? image;
  if (!server && system.programOfClient)
    throw place.error('has a program as `client`, but its nodes are not servers', 'Write `client` as a function.');
  if (!server) throw place.error('has `companions`, but its nodes are not servers', 'Leave `companions` out.');
  const owners = new Map(
    Object.entries(server.perNode ?? {}).flatMap(([id, own]) => (own?.hostNames ?? []).map((name) => [name, id])),
  );
  return Object.fromEntries(
    entries.map(([id, given]) => {
      const companion = completeCompanion(id, given, place);
      for (const name of new Set([id, ...(companion.hostNames ?? [])])) {
        const owner = TAKEN.test(name) ? 'Assay' : owners.get(name);
        if (owner)
          throw place.error(`gives an auxiliary machine the name ${name}, which ${owner} uses`, 'Choose another.');
        owners.set(name, id);
      }
      return [id, companion];
    }),
  );
}

/** Checks the companions that a system has by default. */
export function checkCompanions(system: System): void {
  if (isAbsent(system.companions) && !system.programOfClient) return;
  const { values, isComplete } = defaultOptionsOf(system.options);
  if (isComplete) companionsOf(system, values);
}

function completeCompanion(id: MachineId, given: unknown, outer: AdapterPart): Companions[MachineId] {
  if (!NAME.test(id)) {
    throw outer.error(
      `has an auxiliary machine with the invalid name "${id}"`,
      'Name it like a host: with letters, digits, dots and hyphens.',
    );
  }
  const place = outer.in(id);
  if (isObject(given)) checkFields(given, COMPANION_FIELDS, place);
  if (!isObject(given) || (isAbsent(given.program) && isAbsent(given.image))) {
    const wayOut = "For example, write { program: './driver' }, or { image: 'debian' }.";
    throw place.error(`has no \`program\` or \`image\` in ${outer.name(id)}`, wayOut);
  }
  const { image, command } = given;
  const commandOf = typeof command === 'function' ? (command as CommandFactory) : () => command;
  return {
    ...Object.fromEntries(Object.entries(given).filter(([, value]) => !isAbsent(value))),
    ...(typeof image === 'string' && { image: { name: image } }),
    ...(!isAbsent(command) && { command: completeCommand(commandOf, given, place) as () => NodeCommand }),
  };
}
