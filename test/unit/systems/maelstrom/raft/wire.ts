import type { CheckResult } from 'assay/plugin';
import type { Body, TrackedMessage } from '../../../../../src/systems/maelstrom/message.js';
import type { Observer } from '../../../../../src/systems/maelstrom/observer.js';
import { type RaftContext, raftObserver } from '../../../../../src/systems/messages/raft/observer.js';

export const THREE = ['n0', 'n1', 'n2'];
export const FIVE = [...THREE, 'n3', 'n4'];

/** An index and its term. The tutorial's log begins with a dummy entry. */
type Point = readonly [index: number, term: number];
export const EMPTY: Point = [1, 0];

/** Writes a transcript in the messages of Maelstrom's tutorial, and shows it to an observer. */
export class Wire {
  readonly saved: string[] = [];
  private readonly observer: Observer;
  private time = 0;

  constructor(context: Partial<RaftContext> = {}) {
    const { nodes = THREE } = context;
    const save = (_file: string, line: string) => this.saved.push(line);
    this.observer = raftObserver({ nodes, mapping: 'auto', workload: 'lin-kv', save, ...context });
    for (const node of nodes) this.start(node);
  }

  start(node: string): void {
    this.observer.started?.(++this.time, node);
  }

  write(src: string, dest: string, body: Body): TrackedMessage {
    const message = { id: ++this.time, writer: src, src, dest, body: { msg_id: this.time, ...body } };
    this.observer.sent?.(this.time, message);
    return message;
  }

  deliver(message: TrackedMessage): TrackedMessage {
    this.observer.delivered?.(++this.time, message);
    return message;
  }

  /** Delivers a request for a vote. */
  ask(from: string, to: string, term: number, [index, lastTerm] = EMPTY, more: Body = {}): TrackedMessage {
    const body = { type: 'request_vote', term, last_log_index: index, last_log_term: lastTerm, ...more };
    return this.deliver(this.write(from, to, body));
  }

  /** Delivers entries of these terms. */
  append(from: string, to: string, term: number, previous = EMPTY, terms: number[] = [], commit = 0): TrackedMessage {
    const entries = terms.map((each, at) => ({ term: each, op: { type: 'read', key: previous[0] + at } }));
    const rest = { prev_log_index: previous[0], prev_log_term: previous[1], entries, leader_commit: commit };
    return this.deliver(this.write(from, to, { type: 'append_entries', term, ...rest }));
  }

  /** Writes an answer, and does not deliver it. */
  answer({ src, dest, body }: TrackedMessage, agrees = true, term = body.term): TrackedMessage {
    const outcome = body.type === 'request_vote' ? { vote_granted: agrees } : { success: agrees };
    return this.write(dest, src, { type: `${body.type}_res`, term, ...outcome, in_reply_to: body.msg_id });
  }

  /** The request is granted or accepted, and the answer arrives. */
  agree(request: TrackedMessage): TrackedMessage {
    return this.deliver(this.answer(request));
  }

  /** n0 leads term 1, and n1 has acknowledged its entries 2 and 3. */
  replicated(): this {
    this.agree(this.ask('n0', 'n1', 1));
    this.agree(this.append('n0', 'n1', 1, EMPTY, [1, 1]));
    return this;
  }

  conclude(): CheckResult | undefined {
    return this.observer.conclude?.();
  }
}

/** The rules that a result counts as broken. */
export function brokenRules(result: CheckResult | undefined): string[] {
  return Object.keys(result?.facts ?? {}).filter((fact) => /^[A-Z]/.test(fact));
}
