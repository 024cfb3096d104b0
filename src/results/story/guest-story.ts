import { posix } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { FactMessage, LogHeader } from '../../core/contracts/message-log.js';
import { RAFT_MESSAGES } from '../../core/contracts/program.js';
import { showEpoch } from '../../core/contracts/quorum-facts.js';
import type { RunEvent } from '../../core/history/events.js';
import { type RaftMessage, raftFieldsOf } from '../../core/history/raft/facts.js';
import { kindOfMessage, logLineTemplate } from '../../core/history/signs.js';
import { machineReachedBy, type TwinLifetime } from '../../core/history/twins.js';
import { grouped } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { isStackLine, readLogLine, summarizeLogLine } from '../../core/kernel/log-lines.js';
import type { Micros } from '../../core/kernel/units.js';
import type { DiskLoss } from '../../core/ports/disk-loss.js';
import { hasTrait } from '../../core/ports/fault-kinds.js';
import { type Link, nodesOf, stopsGracefully } from '../../core/ports/faults.js';
import { FILE_VERBS, isFileOperation } from '../../core/ports/file-operations.js';
import { type Finding, provenAtUs } from '../verdict/findings.js';
import { LossDescriber } from '../words/describe-disk-loss.js';
import { describeMessage } from '../words/describe-message.js';
import { type MessageOrLogLine, RepetitionFinder } from './repetitions.js';
import { listNodes, type StoryEvent, withTopic } from './story-event.js';

type Anomaly = Finding['anomaly'];

/** How many of the last messages and log lines a story includes, and how many are kept to choose from. */
const MOST = { messages: 4, lines: 3, kept: 20_000, characters: 150 } as const;

/**
 * A disk step is mentioned if a crash follows within this time, because the crash may have interrupted a sequence of
 * steps.
 */
const SOON_US = 5000;

/** A kind of message or log line is routine if it exceeds both this share of the total and this count. */
const ROUTINE = { share: 0.15, times: 12 } as const;

/** A line with such a word tells more of a standstill than the other lines that come with it. */
const COMPLAINT = /warn|error|fail|reject|refus/i;

const DONE: Readonly<Record<string, string>> = { ...FILE_VERBS, write: 'writes to' };

/**
 * Collects what guests did, for a story: the disk step before each crash, what the disk lost, and the last unusual
 * messages and log lines. For a cluster that is stuck, it has the first of those that keep coming.
 */
export class GuestStory {
  private readonly messages = new Signs();
  private readonly lines = new Signs();
  private readonly latestSteps = new Map<NodeId, StoryEvent>();
  private readonly losses: { readonly timeUs: Micros; readonly node: NodeId; readonly lost: readonly DiskLoss[] }[] =
    [];
  /** When the first operation or fault began. */
  private startUs: Micros | undefined;
  private hasPeerMessages = false;
  private readonly crashes: { readonly timeUs: Micros; readonly node: NodeId; readonly step?: StoryEvent }[] = [];

  readonly onSend = (timeUs: Micros, { from, to }: Link, message: unknown): void => {
    // Skip the raw bytes of a stream, which mean nothing to a reader.
    if (ArrayBuffer.isView((message as { bytes?: unknown } | null)?.bytes)) return;
    this.messages.add({ timeUs, node: from, kind: kindOfMessage(message), content: message, to: [to] });
  };

  readonly onPeerMessage = (message: FactMessage, protocol: LogHeader['protocol']): void => {
    const { type, sentUs, facts: { epoch } = {} } = message;
    this.hasPeerMessages = true;
    if (protocol !== 'raft')
      this.onSend(sentUs, message, { type, ...(epoch !== undefined && { epoch: showEpoch(epoch) }) });
    // The number of a request is Assay's own.
    else if (type !== 'Other')
      this.onSend(sentUs, message, {
        ...raftFieldsOf(message as RaftMessage),
        rpcNumber: undefined,
        lastEntries: undefined,
      });
  };

  readonly onLogLine = (timeUs: Micros, node: NodeId, line: string): void => {
    // A story shows what the node logged before its crash. The report has the stack.
    if (line.trim() === '' || isStackLine(line)) return;
    const { level, message } = readLogLine(line);
    this.lines.add({ timeUs, node, kind: logLineTemplate(`${level ?? ''} ${message || line}`), content: line });
  };

