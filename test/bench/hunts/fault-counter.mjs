import { appendFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

/** A reaction that is seen this soon after a heal still belongs to the fault. */
const AFTERMATH_US = 500_000;

/** After these faults a node starts again, or the cluster itself carries them out. */
const ALWAYS_BITE = ['kill', 'power', 'upgrade', 'remove-member', 'transfer-leadership'];

/**
 * A checker that counts the faults that bit, healed and were checked, and appends the number to a file. It is plain
 * JavaScript without imports from Assay, so that any commit can load it.
 *
 * - A fault bit if a node restarted, a node reported another leader or term, or an operation had no answer.
 * - It healed if the probes confirmed both the fault and its heal.
 * - It was checked if a read and an update that began after the heal succeeded. Without reads, an update suffices.
 */
export function faultCounter(file) {
  const faults = new Map();
  const views = new Map();
  const invoked = new Map();
  const reactionsUs = [];
  const servedUs = { update: -1 };
  let run;
  return {
    name: 'fault-counter',
    reads: 'history',
    class: 'safety',
    hasViolation: () => false,
    observe(event) {
      const { kind, timeUs } = event;
      const service = event.f === 'read' ? 'read' : 'update';
      if (kind === 'invoke') {
        invoked.set(event.process, timeUs);
        servedUs[service] ??= -1;
      } else if (kind === 'ok') servedUs[service] = Math.max(servedUs[service], invoked.get(event.process));
      else if (kind === 'info') reactionsUs.push(invoked.get(event.process));
      else if (kind === 'status' && event.status.up) {
        const view = `${event.status.role} ${event.status.leader} ${event.status.term}`;
        if ((views.get(event.node) ?? view) !== view) reactionsUs.push(timeUs);
        views.set(event.node, view);
      } else if (kind === 'fault' && event.probe.confirmed) {
        // The first fault tells a run from the others, so that its repeats are not counted.
        run ??= `${timeUs} ${JSON.stringify(event.fault)}`;
        if (event.phase === 'inject') faults.set(event.id, { kind: event.fault.kind, fromUs: event.beganUs });
        else Object.assign(faults.get(event.id) ?? {}, { healedUs: event.beganUs });
      }
    },
    conclude() {
      const checkedUs = Math.min(...Object.values(servedUs));
      const counted = [...faults.values()].filter(
        ({ kind, fromUs, healedUs }) =>
          healedUs <= checkedUs &&
          (ALWAYS_BITE.includes(kind) || reactionsUs.some((us) => us >= fromUs && us <= healedUs + AFTERMATH_US)),
      );
      // The main thread only measures and shrinks.
      if (!isMainThread && run) appendFileSync(file, `${JSON.stringify([run, counted.length])}\n`);
      return {
        checker: this.name,
        verdict: 'valid',
        summary: `${counted.length} faults bit.`,
        anomalies: [],
        facts: {},
      };
    },
  };
}
