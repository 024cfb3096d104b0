import { reasonIn } from '../../../core/history/complaints.js';
import type { FaultEvent, RunEvent } from '../../../core/history/events.js';
import { logLineTemplate } from '../../../core/history/signs.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { readLogLine } from '../../../core/kernel/log-lines.js';
import { type Micros, usFromMs } from '../../../core/kernel/units.js';
import { hasTrait } from '../../../core/ports/fault-kinds.js';
import { nodesOf } from '../../../core/ports/faults.js';
import { AT_START_SUFFIX, isFileOperation } from '../../../core/ports/file-operations.js';

/** The first line of its kind in a run. */
export interface LoggedError {
  readonly template: string;
  readonly timeUs: Micros;
  readonly node: NodeId;
}

/** Spares nearly all lines the parsing. Servers log much of their trouble with data as mere warnings. */
const TROUBLE =
  /err|fail|corrupt|cannot|could not|unable|invalid|unexpected|mismatch|inconsistent|missing|broken|torn/i;

/** What any crash, partition or failing disk makes a correct node say. */
const ROUTINE =
  /connect|dial|socket|pipe|\bEOF\b|unreachable|time(d )?out|deadline|cancel|closed|stopp|shut|leader|quorum|unavailable|no space|input\/output/i;

/** A guest may log random words. */
const MOST_KINDS = 100;

/** An error that comes later than this after a crash is not put down to it. */
const AFTER_CRASH_US = usFromMs(10_000);

/** Finds the errors in the nodes' logs that may tell of damage. */
export class ErrorWatch {
  /** By template, with the nodes that have logged it. */
  private readonly errors = new Map<string, { readonly first: LoggedError; readonly nodes: Set<NodeId> }>();
  private readonly crashes: FaultEvent[] = [];

  readonly onLogLine = (timeUs: Micros, node: NodeId, line: string): void => {
    if (!TROUBLE.test(line) || /^(trace|debug|info)$/.test(readLogLine(line).level ?? '')) return;
    const reason = reasonIn(line);
    if (!TROUBLE.test(reason) || ROUTINE.test(reason)) return;
    // Names in brackets or quotes are often random.
    const template = logLineTemplate(reason.replace(/\[.*?\]|".*?"/g, ''));
    if (!this.errors.has(template) && this.errors.size < MOST_KINDS)
      this.errors.set(template, { first: { template, timeUs, node }, nodes: new Set() });
    this.errors.get(template)?.nodes.add(node);
  };

  readonly onEvent = (event: RunEvent): void => {
    if (event.kind === 'fault' && event.phase === 'inject' && hasTrait(event.fault.kind, 'kills'))
      this.crashes.push(event);
  };

  /** The errors that some node has not logged. What all nodes say is their usual answer to a fault. */
  unusual(clusterSize: number): LoggedError[] {
    return [...this.errors.values()].filter(({ nodes }) => nodes.size < clusterSize).map(({ first }) => first);
  }

  /** When the node last crashed shortly before this time, if that was at a file operation that any running node may make. */
  fileCrashUs(node: NodeId | undefined, beforeUs: Micros): Micros | undefined {
    const last = this.crashes.findLast(
      ({ fault, timeUs }) => timeUs <= beforeUs && nodesOf(fault).includes(node ?? ''),
    );
    if (!last || beforeUs - last.timeUs > AFTER_CRASH_US) return undefined;
    const place = last.at?.function;
    return isFileOperation(place) && !place?.endsWith(AT_START_SUFFIX) ? last.timeUs : undefined;
  }
}
