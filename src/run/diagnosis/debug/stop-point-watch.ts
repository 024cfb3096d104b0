import { mayBePanic } from '../../../backends/crashes/find-panics.js';
import { plainText } from '../../../backends/crashes/log-line.js';
import { SHUTDOWN_GRACE_US } from '../../../backends/crashes/rule.js';
import type { ClusterInternals } from '../../../backends/sim/cluster-internals.js';
import { count } from '../../../core/kernel/count.js';
import { AssayError } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import { LineSplitter } from '../../../core/kernel/line-splitter.js';
import { quoteLogLine } from '../../../core/kernel/log-lines.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import { describeFunctionEntry } from '../../../core/ports/functions.js';
import { GuestNode } from '../../../guests/hosting/guest-node.js';
import { type NativeProcess, signalName } from '../../../guests/linux/process.js';
import type { FromSupervisor } from '../../../guests/linux/wire/messages.js';
import { ROUNDING_US } from '../../../results/story/step-time.js';
import { requireFunctions } from '../../faults/aim.js';
import { linuxProcessOf, type StoppedReplay } from './debug-tool.js';
import type { StopPoint } from './stop-point.js';

const MOST_LINE_BYTES = 2 ** 25;

/** A report may have cut the end of a crash's reason. */
const REASON_LENGTH = 60;

/** A shell exits with this plus the number of the signal that has killed its command. */
const SIGNALLED = 128;

/** Tells when a replay has come to its moment. A Linux program is stopped in the middle of its turn, where it can be. */
export class StopPointWatch {
  /** The entries or lines so far, and the time of the last. */
  private readonly seen = { times: 0, lastUs: 0 };
  /** The nodes whose lines are seen as they are written. */
  private readonly writers = new Set<NodeId>();

  /** @throws AssayError `unsupported` if these nodes have no such moment */
  constructor(
    private readonly moment: StopPoint,
    private readonly inside: ClusterInternals,
    private readonly stop: (stop: StoppedReplay) => void,
  ) {
    const areGuests = [...inside.nodes.values()].some((node) => node instanceof GuestNode);
    if (moment.kind === 'log' && !areGuests)
      throw new AssayError(
        'unsupported',
        '--at log: needs a log, but TypeScript state machines write none',
        OTHER_MOMENTS,
      );
    if (moment.kind !== 'function') return;
    if (!inside.functions) throw seesNoFunctions();
    inside.functions.observe(moment.text, moment.node, (entry) =>
      this.count(entry.node, describeFunctionEntry(entry), entry.thread),
    );
  }

  beforeEvent(timeUs: Micros): void {
    const { moment } = this;
    if (moment.kind === 'time' && timeUs > moment.timeUs) this.stop(moment);
    // No Linux program has stopped for this crash. Before its event, the process still exists.
    else if (moment.kind === 'crash' && timeUs >= moment.crash.timeUs)
      this.stop({ timeUs, why: moment.why, nodes: [moment.crash.node], crash: moment.crash });
  }

  /** @throws AssayError `unsupported` if this kind of guest has no such moment */
  onProcess(id: NodeId): void {
    const { moment } = this;
    const node = this.inside.nodes.get(id) as GuestNode;
    const native = linuxProcessOf(node);
    if (!native && moment.kind === 'function') throw seesNoFunctions();
    if (native && moment.kind === 'log' && (moment.node ?? id) === id) {
      this.writers.add(id);
      watchOutput(native, node, { onLine: (line, thread) => this.countLine(id, line, thread) });
    }
    if (native && moment.kind === 'crash' && moment.crash.node === id) this.watchCrash(moment, native, node);
  }

  onLogLine(node: NodeId, line: string): void {
    if (!this.writers.has(node)) this.countLine(node, line);
  }

  /** @throws AssayError if the moment has not come */
  onEnd(): void {
    const { moment } = this;
    const { nowUs } = this.inside.world;
    const isDue = moment.kind === 'end' || (moment.kind === 'time' && nowUs >= moment.timeUs - 2 * ROUNDING_US);
    if (!isDue) throw this.missed(moment, `the run ends at ${showTime(nowUs)}`);
    this.stop({ why: moment.why, nodes: moment.nodes, timeUs: nowUs });
  }

