import type { Micros } from '../kernel/units.js';

/** How long a campaign usually has to be to reach a class: `common` in a short one, `rare` only in the longest. */
export type Rarity = 'common' | 'uncommon' | 'rare';

/** A behaviour of the system that a run may reach, such as a leader change or a split vote. */
export interface CoverageClass {
  /** `action`: a step of the protocol. `outcome`: the result of a guard, with its reason. `state`: a state of the cluster. */
  readonly kind: 'action' | 'outcome' | 'state';
  /** A few words, unique among the classes of this kind: "entries rejected (log too short)". */
  readonly name: string;
  /** The behaviour in one sentence. */
  readonly statement: string;
  /** Where the protocol's paper describes it: `§5.4.2`, `thesis §9.6`. */
  readonly source: string;
  /**
   * Set for classes that a certification requires. The profile `quick` requires the `common` classes, `standard` also
   * the `uncommon` ones, and `thorough` all of them. Absent: no profile requires the class.
   */
  readonly rarity?: Rarity | undefined;
  /** Nemeses that lead to this behaviour, for the report. */
  readonly by?: string | undefined;
  /**
   * Whether this class is a traitor's lie that honest nodes must reject. A certification lists those that never
   * occurred.
   */
  readonly guard?: boolean | undefined;
}

/** A class, and how often a run reached it. */
export interface Reached extends CoverageClass {
  readonly times: number;
  /** When the run first reached it, if that is known. A hunt varies the episode that reached a class first. */
  readonly firstUs?: Micros | undefined;
}