  readonly onDiskStep = (timeUs: Micros, node: NodeId, step: string, path: string): void => {
    const file = posix.basename(path) || path || 'a file without a name';
    this.latestSteps.set(node, { timeUs, text: `${node} ${DONE[step] ?? step} ${file}` });
  };

  readonly onDiskLoss = (timeUs: Micros, node: NodeId, losses: readonly DiskLoss[]): void => {
    if (losses.length > 0) this.losses.push({ timeUs, node, lost: losses });
  };

  readonly onEvent = (event: RunEvent): void => {
    if (event.kind === 'invoke' || event.kind === 'fault') this.startUs ??= event.timeUs;
    if (event.kind !== 'fault' || event.phase !== 'inject') return;
    const { fault, timeUs: confirmedUs, beganUs: timeUs = confirmedUs } = event;
    for (const { repetitions } of [this.messages, this.lines]) repetitions.disturb(timeUs);
    if (!hasTrait(fault.kind, 'kills')) return;
    for (const node of nodesOf(fault)) {
      const isTold = event.at?.node === node && isFileOperation(event.at.function);
      const step = isTold || stopsGracefully(fault) ? undefined : this.latestSteps.get(node);
      this.crashes.push({ timeUs, node, ...(step && timeUs - step.timeUs <= SOON_US && { step }) });
    }
  };

  /** @param isStuck whether the violation is a lack of progress */
  tell(anomaly: Anomaly, isStuck = false, twins: readonly TwinLifetime[] = []): StoryEvent[] {
    const repeated = isStuck ? this.firstRepeated(provenAtUs(anomaly), twins) : [];
    const words = new LossDescriber();
    const losses = this.losses.map(
      ({ timeUs, node, lost }): StoryEvent => ({
        timeUs,
        isEffect: true,
        text: `the disk of ${node} loses ${words.describe(lost)}`,
      }),
    );
    return [
      ...withTopic('faults', [...this.crashes.flatMap(({ step }) => step ?? []), ...losses]),
      ...withTopic('signs', repeated.length > 0 ? repeated : this.lastUnusual(anomaly, twins)),
    ];
  }

  /**
   * For a violation that the messages between servers show: what the checker knew, such as who had acknowledged an entry.
   * Empty for any other.
   */
  evidenceOf({ checker, anomaly: { story } }: Pick<Finding, 'checker' | 'anomaly'>): string[] {
    const end = story.findIndex((sentence) => sentence.startsWith('According to the specification'));
    return checker === RAFT_MESSAGES && this.hasPeerMessages ? story.slice(0, Math.max(0, end)) : [];
  }

  /** A stuck cluster ends in timeouts and retries. Its cause shows where they began. */
  private firstRepeated(endUs: Micros, twins: readonly TwinLifetime[]): StoryEvent[] {
    const firstOf = ({ repetitions }: Signs, most: number, eventOf: (sign: MessageOrLogLine) => StoryEvent) =>
      repetitions
        .until(endUs)
        .sort((left, right) => Number(COMPLAINT.test(right.first.kind)) - Number(COMPLAINT.test(left.first.kind)))
        .slice(0, most)
        .map(({ first, times }) => ({
          ...eventOf(first),
          text: `${eventOf(first).text}, the first of ${grouped(times)} times`,
        }));
    const sent = firstOf(this.messages, MOST.messages, (sign) => sending(betweenMachines(sign, twins)));
    return [...sent, ...firstOf(this.lines, MOST.lines, logging)];
  }