  /**
   * A process that a signal kills is stopped at that signal. One that says why it fails is stopped as it says so, because
   * it may have left the faulty function by the time it exits.
   */
  private watchCrash(
    { crash, afterUs, why }: StopPoint & { kind: 'crash' },
    native: NativeProcess,
    node: GuestNode,
  ): void {
    const { world } = this.inside;
    const { exitCode, hasSurvived } = crash;
    const isSignalled = exitCode === undefined ? !hasSurvived : exitCode > SIGNALLED;
    // The reason may join several lines. The report of a panic then has the first of them.
    const told = isSignalled || !crash.reason ? [] : [crash.reason, ...crash.log.slice(0, 1).filter(mayBePanic)];
    const causes = told.map((text) => text.slice(0, REASON_LENGTH));
    const stop = (does: string, thread: number): void => {
      if (world.nowUs <= afterUs || world.nowUs < crash.timeUs - SHUTDOWN_GRACE_US) return;
      this.stop({ timeUs: world.nowUs, why: `as ${node.id} ${does}, ${why}`, nodes: [node.id], thread, crash });
    };
    const onLine = (line: string, thread: number): void => {
      if (causes.some((cause) => plainText({ text: line }).includes(cause))) stop('logs why it fails', thread);
    };
    watchOutput(native, node, {
      ...(causes.length > 0 && { onLine }),
      onDeath({ isOfFirst, signal, thread }) {
        if (hasSurvived || !(isOfFirst || (signal > 0 && exitCode === SIGNALLED + signal))) return;
        stop(signal > 0 ? `gets ${signalName(signal)}` : 'exits', thread);
      },
    });
  }

  private countLine(node: NodeId, text: string, thread?: number): void {
    const { moment } = this;
    if (moment.kind !== 'log' || (moment.node ?? node) !== node) return;
    // Reports quote a line in a shorter form, which users copy.
    const plain = plainText({ text });
    const quoted = quoteLogLine(text);
    if (plain.includes(moment.text) || quoted.includes(moment.text)) this.count(node, `logs ${quoted}`, thread);
  }

  private count(node: NodeId, does: string, thread?: number): void {
    const { moment, seen } = this;
    seen.lastUs = this.inside.world.nowUs;
    if ('nth' in moment && ++seen.times === moment.nth)
      this.stop({ timeUs: seen.lastUs, why: `as ${node} ${does}`, nodes: [node], thread });
  }

  private missed(moment: StopPoint, ends: string): AssayError {
    const { times, lastUs } = this.seen;
    if (!('nth' in moment))
      return new AssayError(
        'bad-argument',
        `${ends}, before the requested moment`,
        'Pass an earlier moment with --at.',
      );
    const { kind, text, node, nth } = moment;
    const { functions } = this.inside;
    if (kind === 'function' && functions) requireFunctions(text, functions, '--at');
    const what = kind === 'function' ? `enters \`${text}\`` : `logs a line with "${text}"`;
    if (times > 0) {
      const message = `--nth ${nth} is too high: ${node ?? 'a node'} ${what} ${count(times, 'time')}, and ${ends}`;
      return new AssayError('bad-argument', message, `The last occurrence is --nth ${times}, at ${showTime(lastUs)}.`);
    }
    const hint =
      kind === 'function'
        ? 'Choose another function. Assay may miss calls that the compiler inlined.'
        : "Pass part of one log line; the match is case-sensitive. The run's folder has the logs.";
    return new AssayError('bad-argument', `${node ? `${node} never` : 'no node'} ${what}, and ${ends}`, hint);
  }
}

const OTHER_MOMENTS = 'Pass a time or a step of the story: --at 1.25s, --at step:3.';

function seesNoFunctions(): AssayError {
  return new AssayError(
    'unsupported',
    '--at function: needs a Linux program, and these nodes do not run one',
    OTHER_MOMENTS,
  );
}

interface OutputWatchers {
  /** Called in the write that completes a line of the log. */
  onLine?(line: string, thread: number): void;
  onDeath?(report: FromSupervisor<'dies'>): void;
}

function watchOutput(native: NativeProcess, { logsStdout }: GuestNode, { onLine, onDeath }: OutputWatchers): void {
  const streams: LineSplitter[] = [];
  let thread = 0;
  native.stopAt({ ends: onDeath !== undefined, output: onLine !== undefined }, (report) => {
    thread = report.thread;
    if (report.kind === 'dies') return onDeath?.(report);
    if (report.stream === 1 && !logsStdout) return;
    streams[report.stream] ??= new LineSplitter(MOST_LINE_BYTES, (line) => onLine?.(line, thread));
    streams[report.stream]?.push(Buffer.from(report.bytes));
  });
}
