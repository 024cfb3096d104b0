import type { z } from 'zod';
import type { NodeId } from '../kernel/ids.js';
import type { Random } from '../kernel/random.js';
import type { Fault, FaultKind, PowerDamage } from '../ports/faults.js';
import type { ChangeStage } from '../ports/membership.js';
import type { Ignores, OptionsSchema } from './options.js';
import type { StepVariation } from './step-variation.js';
import type { Abilities } from './system.js';

/** What a nemesis knows when it chooses the faults of a round. */
export interface NemesisContext<Options> {
  readonly options: Options;
  /** The only source of randomness that a nemesis may use. It follows from the run's seed, so runs can be replayed. */
  readonly random: Random;
  /** All nodes of the cluster: `n1`, `n2`, … */
  readonly nodes: readonly NodeId[];
  /** The number of this round, starting at 0. {@link inTurn} uses it to go through all choices. */
  readonly round: number;
  /** Nodes that are not killed, paused, without power or removed at the moment, by this nemesis or another. */
  available(): readonly NodeId[];
  /** The current leader, as the nodes reported it last. Undefined if no node has reported one. */
  leader(): NodeId | undefined;
  /**
   * With the option `cue`: the node that triggered the round by answering a client, sending a message or using its
   * disk, if known.
   */
  readonly cued?: NodeId;
  /**
   * In a scripted scenario: the node that all steps of the scenario target. `cued` and `leader()` are this node too.
   * With the option `type`: the sender of the message.
   */
  readonly victim?: NodeId;
  /**
   * Values of the system's options for an `upgrade` fault: those of {@link Nemesis.upgradesTo}, checked and parsed. Absent for
   * other nemeses.
   */
  readonly upgrade?: Readonly<Record<string, unknown>>;
  /**
   * Whether upgraded nodes can be rolled back only while at least one node still runs the old version. Default: false.
   */
  readonly needsOldNode?: boolean;
  /** The fewest voters that must stay in the cluster. Default: 1. */
  readonly leastMembers?: number | undefined;
  /** The adapter's `maintenanceActions`. Default: none. */
  readonly maintenanceActions?: readonly string[] | undefined;
  /** The grace period that the adapter gives a node in a graceful stop, in milliseconds. Undefined if it names none. */
  readonly graceMsOf?: ((node: NodeId) => number | undefined) | undefined;
  /** Whether this round stays to the end of the run, because the nemesis {@link Nemesis.lasts}. Default: false. */
  readonly isLast?: boolean;
  /** Whether the system has no leader at all. If so, choose targets that do not need one. Default: false. */
  readonly leaderless?: boolean;
  /** How many traitors the system tolerates. Absent if it promises none. */
  readonly tolerated?: number;
  /** How many nodes the cluster needs to serve, if that is more than a majority. Read it with `servingNodes`. */
  readonly quorum?: number;
  /** Whether traitors have the behaviours in `COPIES`, and no scripted lies. Default: false. */
  readonly onlyCopies?: boolean;
  /** With `onlyCopies`: the nodes that have been traitors in this run, or that count as such because they have crashed. */
  readonly faulty?: readonly NodeId[];
}

/** One round of a nemesis. The runner injects its faults together and heals them together. */
export interface Episode {
  readonly faults: readonly Fault[];
  /**
   * Whether each fault is healed before the next one begins, as in a rolling restart. Each fault lasts for the round's
   * duration, and so does the pause after it. Default: false.
   */
  readonly oneByOne?: boolean;
  /**
   * Twins that come first. The clients wait while these meet their sides, `faults` replace them, and the nodes connect again.
   * That time counts neither for the round nor for the run. A run of test commands leaves them out. Absent: none.
   */
  readonly meeting?: readonly Fault[];
  /** How long this round's faults stay, in milliseconds. Absent: as long as the option `duration` says. */
  readonly holdMs?: number;
  /**
   * Lets the faults change during the round. The runner calls it 50 times a second, with the time since the round
   * began. The returned faults replace the active ones without a gap. Only for link faults and twins. Absent: the faults
   * stay as they are.
   */
  moves?(heldMs: number): readonly Fault[] | undefined;
}

