import { nodeTraitsOf } from '../core/contracts/node-traits.js';
import type { ContainerNode, System } from '../core/contracts/system.js';
import type { TraceEvent } from '../core/history/trace.js';
import { STEPS_FILE, STEPS_FILE_VARIABLE, StepsFileParser } from '../core/history/written-steps.js';
import type { NodeId } from '../core/kernel/ids.js';
import { LineSplitter } from '../core/kernel/line-splitter.js';
import type { Micros } from '../core/kernel/units.js';

const MOST_LINE_BYTES = 32 * 2 ** 20;

/** Whether the nodes get a file to which they write their protocol steps. Nodes in Assay's own host need none. */
export function writesSteps(system: System): boolean {
  return system.hasSpecification === true && !nodeTraitsOf(system).hosted;
}

/** The environment variable that tells a node where to write its steps. */
export function stepsVariable(system: System): Record<string, string> {
  return writesSteps(system) ? { [STEPS_FILE_VARIABLE]: STEPS_FILE } : {};
}

/** The reader of a run's step files. Undefined if the nodes have none. */
export function stepsReader(
  { system, nodes }: { readonly system: System; readonly nodes: readonly NodeId[] },
  onStep: (event: TraceEvent) => void,
): StepsFileParser | undefined {
  if (!writesSteps(system)) return undefined;
  const { perNode } = system.node as Partial<ContainerNode>;
  return new StepsFileParser(new Map(nodes.map((node) => [node, perNode?.[node]?.hostNames ?? []])), onStep);
}

/**
 * Receives what one node writes to its step file. Each line is stamped with the time of its newline, and an
 * unterminated line is ignored.
 */
export function stepsSink(steps: StepsFileParser, node: NodeId): (bytes: Buffer, timeUs: Micros) => void {
  let nowUs = 0;
  const lines = new LineSplitter(MOST_LINE_BYTES, (line) => steps.read(node, nowUs, line));
  return (bytes, timeUs) => {
    const { count } = lines.tooLong;
    nowUs = timeUs;
    lines.push(bytes);
    if (lines.tooLong.count > count)
      steps.fail(node, timeUs, `it wrote a line of more than ${MOST_LINE_BYTES / 2 ** 20} MiB`);
  };
}
