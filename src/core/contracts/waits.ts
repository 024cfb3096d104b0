/**
 * What a run may wait long for after its faults: that the cluster serves again (`service`), that a lagging node advances
 * (`catch-up`), or that a stopped node answers again (`restart`).
 */
export const WAITS = ['service', 'catch-up', 'restart'] as const;

export type Wait = (typeof WAITS)[number];