export interface NemesisScript {
  /** The lines, as for `raftSteps`. */
  readonly text: string;
  /** How reports call it. Default: its first step. */
  readonly name?: string | undefined;
  /** What its power failures do beside losing all unsynced writes. Default: nothing. */
  readonly damage?: readonly PowerDamage[];
  /** The rules of `spec/raft` that it tests. It does not pass if a node departs from one. Default: none. */
  readonly rules?: readonly string[] | undefined;
  /** One more fault in its decisive step. Default: none. */
  readonly variation?: StepVariation | undefined;
  /** Whether the run can be valid although the script has not passed. Default: the run is then unknown. */
  readonly isOptional?: boolean | undefined;
}

/**
 * Chooses which faults are injected, round by round. The runner does the rest: it injects the faults, verifies by a
 * probe that they took effect, keeps them for `duration`, heals them and waits for `interval`. Every nemesis has these
 * two options in addition to its own.
 */
export interface Nemesis<Schema extends OptionsSchema = OptionsSchema> extends Ignores<z.output<Schema>> {
  /** The name for `--nemesis`. */
  readonly name: string;
  /** One sentence for `assay list`. */
  readonly description: string;
  readonly options: Schema;
  /**
   * Every kind of fault that `next` may return with these options. If the backend supports only some of them, rounds
   * with the others are skipped and the run's summary names what was not tested. If it supports none, the run is
   * refused.
   *
   * @param abilities what the backend can inject, if one is chosen
   */
  needs(options: z.output<Schema>, abilities?: Abilities): readonly FaultKind[];
  /** Called before the run. @throws AssayError if these options ask for more than the backend can do with its faults */
  requireFit?(options: z.output<Schema>, abilities: Abilities): void;
  /** Whether the first round begins with the load, before any operation. Absent: after a part of the `interval`. */
  beginsAtOnce?(options: z.output<Schema>, abilities: Abilities): boolean;
  /**
   * The kind of fault without which the nemesis is pointless. If the backend cannot inject it, the nemesis is
   * unsupported, even if the backend can inject its other kinds. Default: each kind is useful on its own.
   */
  readonly essential?: FaultKind;
  /**
   * Whether this nemesis damages files, that is, whether its `power` faults have `damage`. Only guests in the simulator
   * support that, so other runs are refused before they begin. Absent: false.
   */
  damagesFiles?(options: z.output<Schema>): boolean;
  /**
   * Whether this nemesis stalls single threads, that is, whether its `pause` faults have `oneThread`. Only Linux
   * programs in the simulator support that. Other runs are refused if the user named this nemesis, and otherwise skip
   * it. Default: false.
   */
  readonly needsThreads?: boolean;
  /**
   * The stage at which this nemesis halts a membership change: the `staysAt` of its `remove-member` faults. If the
   * system does not support that stage, the run is refused before it begins.
   */
  staysAt?(options: z.output<Schema>): ChangeStage | undefined;
  /**
   * Whether a long enough run should see at least one leader change. If a fault strikes the leader and it sees none,
   * its verdict is `unknown`.
   */
  readonly disturbsLeader: boolean;
  /**
   * Whether the last round stays until the end of the run, when all other faults are healed. Return true for faults
   * under which the cluster must recover, such as traitors. Absent: all rounds end.
   */
  lasts?(options: z.output<Schema>): boolean;
  /**
   * The system options that this nemesis's `upgrade` faults change, as unparsed values by name. If the result is empty,
   * the options of the system's other version are used. Only nemeses with `upgrade` faults need this.
   */
  upgradesTo?(options: z.output<Schema>): Readonly<Record<string, string>>;
  /**
   * Steps in Raft's words. The runner plays them once, and never calls `next`. Campaigns do not draw such a nemesis by
   * themselves. Absent: the nemesis has rounds.
   */
  raftScript?(options: z.output<Schema>): NemesisScript;
  /**
   * The next round. Return undefined if no fault makes sense at the moment, for example because all nodes are down: the
   * runner asks again later.
   */
  next(context: NemesisContext<z.output<Schema>>): Episode | undefined;
}

/**
 * Defines a nemesis. A file in `nemeses/` exports it as its default.
 *
 * @example
 * export default defineNemesis({
 *   name: 'kill-leader',
 *   description: 'Kills the leader.',
 *   options: z.object({}),
 *   needs: () => ['kill'],
 *   disturbsLeader: true,
 *   next: ({ leader }) => {
 *     const node = leader();
 *     return node === undefined ? undefined : { faults: [{ kind: 'kill', nodes: [node] }] };
 *   },
 * });
 */
export function defineNemesis<Schema extends OptionsSchema>(nemesis: Nemesis<Schema>): Nemesis<Schema> {
  return nemesis;
}
