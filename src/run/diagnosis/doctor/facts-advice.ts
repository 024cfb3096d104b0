// What `assay doctor` says of the messages of another quorum protocol than Raft.
import type { PeerMessages, PeerTraffic } from '../../../core/contracts/peer-messages.js';
import type { FactLines } from '../../../core/contracts/quorum-facts.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { draftFacts, type Sample } from '../../../systems/messages/facts/draft.js';
import { keysOf } from '../../../systems/messages/facts/fact-lines.js';
import { readerOf } from '../../../systems/messages/reader-of.js';
import { ok, type StepResult, warning } from './step.js';

const MANUAL = '`assay docs quorum-protocols`';
const MOST_TYPES = 40;

export interface RecordedTraffic {
  readonly nodes: readonly NodeId[];
  readonly traffic: readonly (readonly [Micros, PeerTraffic])[];
  /** Those that are read unless the adapter names others. Empty: all. */
  readonly ports: readonly number[];
}

/** The verdict, and the first message of each type that has no sure facts. */
function read(given: PeerMessages & { readonly facts: FactLines }, { nodes, traffic, ports }: RecordedTraffic) {
  const samples = new Map<string, Sample>();
  const reader = readerOf(given, {
    system: '',
    nodes,
    ports,
    mayHaveForgotten: () => true,
    onUnknown: (type, sample) => samples.size < MOST_TYPES && !samples.has(type) && samples.set(type, sample),
  });
  for (const [timeUs, event] of traffic) reader.observe(timeUs, event);
  return { check: reader.conclude(), samples };
}

function describe(samples: ReadonlyMap<string, Sample>): string {
  const fieldsOf = ({ body }: Sample): string[] => Object.keys(body).filter((field) => field !== 'type');
  return [...samples].map(([type, sample]) => `\n  ${type}: ${fieldsOf(sample).slice(0, 12).join(', ')}`).join('');
}

/** Names each line that would fit one of these types, if another line did not come first. */
function describeHidden(types: Iterable<string>, lines: FactLines): string {
  return [...types]
    .map((type) => {
      const [used, hidden] = new Set(keysOf(type).filter((key) => Object.hasOwn(lines, key)));
      return hidden ? `\nFor ${type}, the line \`${used}\` overrides the line \`${hidden}\`.` : '';
    })
    .join('');
}

/** For an adapter with `facts`. */
export function checkFacts(given: PeerMessages & { readonly facts: FactLines }, recorded: RecordedTraffic): StepResult {
  const { check, samples } = read(given, recorded);
  const judged = `read ${count(Number(check.facts.judged), 'message')} between the servers`;
  if (check.verdict === 'invalid')
    return warning(
      check.summary,
      `In a healthy cluster, suspect the \`facts\` first: does each slot count from the same number? See ${MANUAL}.`,
    );
  if (samples.size > 0 && !check.lacks?.includes('the line `'))
    return warning(
      `${judged}, but these types are unknown or guessed, which costs all ticks:${describe(samples)}${describeHidden(samples.keys(), given.facts)}`,
      `Give each a line without \`isGuess\`. See ${MANUAL}.`,
    );
  return check.lacks ? warning(`the messages would not be checked: ${check.lacks}`, `See ${MANUAL}.`) : ok(judged);
}

/**
 * Undefined unless the names suggest proposals and their acceptance.
 *
 * @param line the adapter's line for `format`
 */
export function suggestFacts(format: PeerMessages, recorded: RecordedTraffic, line: string): StepResult | undefined {
  const { samples } = read({ ...format, facts: {} }, recorded);
  const draft = draftFacts(samples);
  if (!draft) return undefined;
  const unplaced = draft.unplaced.length > 0 ? `\nAssay could not place ${enumerated(draft.unplaced)}.` : '';
  const lines = [line.replace(/ } },$/, ', facts: {'), ...draft.lines.map((each) => `    ${each}`), '  } } },'];
  return warning(
    `the servers speak ${format.decoder}, with the names of Paxos or a similar protocol:${describe(samples)}${unplaced}`,
    `Add this draft to the adapter. Compare each line with your server, and then delete its \`isGuess\`. See ${MANUAL}.\n${lines.join('\n')}`,
  );
}
