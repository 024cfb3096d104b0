import { messageOf } from '../kernel/errors.js';
import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';
import { checkNesting } from '../reading/nesting-limit.js';
import { parseExactly } from './exact-json.js';
import { TraceFileReader } from './raft/reader.js';
import type { TraceEvent } from './trace.js';

/** The environment variable that tells a node where to write its steps, and its value. */
export const STEPS_FILE_VARIABLE = 'ASSAY_TRACE';
export const STEPS_FILE = '/assay/trace/steps.ndjson';

/** Name of the step that replaces a line that is not a valid step. It has the field `problem`. */
export const UNREADABLE_STEP = 'UnreadableLine';

/** The first step of a node that writes the events of etcd-io/raft. */
export const ETCD_FORMAT_STEP = 'EtcdFormat';

const SHOWN_CHARACTERS = 120;
const OF_ETCD = /"nid"\s*:/;
/** A line that begins with `action` is for a user's specification, which may read etcd's events as they are. */
const OF_ACTION = /^\s*\{\s*"action"\s*:/;

type Step = Readonly<Record<string, unknown>>;

/** What is known about one node's file. */
interface Written {
  lines: number;
  /** Present once the node has written an event of etcd-io/raft. */
  etcd?: TraceFileReader;
}

/** Turns the lines that the nodes of a run write to {@link STEPS_FILE} into its trace. */
export class StepsFileParser {
  private readonly files: ReadonlyMap<NodeId, Written>;
  /** Maps each alias of a node to its id. */
  private readonly ids: Map<string, NodeId>;
  /**
   * Steps that have not been passed on yet. Events of etcd-io/raft identify nodes by number, so they wait here until
   * every node has revealed its own number.
   */
  private held: [NodeId, Micros, Step][] = [];
  private readonly untold: Set<NodeId>;

  /** @param hostNames for each node, what the others may call it besides its id */
  constructor(
    hostNames: ReadonlyMap<NodeId, readonly string[]>,
    private readonly onStep: (event: TraceEvent) => void,
  ) {
    this.files = new Map([...hostNames.keys()].map((node) => [node, { lines: 0 }]));
    this.ids = new Map([...hostNames].flatMap(([node, names]) => names.map((name) => [name, node] as const)));
    this.untold = new Set(hostNames.keys());
  }

  read(node: NodeId, timeUs: Micros, text: string): void {
    const file = this.files.get(node) as Written;
    file.lines++;
    if (text.trim() === '') return;
    let steps: readonly Step[];
    try {
      checkNesting(text, STEPS_FILE_VARIABLE, file.lines);
      steps =
        file.etcd || (OF_ETCD.test(text) && !OF_ACTION.test(text)) ? this.stepsOfEtcd(node, file, text) : stepsOf(text);
    } catch (error) {
      const shown = text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text;
      // This text and the error in it are part of a trace event: rewording them changes the hashes of stored runs.
      steps = [{ name: UNREADABLE_STEP, problem: `its line ${file.lines} is no step (${messageOf(error)}): ${shown}` }];
    }
    for (const step of steps) this.held.push([node, timeUs, step]);
    if (this.untold.size === 0 || ![...this.files.values()].some(({ etcd }) => etcd)) this.flush();
  }

  /** Records that the node has written something unreadable. */
  fail(node: NodeId, timeUs: Micros, problem: string): void {
    this.held.push([node, timeUs, { name: UNREADABLE_STEP, problem }]);
  }

  /** Passes the buffered steps to `onStep`. Call it after the last line. */
  flush(): void {
    for (const [node, timeUs, step] of this.held.splice(0)) {
      const { kind: _kind, timeUs: _time, node: _node, ...fields } = step;
      // A step with `action` belongs to a specification in Quint or TLA+, which has its own names for the nodes, so it is not
      // renamed.
      const named = this.ids.size === 0 || 'action' in fields ? fields : (this.renamed(fields) as Step);
      this.onStep({ kind: 'trace', timeUs, node, ...named } as TraceEvent);
    }
  }

  private stepsOfEtcd(node: NodeId, file: Written, text: string): readonly Step[] {
    const reader = file.etcd ?? new TraceFileReader();
    const { foreign } = reader;
    const events = reader.read(text, STEPS_FILE_VARIABLE, file.lines);
    // Parse the line as an ordinary step if it only looked like etcd's: other formats may also have a field `nid`.
    if (reader.format !== 'etcd') return stepsOf(text);
    if (reader.foreign > foreign) throw new Error('etcd-io/raft has no such event');
    const first = file.etcd ? [] : [{ name: ETCD_FORMAT_STEP }];
    file.etcd = reader;
    for (const event of events) {
      this.ids.set(event.node, node);
      this.untold.delete(node);
    }
    return [...first, ...events.map(({ file: _file, line: _line, ...step }) => step)];
  }

  private renamed(value: unknown): unknown {
    if (typeof value === 'string') return this.ids.get(value) ?? value;
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => this.renamed(item));
    return Object.fromEntries(Object.entries(value).map(([field, part]) => [field, this.renamed(part)]));
  }
}

/** @throws Error that says what is wrong with the line */
function stepsOf(text: string): Step[] {
  const json: Step = Object(JSON.parse(text));
  if (json.kind === 'header') {
    if (json.recorded === undefined) return [];
    throw new Error("in a run, `recorded` belongs into the adapter's `specification`");
  }
  if (typeof json.action === 'string') return [{ name: json.action, ...(parseExactly(text) as Step) }];
  if (typeof json.name !== 'string') throw new Error('it needs a "name"');
  const peer = json.name === 'Send' ? 'to' : json.name === 'Receive' ? 'from' : undefined;
  if (peer !== undefined && (typeof json[peer] !== 'string' || typeof json.message !== 'object')) {
    throw new Error(`it needs a node's id in "${peer}", and a "message"`);
  }
  return [json];
}
