import type { Addressed, Rule } from '../../../spec/specification.js';
import type { Anomaly, Checker } from '../../core/contracts/checker.js';
import { conformanceOf } from '../../core/contracts/judged-properties.js';
import type { JudgedProperty, Property } from '../../core/contracts/property.js';
import type { FaultEvent, RunEvent } from '../../core/history/events.js';
import type { TraceEvent } from '../../core/history/trace.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, showTime } from '../../core/kernel/units.js';
import { type TraceFindings, verdictOnTrace } from '../verdict.js';
import { ViolationCollector } from '../violations.js';
import type { EventHooks, WatchedNode } from './event-hooks.js';
import { type RefusedStep, type RefusedSteps, ruleInWords } from './refusals.js';
import type { SentMessages } from './sent-messages.js';

/** Why cuts are skipped. */
export const UNRECORDED_SENDS = 'the nodes did not record all messages that they sent';

/** The part of the engine that a {@link SafetyChecker} reads. */
export interface WatchedEngine<Node, Message extends Addressed> {
  readonly nodes: readonly WatchedNode<Node, Message>[];
  readonly refusals: RefusedSteps<Node, Message>;
  readonly sent: Pick<SentMessages<Message>, 'has'>;
  readonly hasSkippedLastCut: boolean;
  readonly events: number;
  readonly failure: string | undefined;
  observe(event: RunEvent, through: string): void;
  finish(): void;
}

export type SafetyFindings = Omit<TraceFindings, 'checker' | 'violations'>;

/** A violation of a rule. Its texts may name nodes as the trace does. */
export interface Breach<Name extends string> {
  readonly rule: Name;
  /** A clause with a node as its subject. */
  readonly title: string;
  /** The numbers of the nodes that are involved. */
  readonly nodes: readonly number[];
  /** The report's pictures show the step of each sentence that begins like "1.250 s: n2". */
  readonly story: readonly string[];
  /** Default: the time of the current event. */
  readonly timeUs?: Micros;
  readonly clients?: readonly string[];
  /** The kind under which `PROTOCOL-steps` reports the same step. A known failure may name only that. */
  readonly refusedAs?: string | undefined;
}

/** The rule that a refused step breaks, what the node did in that rule's words, and the other nodes that it concerns. */
export type Mistake<Name extends string> = readonly [rule: Name, title: string, ...others: number[]];

/**
 * The check `PROTOCOL-safety`. It keeps no model of the nodes, but reads the states of the engine that executes the
 * specification. It reports under the protocol's well-known rules:
 *
 * - the invariants that the engine finds violated, also after a refused step;
 * - the mistake that a refused step amounts to;
 * - what no state of the specification shows, such as timers, state hashes and the past.
 */
