import { areMembers } from '../../history/reported-members.js';
import { digestsIn } from '../../history/state-digests.js';
import { AssayError, messageOf } from '../../kernel/errors.js';
import type { NodeId } from '../../kernel/ids.js';
import { isObject } from '../../kernel/is-object.js';
import type { System } from '../system.js';
import { withoutBlanks } from './blank-fields.js';

const NUMBERS: readonly string[] = ['term', 'commitIndex', 'lastIndex'];
const ROLE = /^(leader|candidate|follower)$/i;

/** What each field must be for the checks to use it. */
const FORMS = {
  up: 'true or false',
  role: "'leader', 'follower' or 'candidate'",
  leader: "the id of a node, such as 'n2'",
  term: 'a number',
  commitIndex: 'a number',
  lastIndex: 'a number',
  applied: "an object such as { index: 216, digest: '9f2c' }",
  stateDigest: "an object such as { index: 216, digest: '9f2c' }",
  members: "an object such as { voters: ['n1', 'n2'], asOfIndex: 216 }",
  holdsNoReplica: 'true or false',
} as const;
type Field = keyof typeof FORMS;

/** The names, in lower case and without `_`, under which a server's own status often has a field. */
const OTHER_NAMES: Readonly<Record<string, Field>> = {
  term: 'term',
  currentterm: 'term',
  commitindex: 'commitIndex',
  lastindex: 'lastIndex',
  lastlogindex: 'lastIndex',
};

/**
 * Gives the statuses of a user's adapter the values that the checks compare, and lets no field get lost unnoticed. Servers
 * write "Leader", and many put their 64-bit numbers into strings, of which "100" is less than "95".
 *
 * A value that is wrong in any state of a server is refused at once. One that may mean "not known yet", such as `NaN` or
 * the role "shutdown", is left out, and counts against the run only if its field never has a better one.
 */
export class StatusReader {
  private readonly usable = new Set<string>();
  /** The first value of each field that the checks could not use. */
  private readonly unusable = new Map<string, { readonly field: Field; readonly value: unknown }>();
  /** By field: another name under which a status had it. */
  private readonly misnamed = new Map<Field, string>();

  /** @param source "system mine (systems/mine.ts)" */
  constructor(private readonly source: string) {}

  /** The system, with its `status` and `stateDigest` read by this. `status` throws AssayError `plugin` to refuse a value. */
  reading(system: System): System {
    const { stateDigest } = system;
    const status: System['status'] = async (...args) => {
      const given = await system.status(...args);
      return this.read(withoutBlanks(given), args[1], system.leaderless ? undefined : args[2]) as typeof given;
    };
    const digest: System['stateDigest'] = async (...args) => {
      try {
        const given = await stateDigest?.apply(system, args);
        return (given && this.digests(given, 'stateDigest')) as typeof given;
      } catch (error) {
        this.note('stateDigest', `an exception: ${messageOf(error)}`, false);
        throw error;
      }
    };
    return { ...system, ...(!system.lacksStatus && { status }), ...(stateDigest && { stateDigest: digest }) };
  }

  /** A sentence for each field that was given, but that no check could ever use. */
  get unchecked(): string[] {
    const lost = [...this.unusable].filter(([key]) => !this.usable.has(key)).map(([, each]) => each);
    const sentences = lost.map(({ field, value }): [Field, string] => [
      field,
      `The \`${field}\` of ${this.source} could not be checked: it was ${shown(value)}, and never ${FORMS[field]}.`,
    ]);
    return [...new Map(sentences).values()];
  }

  /** A sentence for each field that the statuses had only under another name. */
  get ignored(): string[] {
    return [...this.misnamed]
      .filter(([field]) => !this.usable.has(field))
      .map(([field, name]) => `Assay ignores \`${name}\` in the status of ${this.source}. Did you mean \`${field}\`?`);
  }

