import {
  defineSystem,
  type Effect,
  httpClient,
  type Input,
  majority,
  type NodeContext,
  type NodeId,
  type Outcome,
  outcomes,
  type Protocol,
  type ProtocolStatus,
  z,
} from 'assay/plugin';
import paxos, { type Content, type Proposal } from '../paxos.js';

type Step =
  | { name: 'Start'; state: { promised: number; accepted: Proposal | null } }
  | { name: 'Propose'; ballot: number; value: number }
  | { name: 'Send'; to: NodeId; message: Content }
  | { name: 'Receive'; from: NodeId; message: Content };
type Effects = Effect<Content, Step>[];

/** The disk has the steps that the node must not forget. */
type Saved = Extract<Step, { name: 'Propose' | 'Receive' }>;

class PaxosNode implements Protocol<Content, Step> {
  private promised = 0;
  private accepted: Proposal | null = null;
  private ballot = 0;
  private round?: { awaits: string; answered: Set<NodeId>; best: Proposal };
  private wish?: number;
  private chosen?: number;
  private readonly waiting: number[] = [];
  /** What the current step saves and sends. */
  private saves = false;
  private sends: [to: NodeId, message: Content][] = [];
  /** The network does not bring a node its own messages, so they wait here. */
  private readonly toSelf: Content[] = [];

  constructor(private readonly context: NodeContext) {}

  start(recovered: readonly object[]): Effects {
    const steps: Step[] = [];
    for (const step of recovered as Saved[]) {
      if (step.name === 'Propose') this.ballot = step.ballot;
      else steps.push(this.receive(step.from, step.message));
    }
    this.sends = [];
    this.saves = false;
    steps.push({ name: 'Start', state: { promised: this.promised, accepted: this.accepted } });
    return [...steps.map((step) => ({ kind: 'trace', step }) as const), this.timer()];
  }

  step(input: Input<Content>): Effects {
    switch (input.kind) {
      case 'request':
        this.wish = Number(input.request.operation.value);
        this.waiting.push(input.id);
        return this.replies();
      case 'timer':
        return [this.timer(), ...(this.wish === undefined ? [] : this.finish(this.propose(this.wish)))];
      case 'receive':
        return this.finish(this.receive(input.from, input.message));
      case 'persisted':
        return this.finish(this.receive(this.context.id, this.toSelf.shift()!));
    }
  }

  status(): ProtocolStatus {
    return { up: true, metrics: {} };
  }

  private propose(value: number): Saved {
    const { id, nodes } = this.context;
    const last = Math.max(this.ballot, this.promised);
    const ballot = (Math.floor(last / nodes.length) + 1) * nodes.length + nodes.indexOf(id);
    this.ballot = ballot;
    this.saves = true;
    this.round = { awaits: 'Promise', answered: new Set(), best: { ballot: 0, value } };
    for (const to of nodes) this.sends.push([to, { type: 'Prepare', ballot }]);
    return { name: 'Propose', ballot, value };
  }

  private receive(from: NodeId, message: Content): Saved {
    const { ballot } = message;
    if (message.type === 'Prepare' && ballot > this.promised) {
      this.promised = ballot;
      this.sends.push([from, { type: 'Promise', ballot, accepted: this.accepted }]);
    } else if (message.type === 'Accept' && ballot >= this.promised) {
      this.promised = ballot;
      this.accepted = { ballot, value: message.value };
      this.saves = true;
      this.sends.push([from, { type: 'Accepted', ballot }]);
    } else if (message.type === this.round?.awaits && ballot === this.ballot) {
      this.count(from, message.type === 'Promise' ? message.accepted : null);
    }
    return { name: 'Receive', from, message };
  }

  private count(from: NodeId, accepted: Proposal | null): void {
    const { nodes } = this.context;
    const round = this.round!;
    if (accepted && accepted.ballot > round.best.ballot) round.best = accepted;
    if (round.answered.add(from).size < majority(nodes.length)) return;
    const { value } = round.best;
    if (round.awaits === 'Promise') {
      this.round = { awaits: 'Accepted', answered: new Set(), best: round.best };
      for (const to of nodes) this.sends.push([to, { type: 'Accept', ballot: this.ballot, value }]);
    } else {
      this.round = undefined;
      this.chosen = value;
    }
  }

  /** A step is recorded, and its messages leave, once the disk has it and all earlier steps. */
  private finish(step: Saved): Effects {
    const records = this.saves ? [step] : [];
    const then: Effects = [{ kind: 'trace', step }];
    let token: { token: number } | undefined;
    for (const [to, message] of this.sends.splice(0)) {
      then.push({ kind: 'trace', step: { name: 'Send', to, message } });
      if (to === this.context.id) token = { token: this.toSelf.push(message) };
      else then.push({ kind: 'send', to, message });
    }
    this.saves = false;
    return [{ kind: 'persist', mode: 'append', records, then, ...token }, ...this.replies()];
  }

  private replies(): Effects {
    const { chosen } = this;
    if (chosen === undefined) return [];
    return this.waiting.splice(0).map((id) => ({ kind: 'reply', id, response: outcomes.ok(chosen) }));
  }

  private timer(): Effect<Content, Step> {
    return { kind: 'set-timer', timer: 'propose', afterUs: this.context.random.int(50_000, 400_000) };
  }
}

export default defineSystem({
  name: 'paxos',
  description: 'Single-decree Paxos.',
  options: z.object({}),
  offers: ['propose'],
  node: { kind: 'hosted', create: (context) => new PaxosNode(context) },
  client: (context) =>
    httpClient(context, {
      request: (operation) => ({ path: '/operation', body: { operation } }),
      outcome: (status, body) => (status === 200 ? (body as Outcome) : 'elsewhere'),
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
    return { up: reply.kind === 'answered' && reply.status === 200 };
  },
  specification: paxos,
  observation: { leaderless: true },
});
