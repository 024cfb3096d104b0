import type { AnyProtocol } from '../../../spec/protocol.js';
import type { CheckResult } from '../../core/contracts/checker.js';
import { nodeIds, sortNodeIds } from '../../core/kernel/ids.js';
import { SimpleTraceChecker } from './written-events.js';

/** What a node did. `assay docs models` lists the other fields. */
export interface WrittenEvent {
  readonly node: string | number;
  readonly name: string;
  readonly [field: string]: unknown;
}

export interface CheckedEvents extends CheckResult {
  /** The summary and the story of each refusal, for the message of a failed test. */
  readonly report: string;
}

/**
 * Checks that the events are steps of the protocol's specification, and that its invariants hold, as `assay spec trace` does.
 *
 * @param options.nodes the cluster, in the order of the specification. Default: the nodes that the events mention, sorted.
 * @throws AssayError if an event is malformed; SpecificationError if the specification is
 */
export function checkEvents(
  protocol: AnyProtocol,
  events: readonly WrittenEvent[],
  options: { readonly nodes?: readonly (string | number)[] } = {},
): CheckedEvents {
  const written = new SimpleTraceChecker(protocol, (index) => `events[${index}]`);
  for (const [index, event] of events.entries()) written.survey(event, index);
  const mentioned = events.length === 0 ? nodeIds(protocol.defaults.nodes) : sortNodeIds(written.mentioned.keys());
  const checker = written.checker(options.nodes?.map(String) ?? mentioned, true);
  for (const [index, event] of events.entries()) checker.observe(event, index);
  const result = checker.conclude();
  const stories = result.anomalies.flatMap(({ story }) => ['', ...story]);
  return { ...result, report: [result.summary, ...stories].join('\n') };
}
