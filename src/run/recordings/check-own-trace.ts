import { z } from 'zod';
import { attributeErrorsToFile, loadProtocol } from '../../conformance/model-checker/protocol-file.js';
import { EVENT_FORMAT_ADVICE, SimpleTraceChecker } from '../../conformance/spec/written-events.js';
import { allMarked, type CheckResult } from '../../core/contracts/checker.js';
import { firstUnsafeInteger, parseExactly } from '../../core/history/exact-json.js';
import { IgnoredCounts } from '../../core/history/ignored.js';
import { TRACE_LIMITS } from '../../core/history/trace-limits.js';
import { count } from '../../core/kernel/count.js';
import { AssayError, messageOf } from '../../core/kernel/errors.js';
import { type NodeId, nodeIds, sortNodeIds } from '../../core/kernel/ids.js';
import { membersOf } from './check-trace-files.js';
import { type CheckedTrace, checkedTrace, requireNodeLimit } from './check-trace-steps.js';
import { TraceFiles } from './trace-files.js';

/** Packs a file and a line into one position: the file's index times this constant, plus the line number. */
const LINES = 2 ** 40;

const CLOCK = /^(ts|order)$|time|clock/i;

const HEADER = z.object({
  nodes: z
    .array(z.union([z.string().min(1), z.number()]).transform(String))
    .min(1)
    .optional(),
});
const LIST_ALL = 'A header lists each node of the cluster once: {"kind":"header","nodes":["a","b","c"]}.';

/**
 * Checks trace files against the specification in a user's file.
 *
 * @param size number of nodes. Default: those of the header, or else those that the trace mentions.
 * @throws AssayError `not-found` or `bad-file`, naming file and line; `plugin` for a mistake in the specification
 */
export async function checkOwnTrace(
  names: readonly string[],
  spec: string,
  size: number | undefined,
): Promise<CheckedTrace> {
  const protocol = await loadProtocol(spec);
  const files = new TraceFiles(names);
  const placeOf = (at: number) => `${names[Math.floor(at / LINES)]}, line ${at % LINES}`;
  return attributeErrorsToFile(spec, async () => {
    const written = new SimpleTraceChecker(protocol, placeOf);
    let events = 0;
    let rounded: string | undefined;
    const listed = await eachEvent(files, (json, position, text) => {
      events++;
      if (/\d{16}/.test(text)) rounded ??= roundedIn(text, placeOf(position));
      written.survey(json, position);
      requireNodeLimit(files, written.mentioned.size, TRACE_LIMITS.nodesIfComplete);
    });
    requireNodeLimit(files, listed?.length ?? 0, TRACE_LIMITS.nodesIfComplete);
    const mentioned =
      events === 0 && size === undefined ? nodeIds(protocol.defaults.nodes) : [...written.mentioned.keys()];
    const nodes = listed === undefined ? sortNodeIds(membersOf(mentioned, size)) : membersOf(listed, size);
    if (listed === undefined && events > 0) {
      files.notes.add(
        `checked as a cluster of ${count(nodes.length, 'node')}, in this order: ${nodes.join(', ')}; to set different nodes, add a header to the trace`,
      );
    }
    const checker = written.checker(nodes, names.length === 1);
    await eachEvent(files, checker.observe);
    const check = checker.conclude();
    return checkedTrace(files, { nodes, events, checks: [rounded ? withRounded(check, rounded) : check] });
  });
}

/** Says which integer of an event the specification cannot get exactly. Clocks, which it does not read, are left out. */
function roundedIn(text: string, place: string): string | undefined {
  const fields = Object.entries(parseExactly(text) as object).filter(([name]) => !CLOCK.test(name));
  const digits = firstUnsafeInteger(fields);
  return digits && `${place} has ${digits}, which JavaScript rounds. Record it as a string.`;
}

/** A rounded number may hide a difference, and may also make a correct step look wrong. */
function withRounded(check: CheckResult, rounded: string): CheckResult {
  const [first] = check.anomalies;
  const summary = `${rounded} With that rounding: ${first ? `${first.title}.` : check.summary}`;
  return {
    ...check,
    verdict: 'unknown',
    reason: 'undecided',
    summary,
    lacks: rounded,
    ...allMarked(check, 'incomplete-record'),
  };
}

/** Reads the files once. Returns the nodes that their headers list. */
async function eachEvent(
  files: TraceFiles,
  take: (json: unknown, position: number, text: string) => void,
): Promise<NodeId[] | undefined> {
  const others = new IgnoredCounts();
  const uncompared = new IgnoredCounts();
  let listed: NodeId[] | undefined;
  await files.eachLine((text, file, line) => {
    if (text.trim() === '') return false;
    const malformed = (what: string, wayOut: string) =>
      new AssayError('bad-file', `${file}, line ${line} ${what}`, wayOut);
    let json: { readonly kind?: unknown; readonly name?: unknown } | null;
    try {
      json = JSON.parse(text);
    } catch (error) {
      throw malformed(`is not JSON (${messageOf(error)})`, `Write one event on each line. ${EVENT_FORMAT_ADVICE}`);
    }
    if (json?.kind === 'header') {
      const { success, data: { nodes = listed } = {} } = HEADER.safeParse(json);
      if (!success || new Set(nodes).size < (nodes?.length ?? 0)) throw malformed('is not a valid header', LIST_ALL);
      if (listed && `${nodes}` !== `${listed}`)
        throw malformed('lists different nodes than an earlier header', LIST_ALL);
      listed = nodes;
    } else if (typeof json?.kind === 'string' && json.kind !== 'trace' && json.name === undefined) {
      others.add(json.kind, file, line);
    } else {
      if (json?.name === 'Send' && 'state' in json) uncompared.add('state', file, line);
      take(json, files.names.indexOf(file) * LINES + line, text);
      return true;
    }
    return false;
  });
  for (const note of others.notes('skipped lines whose kind is not "trace"')) files.notes.add(note);
  for (const note of uncompared.notes('ignored fields of Send events')) files.notes.add(note);
  return listed;
}