  /** @param nodes those that may lead. Undefined in a system without a leader. */
  private read(status: unknown, node: NodeId, nodes: readonly NodeId[] | undefined): unknown {
    if (!isObject(status)) return status;
    const fields = Object.entries(status).flatMap(([name, value]) => {
      if (value === undefined) return [];
      if (NUMBERS.includes(name)) return this.isNumber(name as Field, value) ? [[name, Number(value)]] : [];
      if (name === 'role') {
        const isKnown = typeof value === 'string' && ROLE.test(value);
        if (nodes) this.note(name, value, isKnown);
        // Libraries have further roles, such as learner. But that of the leader must be Assay's word.
        if (nodes && status.leader === node) this.note(name, value, isKnown, 'role of the leader');
        return [[name, isKnown ? value.toLowerCase() : value]];
      }
      if (name === 'applied') return [[name, this.digests(value, 'applied')]];
      if (name === 'members') return [[name, this.members(value)]];
      if (name === 'leader' && nodes) this.note(name, value, nodes.includes(value as NodeId));
      // The text 'false' would count as true.
      if ((name === 'up' || name === 'holdsNoReplica') && typeof value === 'string') throw this.refusal(name, value);
      const meant = OTHER_NAMES[name.toLowerCase().replaceAll('_', '')];
      if (typeof meant === 'string' && Number(value) > 0) this.misnamed.set(meant, name);
      return [[name, value]];
    });
    const read = Object.fromEntries(fields);
    // A leader knows who leads, so this is how the adapter names nodes. The checks would take it for another leader.
    if (nodes && read.role === 'leader' && read.leader && !this.usable.has('leader'))
      throw this.refusal('leader', read.leader);
    return read;
  }

  private isNumber(field: Field, value: unknown): boolean {
    const isNumber = Number.isFinite(Number(value));
    const mayBeBlank = typeof value === 'number' || (typeof value === 'string' && !/\d/.test(value));
    if (typeof value === 'boolean' || !(isNumber || mayBeBlank)) throw this.refusal(field, value);
    this.note(field, value, isNumber);
    return isNumber;
  }

  /** An adapter may pass on a server's whole status, in which `applied` has another meaning. */
  private digests(value: unknown, field: 'applied' | 'stateDigest'): unknown {
    const read = (given: unknown): unknown => {
      if (field === 'applied' && !(isObject(given) && 'digest' in given)) return given;
      const each = withNumbers(given, ['index']);
      this.note(field, given, digestsIn(each).length > 0);
      return each;
    };
    return Array.isArray(value) ? value.map(read) : read(value);
  }

  /** Like {@link digests}. */
  private members(value: unknown): unknown {
    if (!isObject(value) || !['voters', 'asOfIndex', 'sinceIndex'].some((name) => name in value)) return value;
    const members = withNumbers(value, ['asOfIndex', 'sinceIndex']);
    this.note('members', value, areMembers(members));
    return members;
  }

  private note(field: Field, value: unknown, isUsable: boolean, key: string = field): void {
    if (isUsable) this.usable.add(key);
    else if (!this.unusable.has(key)) this.unusable.set(key, { field, value });
  }

  private refusal(field: Field, value: unknown): AssayError {
    return new AssayError(
      'plugin',
      `${this.source} returned a malformed result from status: \`${field}\` is ${shown(value)}, not ${FORMS[field]}`,
      'Convert the value in the adapter. Leave it out while the server does not know it.',
    );
  }
}

/** The value with numbers in those of these fields that have one as a string or a BigInt. */
function withNumbers(value: unknown, names: readonly string[]): unknown {
  if (!isObject(value)) return value;
  const written = names.filter((name) => typeof value[name] !== 'number' && /^\d+$/.test(String(value[name])));
  return { ...value, ...Object.fromEntries(written.map((name) => [name, Number(value[name])])) };
}

function shown(value: unknown): string {
  const plain = (_: string, each: unknown): unknown => (typeof each === 'bigint' ? `${each}n` : each);
  return (typeof value === 'number' ? String(value) : String(JSON.stringify(value, plain))).slice(0, 80);
}
