import { AssayError } from '../../kernel/errors.js';
import { isObject } from '../../kernel/is-object.js';
import { CLIENT_MACHINE, type ClientContext, type System } from '../system.js';
import { AdapterPart, checkFields, isAbsent, type RawFields } from './check-fields.js';
import { type CommandFactory, completeCommand, defaultCommand } from './complete-node.js';
import { CLIENT_PROGRAM_FIELDS } from './fields.js';
import { addProgramFunctions } from './program-answers.js';

/** Keeps what was written on the `client` that is made of it, so that an adapter which takes that function gets both. */
const WRITTEN = Symbol.for('assay: client program');

/**
 * Turns `client: { program, … }` into a function, and sets `programOfClient`. The run starts that program.
 *
 * @throws AssayError `plugin`, naming the field
 */
export function completeClient(system: Record<string, unknown>, place: AdapterPart): void {
  const { client } = system;
  if (isObject(client)) {
    if ('invoke' in client)
      throw place.error('has a client object as `client`', 'Write a function that returns a new client.');
    checkFields(client, CLIENT_PROGRAM_FIELDS, place.in('client'));
    const stranger = Object.keys(client).find((name) => !Object.hasOwn(CLIENT_PROGRAM_FIELDS, name));
    if (stranger) {
      const wayOut =
        'The fields of `client` are program, image, command, port and answers. `env` and `files` belong in `command`.';
      throw place.error(`has an unknown field \`client.${stranger}\``, wayOut);
    }
    if (isAbsent(client.program) && isAbsent(client.image))
      throw place.error(
        'has a `client` without `program` or `image`',
        "For example, write client: { program: './client' }.",
      );
    system.client = Object.assign((context: ClientContext<unknown>) => clientOf(context), { [WRITTEN]: client });
  }
  const written: System['programOfClient'] = Object(system.client)[WRITTEN];
  const listed = written?.answers ?? [];
  const answers = addProgramFunctions(system, listed, isObject(client));
  if (written) system.programOfClient = answers.length === listed.length ? written : { ...written, answers };
  else delete system.programOfClient;
}

/** The companion on which a system's client program runs with these options, as an adapter would write it. */
export function clientMachineOf({ name, programOfClient }: System, options: unknown): RawFields {
  if (!programOfClient) return {};
  const place = new AdapterPart(name).in('client');
  const chosen = (field: unknown): unknown => (typeof field === 'function' ? field(options) : field);
  const files = { program: chosen(programOfClient.program) ?? undefined, image: chosen(programOfClient.image) };
  checkFields(files, CLIENT_PROGRAM_FIELDS, place);
  if (isAbsent(files.program) && isAbsent(files.image))
    throw place.error(
      'has no `client.program` or `client.image` with these options',
      'Make one of the two fields return a value for these options.',
    );
  const given = programOfClient.command ?? defaultCommand(files, place);
  const command = completeCommand(typeof given === 'function' ? (given as CommandFactory) : () => given, files, place);
  // The run limits the rate of operations, so the machine need not be slow.
  return { [CLIENT_MACHINE]: { ...files, command, isIdle: true, callUs: 1 } };
}

function clientOf(context: ClientContext<unknown>): ReturnType<System['client']> {
  if (context.inProgram) return context.inProgram(context);
  const wayOut = 'Reuse the client without wrapping it: `client: other.client`.';
  throw new AssayError(
    'plugin',
    'an adapter wraps a `client` in a function, which is not supported when that client is a program',
    wayOut,
  );
}
