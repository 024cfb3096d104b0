import type { Operation, Outcome, Value } from '../../../src/core/history/events.js';

/** A proxy between clients and a correct server: it changes some of the server's answers. */
export type AnswerProxy = (operation: Operation, outcome: Outcome) => Outcome;

interface Event {
  readonly [field: string]: Value;
}

/** Changes the answer of each watch that has at least three events. */
function withEvents(change: (events: readonly Event[]) => readonly Event[]): () => AnswerProxy {
  return () =>
    ({ f }, outcome) => {
      if (f !== 'watch' || outcome.type !== 'ok') return outcome;
      const answer = outcome.value as { readonly events: readonly Event[] };
      if (answer.events.length < 3) return outcome;
      return { type: 'ok', value: { ...answer, events: change(answer.events) } };
    };
}

/** For each bug: the workload that must find it, the kind of violation, and the proxy that causes it. */
export const PLANTED_BUGS: Readonly<
  Record<string, { readonly workload: string; readonly kind: string; readonly proxy: () => AnswerProxy }>
> = {
  'keeps an instance whose lease has ended': {
    workload: 'registry',
    kind: 'outlived-lease',
    proxy() {
      let kept: string | undefined;
      return ({ f, key }, outcome) => {
        if (f !== 'discover' || key !== 'service1' || outcome.type !== 'ok') return outcome;
        const found = outcome.value as readonly string[];
        kept ??= found[0];
        return kept === undefined ? outcome : { type: 'ok', value: [...new Set([kept, ...found])] };
      };
    },
  },
  'drops an instance whose lease lives': {
    workload: 'registry',
    kind: 'lost-instance',
    proxy() {
      let discoveries = 0;
      return ({ f }, outcome) => {
        if (f !== 'discover' || outcome.type !== 'ok' || ++discoveries % 20 !== 0) return outcome;
        return { type: 'ok', value: (outcome.value as readonly string[]).slice(0, -1) };
      };
    },
  },
  'skips an event': {
    workload: 'watch',
    kind: 'lost-event',
    proxy: withEvents((events) => events.toSpliced(events.length - 2, 1)),
  },
  'repeats an event': {
    workload: 'watch',
    kind: 'repeated-event',
    proxy: withEvents((events) => [...events, ...events.slice(-1)]),
  },
  'delivers events in the wrong order': {
    workload: 'watch',
    kind: 'event-order',
    proxy: withEvents((events) => events.toReversed()),
  },
  'lets two clients hold a lock': {
    workload: 'lock',
    kind: 'two-holders',
    proxy() {
      let token = 0;
      return ({ f }, outcome) => {
        if (f !== 'acquire' || outcome.type === 'info') return outcome;
        if (outcome.type === 'ok') token = (outcome.value as { readonly token: number }).token;
        if (outcome.type === 'ok') return outcome;
        token += 0.001;
        return { type: 'ok', value: { lease: `forged${token}`, token, ttlMs: 2000 } };
      };
    },
  },
};
