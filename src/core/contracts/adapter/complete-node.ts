import { isObject } from '../../kernel/is-object.js';
import type { NodeCommand, System } from '../system.js';
import { ANY_CLIENT_PORT } from '../test-commands.js';
import { type FieldConversion, normalizeFields, noteComputedDefault } from './by-options.js';
import { type AdapterPart, checkField, checkFields, isAbsent, type RawFields, withInherited } from './check-fields.js';
import { COMMAND_FIELDS, type FieldRule, NODE_FIELDS, OWN_OF_NODE_FIELDS } from './fields.js';

type Kind = System['node']['kind'];
export type CommandFactory = (context: { readonly options: unknown }) => unknown;

const REQUIRED: Readonly<Record<Kind, readonly string[]>> = {
  container: ['image', 'clientPort'],
  guest: ['program', 'clientPort'],
  hosted: ['create'],
  program: ['program', 'protocol'],
};

const NO_PEER_PORTS = 'its adapter names no `peerPorts`, so Assay does not know which traffic to delay';

/** The functions that already return a checked {@link NodeCommand}. */
const completeCommands = new WeakSet<object>();

/**
 * Checks an adapter's `node`, and adds its defaults.
 *
 * @param needsPort whether Assay itself sends requests to a server
 * @throws AssayError `plugin`
 */
export function completeNode(
  given: RawFields,
  { place: outer, defaults }: FieldConversion,
  needsPort: boolean,
): RawFields {
  const place = outer.in('node');
  const kind = kindOf(given, outer);
  const fields = NODE_FIELDS[kind];
  const written = withInherited(given, fields);
  const checked = written.clientPort === ANY_CLIENT_PORT ? { ...written, clientPort: undefined } : written;
  const required = REQUIRED[kind].filter((name) => needsPort || name !== 'clientPort');
  const hasImages = kind === 'container' && isObject(written.perNode);
  checkFields(checked, fields, place, hasImages ? [] : required);
  const node: Record<string, unknown> = { ...normalizeFields(written, fields, { place, defaults }), kind };
  if (kind !== 'container' && kind !== 'guest') return node;
  for (const [id, own] of Object.entries(node.perNode ?? {})) {
    checkFields(Object(own), OWN_OF_NODE_FIELDS, place.in('perNode').in(id));
  }
  if (!needsPort) noteComputedDefault(node, 'clientPort', ANY_CLIENT_PORT);
  if (typeof node.image === 'string') node.image = { name: node.image };
  node.command = completeCommand(
    (node.command as CommandFactory | undefined) ?? defaultCommand(node, place),
    node,
    place,
  );
  if (kind === 'guest') return node;
  const { delay, ...others } = (node.immune ?? {}) as RawFields;
  if (isAbsent(written.peerPorts)) node.immune = { delay: NO_PEER_PORTS, ...(node.immune as RawFields) };
  // The reason is inherited from a node that is spread.
  else if (delay === NO_PEER_PORTS && Object(node.peerPorts).length > 0) node.immune = others;
  noteComputedDefault(node, 'peerPorts', []);
  noteComputedDefault(node, 'immune', {});
  return node;
}

function kindOf(node: RawFields, place: AdapterPart): Kind {
  const has = (field: string) => !isAbsent(node[field]);
  // A node that spreads a program's and adds an image has inherited the program's kind.
  if (node.kind === 'guest' && has('image')) return 'container';
  if (has('kind')) {
    if (Object.hasOwn(NODE_FIELDS, String(node.kind))) return node.kind as Kind;
    const wayOut = "Leave `kind` out, or set it to 'hosted', 'container', 'guest' or 'program'.";
    throw place.error(`has a node of the kind ${JSON.stringify(node.kind)}`, wayOut);
  }
  if (has('image')) return 'container';
  if (has('protocol')) return 'program';
  if (has('program')) return 'guest';
  if (has('create')) return 'hosted';
  checkFields(node, NODE_FIELDS.guest, place.in('node'));
  throw place.error(
    'has a node without `program` or `image`',
    "For example, add program: './server', or image: 'redis:7'.",
  );
}

/** The command of a node that names none: the program alone, or the image's own command. */
export function defaultCommand({ program, image }: RawFields, place: AdapterPart): CommandFactory {
  if (program !== undefined) {
    const fileOf = (options: unknown) => String(typeof program === 'function' ? program(options) : program);
    return ({ options }) => [fileOf(options).replace(/.*[\\/]/, '')];
  }
  if (!isObject(image) || 'name' in image) return () => [];
  throw place.error(
    `has no ${place.name('command')}`,
    'Add the command. You can omit it only for an image with a `name`, which has a default command.',
  );
}

export function completeCommand(given: CommandFactory, node: RawFields, place: AdapterPart): CommandFactory {
  if (completeCommands.has(given)) return given;
  const command: CommandFactory = (context) => {
    const written = given.call(node, context);
    checkField(written, 'command', { ...(NODE_FIELDS.guest.command as FieldRule), fields: {} }, place);
    const settings = isObject(written) ? written : { command: written };
    checkFields(settings, COMMAND_FIELDS, place.in('command()'), ['command']);
    const beside = Object.entries(settings.beside ?? {}).map(([name, line]) => [name, wordsOf(line, place)]);
    return {
      ...settings,
      command: wordsOf(settings.command, place),
      ...(beside.length > 0 && { beside: Object.fromEntries(beside) }),
    };
  };
  completeCommands.add(command);
  return command;
}

function wordsOf(line: unknown, place: AdapterPart): NodeCommand['command'] {
  if (Array.isArray(line)) return line.map(String);
  if (/['"`$|&;<>\\]/.test(String(line))) {
    const wayOut = "The command does not run in a shell. Write a list of arguments, such as ['sh', '-c', '…'].";
    throw place.error(`has quotes or shell syntax in the command ${line}`, wayOut);
  }
  return String(line).match(/\S+/g) ?? [];
}