export abstract class SafetyChecker<Node, Message extends Addressed, Name extends string = string>
  implements EventHooks<Node, Message>
{
  /** Set by the engine. */
  engine!: WatchedEngine<Node, Message>;
  /** The event that is being checked. Undefined at the end of the trace. */
  event: TraceEvent | undefined;
  nowUs: Micros = 0;
  protected readonly violations: ViolationCollector<Name>;
  /** The latest event at which each rule was broken. */
  private readonly brokenAt = new Map<string, TraceEvent | undefined>();
  /** The latest refused event, and the kind under which `PROTOCOL-steps` reports it. */
  private refusal: { readonly event: TraceEvent; readonly kind: string } | undefined;

  /** @param rules in the order in which violations are listed, worst first */
  constructor(
    readonly name: string,
    readonly ids: readonly NodeId[],
    private readonly rules: Readonly<Record<Name, Omit<Rule, 'name'>>>,
  ) {
    this.violations = new ViolationCollector(Object.keys(rules) as Name[]);
  }

  abstract beforeEvent(node: WatchedNode<Node, Message>): void;
  abstract afterEvent(node: WatchedNode<Node, Message>): void;
  abstract properties(): JudgedProperty[];
  /** Called by the engine after the last event. */
  finish?(): void;
  protected afterFault?(event: FaultEvent): void;
  /** Names a refused step. It may be an earlier event's, whose effect the trace has failed to show. */
  protected abstract mistakesIn(refusal: RefusedStep<Node>, node: WatchedNode<Node, Message>): Mistake<Name>[];
  protected abstract findings(): SafetyFindings;

  checker(): Checker {
    return {
      name: this.name,
      reads: 'trace',
      class: 'safety',
      hasViolation: () => this.hasViolation,
      observe: (event) => this.engine.observe(event, this.name),
      afterFault: (event) => this.afterFault?.(event),
      conclude: () => {
        this.engine.finish();
        const { name: checker, violations } = this;
        const findings = this.findings();
        const facts = { ...findings.facts, ...violations.byRule() };
        // Each rule without a property of its own breaks conformance, which only `PROTOCOL-steps` confirms.
        const properties = [...this.properties(), conformanceOf(0)];
        const unknownReasons = [
          this.engine.failure !== undefined && 'The specification failed, so the trace was not checked to its end.',
          ...findings.unknownReasons,
        ];
        return verdictOnTrace({
          ...findings,
          checker,
          violations,
          facts,
          unknownReasons,
          properties,
        });
      },
    };
  }

  /** The rows of `PROTOCOL-steps`. It confirms conformance, and may break the other properties. Called after `finish`. */
  propertiesOfSteps(steps: number): JudgedProperty[] {
    const lacks = this.hasViolation ? `${this.name} found a violation in the same steps` : undefined;
    return [
      ...this.properties().map((each) => ({ ...each, evidence: { ...each.evidence, count: 0 }, lacks: undefined })),
      { ...conformanceOf(steps), lacks },
    ];
  }

  /** For a property that only a state invariant checks: it earns no tick unless the cluster's last state is known. */
  protected confirmedByCuts(properties: readonly JudgedProperty[], { name }: Property): JudgedProperty[] {
    const lacks = this.engine.hasSkippedLastCut ? UNRECORDED_SENDS : undefined;
    return properties.map((each) => (each.name === name ? { ...each, lacks: each.lacks ?? lacks } : each));
  }

  get hasViolation(): boolean {
    return this.violations.total > 0;
  }

  /** The nodes whose start is not in the trace. */
  protected get silent(): NodeId[] {
    return this.ids.filter((_, self) => this.engine.nodes[self]?.starts === 0 && !this.engine.nodes[self].isTraitor);
  }

  /** Whether a trace that is out of order may lack what this node did before that time, because it was killed. */
  mayLackEvents(self: number, timeUs: Micros): boolean {
    const { starts, current } = this.engine.nodes[self] as WatchedNode<Node, Message>;
    return starts !== 1 || current.timeUs <= timeUs;
  }

  protected get restarts(): number {
    return this.engine.nodes.reduce((sum, { starts }) => sum + Math.max(0, starts - 1), 0);
  }

  isBroken(rule: Name): boolean {
    return this.brokenAt.has(rule);
  }

  /** A sentence of a story: "1.250 s: n2 committed index 7." */
  told({ self, timeUs }: { readonly self: number; readonly timeUs: Micros }, did: string): string {
    return `${showTime(timeUs)}: ${this.ids[self]} ${did}.`;
  }

  report({ rule, title, nodes, story, timeUs = this.nowUs, clients = [], refusedAs }: Breach<Name>): void {
    this.brokenAt.set(rule, this.event);
    // A leader's log and a commit may be known in either order, so no step is the place of this violation.
    this.violations.step = rule === 'LeaderCompleteness' ? undefined : this.event;
    this.violations.add(
      rule,
      (): Anomaly => ({
        kind: rule,
        title,
        story: [...story, ruleInWords({ ...this.rules[rule], name: rule })],
        operations: [],
        nodes: [...new Set(nodes)].flatMap((self) => this.ids[self] ?? []),
        ...(clients.length > 0 && { clients: [...new Set(clients)] }),
        ...(refusedAs && { formerKind: refusedAs, formerCheckers: [this.name.replace(/safety$/, 'steps')] }),
        fromUs: timeUs,
        toUs: timeUs,
      }),
    );
  }

  refused(refusal: RefusedStep<Node>, kind: string): void {
    const node = this.engine.nodes[refusal.node] as WatchedNode<Node, Message>;
    if (this.event === undefined) return;
    const isOfEvent = refusal.eventNumber === node.eventNumber;
    if (isOfEvent && this.refusal?.event !== this.event) this.refusal = { event: this.event, kind };
    for (const [rule, title, ...others] of this.mistakesIn(refusal, node)) {
      // One event may be refused for several reasons.
      if (isOfEvent && this.brokenAt.get(rule) === this.event) continue;
      const { timeUs } = refusal;
      this.report({ rule, title, nodes: [node.self, ...others], story: this.engine.refusals.story(refusal), timeUs });
    }
  }

  /**
   * Whether a violation of the specification's invariant would be news. A state stays wrong, so it is reported only once.
   */
  awaits(invariant: string, of: 'state' | 'step'): boolean {
    if (!Object.hasOwn(this.rules, invariant)) return false;
    return !this.brokenAt.has(invariant) || (of === 'step' && this.brokenAt.get(invariant) !== this.event);
  }

  /** @param what names nodes as the specification does */
  violated(invariant: string, what: string, states: readonly (readonly [number, Node])[]): void {
    const { refusals } = this.engine;
    const named = states.filter(([self]) => new RegExp(`\\bn${self + 1}\\b`).test(what));
    const involved = named.length > 0 ? named : states;
    const title = refusals.named(what);
    this.report({
      rule: invariant as Name,
      refusedAs: this.refusal?.event === this.event ? this.refusal?.kind : undefined,
      title,
      nodes: involved.map(([self]) => self),
      story: [
        ...involved.map(([self, state]) => `${this.ids[self]} was ${refusals.state(state)}.`),
        `${showTime(this.nowUs)}: ${title}.`,
      ],
    });
  }
}
