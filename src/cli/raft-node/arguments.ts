import { parseArgs } from 'node:util';
import { z } from 'zod';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import raft from '../../systems/raft.js';

export interface Arguments {
  /** Options of the system `raft`. */
  readonly options: unknown;
  readonly trace: boolean;
  readonly dataDir: string | undefined;
}

/**
 * Options of the system `raft` that get no flag here. They configure Assay's own clients and their sessions, which a
 * Maelstrom node does not have.
 */
const OF_CLIENTS = ['retries', 'roaming', 'lateDuplicates', 'maxSessions'];
const WAY_OUT = '`assay-raft-node --help` lists the options.';

const RAFT_FLAGS = Object.entries(raft.options instanceof z.ZodObject ? raft.options.shape : {})
  .filter(([option]) => !OF_CLIENTS.includes(option))
  .map(([option, schema]) => ({ option, flag: flagOf(option), schema: schema as z.ZodType }));

/** `electionTimeoutMs` is `election-timeout-ms`, as in `assay run raft`. */
function flagOf(option: string): string {
  return option.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** @throws AssayError `bad-option`, naming the flag */
export function readArguments(words: readonly string[]): Arguments {
  const values = valuesOf(words);
  const given = RAFT_FLAGS.flatMap(({ option, flag }) =>
    flag in values ? [[option, withUnit(option, String(values[flag]))]] : [],
  );
  const options = raft.options.safeParse(Object.fromEntries(given));
  if (!options.success) {
    const problems = options.error.issues.map(({ path, message }) => `--${flagOf(String(path[0]))}: ${message}`);
    throw new AssayError('bad-option', problems.join('; '), WAY_OUT);
  }
  return { options: options.data, trace: values.trace === true, dataDir: values['data-dir'] as string | undefined };
}

/** Adds `ms` to a plain number, which the schema would take as seconds. */
function withUnit(option: string, text: string): string {
  return option.endsWith('Ms') && /^[\d.]+$/.test(text) ? `${text}ms` : text;
}

function valuesOf(words: readonly string[]): Record<string, unknown> {
  const withValue = ['data-dir', ...RAFT_FLAGS.map(({ flag }) => flag)].map((flag) => [flag, { type: 'string' }]);
  try {
    return parseArgs({ args: [...words], options: { trace: { type: 'boolean' }, ...Object.fromEntries(withValue) } })
      .values;
  } catch (error) {
    throw new AssayError('bad-option', messageOf(error), WAY_OUT, { cause: error });
  }
}

export function usage(): string {
  const rows = [
    ['--trace', "also write the node's steps to standard output, for Assay's conformance check"],
    ['--data-dir FOLDER', 'keep the log in FOLDER/NODE (default: $ASSAY_DATA_DIR, or a temporary folder)'],
    ...RAFT_FLAGS.map(({ flag, schema }) => {
      const preset = schema.parse(undefined);
      return [`--${flag} VALUE`, `${schema.description}${preset === undefined ? '' : ` (default: ${preset})`}`];
    }),
  ];
  return [
    "Assay's reference Raft as a Maelstrom node.",
    'Example: assay run maelstrom --bin assay-raft-node --args "--trace --reads lease" --workload lin-kv',
    '',
    ...rows.map(([flag = '', meaning]) => `  ${flag.padEnd(35)} ${meaning}`),
  ].join('\n');
}
