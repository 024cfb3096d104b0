/*
 * What an operation does to an object with two states, 0 and 1. An operation's kind is one of these constants plus a
 * state, which is called "this state" below. For example, a successful acquire of a mutex is FLIPS_STATE + 1.
 */
/** Possible only in this state. Changes nothing. */
export const OBSERVES_STATE = 0;
/**
 * A refused update, such as an `add` of an element that is already present. It acts like {@link OBSERVES_STATE}. The difference
 * matters when an explanation treats its result as unknown: it may then have set this state.
 */
export const REFUSED_UPDATE = 2;
/** Possible in both states. Afterwards the object is in this state. */
export const SETS_STATE = 4;
/** Possible only in the other state. Afterwards the object is in this state. */
export const FLIPS_STATE = 6;
/** Never returned. Sets this state at some time after its call, or never. */
export const MAY_SET = 8;
/** Always possible. Changes nothing. */
export const ALWAYS_POSSIBLE = 10;
