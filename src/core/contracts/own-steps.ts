import type { TraceEvent } from '../history/trace.js';
import type { NodeId } from '../kernel/ids.js';
import type { Micros } from '../kernel/units.js';

/**
 * The steps of a user's specification. They are stored with all their fields, and never interpreted as steps of a
 * built-in protocol.
 */
export interface OwnSteps {
  /** The specification's name. */
  readonly specification: string;
  teller(nodes: readonly NodeId[]): StepTeller;
}

/** Describes the steps of one trace in words, for the story of a failure. */
export interface StepTeller {
  observe(event: TraceEvent): void;
  /** The steps up to this time, each in the present tense and without a full stop. Called after the last event. */
  tell(untilUs: Micros): { readonly timeUs: Micros; readonly text: string }[];
}
