import { inspect } from 'node:util';
import { z } from 'zod';
import type { Checker } from '../../core/contracts/checker.js';
import type { Episode } from '../../core/contracts/nemesis.js';
import { enumerated } from '../../core/kernel/count.js';
import { AssayError } from '../../core/kernel/errors.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { isPromise } from '../../core/kernel/thrown.js';
import { FAULT_KINDS } from '../../core/ports/fault-kinds.js';
import { checkResultSchema } from '../../results/store/run-record.js';
import { faultSchema } from '../../results/store/schedule.js';

/** What a plugin's function must return, with an example for the error message. */
interface Form {
  readonly schema: z.ZodType;
  readonly example: string;
}

const callable = z.function();
const operation = z.object({ f: z.string() });
const faults = z.array(faultSchema);

const FAULTS = "[{ kind: 'cut', links: [{ from: 'n1', to: 'n2' }] }, { kind: 'kill', nodes: ['n3'] }]";

export const CHECK_RESULT: Form = {
  schema: checkResultSchema,
  example:
    "{ checker: 'NAME', verdict: 'invalid', summary: 'A sentence.', facts: {}, anomalies: [{ kind: 'went-back', title: 'what is wrong', story: ['A sentence.'], operations: [{ process, invokeUs }] }] }",
};

const CHECKERS: Form = {
  schema: z.array(z.object({ reads: z.enum(['history', 'trace']), observe: callable, conclude: callable })),
  example: "[{ name: 'NAME', reads: 'history', class: 'safety', observe(event) { … }, conclude() { … } }]",
};

const MOVES: Form = { schema: faults.nullish(), example: `${FAULTS}, or undefined` };

/** The forms of results, by the kind of plugin and the name of its function. */
const FORMS: Readonly<Record<string, Readonly<Record<string, Form>>>> = {
  system: { traceCheckers: CHECKERS },
  workload: {
    create: {
      schema: z.object({ next: callable, finalReads: callable, checkers: callable }),
      example: "{ next: () => ({ f: 'read', key: 'x' }), finalReads: () => [], checkers: () => [checker] }",
    },
    next: { schema: operation, example: "{ f: 'write', key: 'x', value: 1 }" },
    finalReads: { schema: z.array(operation), example: "[{ f: 'read', key: 'x' }]" },
    checkers: CHECKERS,
  },
  nemesis: {
    next: {
      schema: z.object({ faults, moves: z.preprocess((moves) => moves || undefined, callable.optional()) }),
      example: `{ faults: ${FAULTS} }, or undefined`,
    },
  },
};

/**
 * Checks what a function of a user's plugin has returned, and returns it.
 *
 * @param plugin its name in an error: "nemesis flap (nemeses/flap.ts)"
 * @throws AssayError `plugin` if the result has the wrong form
 */
export function checkedResult(kind: string, plugin: string, member: string, result: unknown): unknown {
  if (member === 'conclude') {
    const check = (value: unknown): unknown => requireForm(CHECK_RESULT, `a checker of ${plugin}`, member, value);
    return isPromise(result) ? result.then(check) : check(result);
  }
  const forms = FORMS[kind] ?? {};
  const form = Object.hasOwn(forms, member) ? forms[member] : undefined;
  if (!form || (kind === 'nemesis' && !result)) return result;
  if (form === CHECKERS) completeReads(result, member === 'checkers' ? 'history' : 'trace');
  requireForm(form, plugin, member, result);
  const episode = result as Episode;
  if (kind !== 'nemesis' || !episode.moves) return result;
  return { ...episode, moves: (heldMs: number) => requireForm(MOVES, plugin, 'moves', episode.moves?.(heldMs)) };
}

/** A checker without `reads` would get no events, and so pass. It gets those that belong to the function which returned it. */
export function completeReads<Checkers>(checkers: Checkers, reads: Checker['reads']): Checkers {
  for (const checker of Array.isArray(checkers) ? checkers : [])
    if (typeof checker === 'object' && checker && checker.reads === undefined) Reflect.set(checker, 'reads', reads);
  return checkers;
}

/** @throws AssayError `plugin`, which names the wrong fields and shows the right form */
export function requireForm<T>({ schema, example }: Form, plugin: string, member: string, result: T): T {
  const issues = schema.safeParse(result, { reportInput: true }).error?.issues ?? [];
  // Faults must be only usable here. The limits of a stored schedule do not apply.
  const wrong = schema === checkResultSchema ? issues : issues.filter(makesUnusable);
  if (wrong.length === 0) return result;
  const problem = isPromise(result) ? 'it is a promise, but Assay does not wait for one' : describe(wrong);
  throw new AssayError(
    'plugin',
    `${plugin} returned a malformed result from ${member}: ${problem}`,
    `Return ${example}.`,
  );
}

function makesUnusable(issue: z.core.$ZodIssue): boolean {
  // `null` in place of an optional number means none.
  if (issue.input === null && ['graceMs', 'breaksAfterMs'].includes(String(issue.path.at(-1)))) return false;
  if (issue.code !== 'invalid_type') return issue.code === 'invalid_value' || issue.code === 'invalid_union';
  const isNumber = issue.input === Number.POSITIVE_INFINITY || Number.isFinite(issue.input);
  return issue.expected !== 'boolean' && !(isNumber && ['number', 'int'].includes(issue.expected));
}

/** Names the fields that are wrong in the first few objects. */
function describe(issues: readonly z.core.$ZodIssue[]): string {
  const lacking = new Map<string, string[]>();
  const others: string[] = [];
  for (const issue of issues) {
    const { path, input } = issue;
    if (input === undefined && path.length > 0)
      getOrAdd(lacking, nameOf(path.slice(0, -1)), () => []).push(String(path.at(-1)));
    else others.push(`${nameOf(path)} ${complaintOf(issue)}`);
  }
  const [first] = [...lacking].map(([object, fields]) => `${object} lacks ${enumerated(fields)}`);
  return [...(first ? [first] : []), ...others.slice(0, 2)].join('; ');
}

function complaintOf(issue: z.core.$ZodIssue): string {
  if (issue.code === 'invalid_union' && issue.path.at(-1) === 'kind') return `must be one of ${FAULT_KINDS.join(', ')}`;
  if (issue.code === 'invalid_union') return 'must be a number or a string';
  const shown =
    typeof issue.input === 'function'
      ? 'a function'
      : inspect(issue.input, { depth: 1, breakLength: Infinity }).slice(0, 80);
  if (issue.code === 'invalid_value') return `is ${shown}, not one of ${issue.values.join(', ')}`;
  if (issue.code !== 'invalid_type') return `is ${shown} (${issue.message})`;
  const expected = issue.expected === 'record' ? 'object' : issue.expected;
  return `is ${shown}, not ${/^[aeiou]/.test(expected) ? 'an' : 'a'} ${expected}`;
}

/** "faults[0].links", or "it" for the whole result. */
function nameOf(path: readonly PropertyKey[]): string {
  return z.core.toDotPath(path) || 'it';
}