  private lastUnusual(anomaly: Anomaly, twins: readonly TwinLifetime[]): StoryEvent[] {
    const endUs = provenAtUs(anomaly);
    const { nodes = [] } = anomaly;
    const isRelevant = ({ timeUs, node }: Pick<MessageOrLogLine, 'timeUs' | 'node'>) =>
      timeUs <= endUs && (nodes.length === 0 || nodes.includes(node));
    // What nodes log as they start tells nothing, unless they fail then.
    const startUs = this.startUs !== undefined && this.startUs < endUs ? this.startUs : 0;
    const sent = broadcasts(this.messages.unusual().map((sign) => betweenMachines(sign, twins)))
      .filter(isRelevant)
      .filter(({ timeUs }) => !this.hasPeerMessages || timeUs >= startUs);
    // A server's message at the very moment of a violation is its false claim, however usual its type.
    const isClaim = (sign: MessageOrLogLine) => this.hasPeerMessages && sign.timeUs === endUs && isRelevant(sign);
    const claim = sent.some(isClaim) ? [] : this.messages.latest.filter(isClaim).slice(-1);
    // Include what the node sent just before the crash, such as a vote: after a missing fsync, it may contradict that
    // message.
    const crash = this.crashes.findLast(isRelevant);
    const promise = sent.filter(({ timeUs, node }) => node === crash?.node && timeUs <= crash.timeUs).slice(-1);
    return [
      ...[...new Set([...promise, ...sent.slice(-MOST.messages), ...claim])].map(sending),
      ...this.lines
        .unusual()
        .filter(isRelevant)
        .filter(({ timeUs, kind }) => timeUs >= startUs && !this.lines.repetitions.isRoutine(kind, endUs))
        // Skip the line that the story's last step quotes, such as a panic.
        .filter(({ content }) => !isQuoted(String(content), anomaly))
        .slice(-MOST.lines)
        .map(logging),
    ];
  }
}

/** Whether a step of a story says what a disk lost. */
export function describesDiskLoss(step: string): boolean {
  return /the disk of [^;]+ loses /.test(step);
}

/** A twin sends and receives under its node's name. */
function betweenMachines(message: MessageOrLogLine, twins: readonly TwinLifetime[]): MessageOrLogLine {
  const { timeUs, node, to: [peer = node] = [] } = message;
  return {
    ...message,
    node: machineReachedBy(twins, node, peer, timeUs),
    to: [machineReachedBy(twins, peer, node, timeUs)],
  };
}

function sending({ timeUs, node, to = [], content }: MessageOrLogLine): StoryEvent {
  return { timeUs, text: `${node} sends ${short(describeMessage(content))} to ${listNodes(to)}` };
}

function logging({ timeUs, node, content }: MessageOrLogLine): StoryEvent {
  return { timeUs, text: `${node} logs “${summarizeLogLine(String(content), MOST.characters)}”` };
}

function isQuoted(line: string, { title }: Anomaly): boolean {
  const withoutEnd = (text: string) => text.replace(/(?<![\s."])[\s."]+$/, '');
  return [line.trim(), summarizeLogLine(line)].some((text) => withoutEnd(title).endsWith(withoutEnd(text)));
}

class Signs {
  readonly repetitions = new RepetitionFinder();
  readonly latest: MessageOrLogLine[] = [];
  private readonly times = new Map<string, number>();
  private total = 0;

  add(sign: MessageOrLogLine): void {
    this.total++;
    this.repetitions.add(sign);
    this.times.set(sign.kind, (this.times.get(sign.kind) ?? 0) + 1);
    if (this.latest.push(sign) > MOST.kept) this.latest.splice(0, MOST.kept / 2);
  }

  /**
   * Drops routine messages and lines, except where a node begins or resumes the routine, such as a new leader's first
   * heartbeat.
   */
  unusual(): MessageOrLogLine[] {
    const most = Math.max(ROUTINE.times, ROUTINE.share * this.total);
    const before = new Map<string, string>();
    const isRoutine = (kind = '') => (this.times.get(kind) ?? 0) > most;
    return this.latest.filter(({ node, to, kind }) => {
      const earlier = before.get(`${node} ${to}`);
      before.set(`${node} ${to}`, kind);
      return kind !== earlier && !(isRoutine(kind) && isRoutine(earlier));
    });
  }
}

/** Merges the messages of one kind that a node sends to several others at once. */
function broadcasts(messages: readonly MessageOrLogLine[]): MessageOrLogLine[] {
  const joined: MessageOrLogLine[] = [];
  for (const each of messages) {
    const last = joined.at(-1);
    const isSame = last?.node === each.node && last.kind === each.kind && each.timeUs - last.timeUs <= 100;
    if (isSame) last.to?.push(...(each.to ?? []));
    else joined.push({ ...each, to: [...(each.to ?? [])] });
  }
  return joined;
}

/** Makes a text fit on one line of a terminal. */
function short(text: string): string {
  const plain = stripVTControlCharacters(text)
    .replace(/\p{Cc}+/gu, ' ')
    .trim();
  return plain.length > MOST.characters ? `${plain.slice(0, MOST.characters)}…` : plain;
}
