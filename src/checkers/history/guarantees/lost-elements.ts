import type { Anomaly, Checker } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { CompletionEvent, InvokeEvent, ProcessId, Value } from '../../../core/history/events.js';
import { canonicalJson } from '../../../core/kernel/canonical-json.js';
import { count, grouped } from '../../../core/kernel/count.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { showTime } from '../../../core/kernel/units.js';

/** Maximum number of elements to list for each node. */
const MAX_LISTED = 10;

interface Addition {
  readonly key: string;
  readonly value: Value;
  readonly invoke: InvokeEvent;
  readonly completion: CompletionEvent;
}

/**
 * Counts the acknowledged elements of all sets that the final reads no longer return, and names the nodes that had
 * acknowledged them. For workloads that add unique elements.
 */
export function lostElements(): Checker {
  const running = new Map<ProcessId, InvokeEvent>();
  const added: Addition[] = [];
  const finals = new Map<string, ReadonlySet<string>>();
  const finalReads = new Map<string, InvokeEvent>();
  let isFinal = false;
  return {
    name: 'lost-elements',
    reads: 'history',
    class: 'needs-end',
    observe(event) {
      if (event.kind === 'phase') isFinal ||= event.phase === 'final';
      if (event.kind === 'invoke') running.set(event.process, event);
      if (event.kind !== 'ok') return;
      const { key = '', process, f, value } = event;
      const invoke = running.get(process);
      if (f === 'add' && invoke) added.push({ key, value: invoke.value ?? null, invoke, completion: event });
      if (f !== 'read' || !isFinal) return;
      if (invoke) finalReads.set(key, invoke);
      finals.set(key, new Set((Array.isArray(value) ? value : []).map((element) => canonicalJson(element))));
    },
    conclude() {
      const checked = added.filter(({ key }) => finals.has(key));
      const lost = checked.filter(({ key, value }) => !finals.get(key)?.has(canonicalJson(value)));
      const verdict = lost.length > 0 ? 'invalid' : checked.length > 0 ? 'valid' : 'unknown';
      const all = `${count(checked.length, 'acknowledged element')}`;
      const summary = {
        invalid: `${grouped(lost.length)} of ${all} ${lost.length === 1 ? 'was' : 'were'} lost: the final reads do not return ${lost.length === 1 ? 'it' : 'them'}.`,
        valid: `The final reads return ${checked.length === 1 ? 'the only' : 'all'} ${all}.`,
        unknown: 'No final read succeeded on any set that had acknowledged elements.',
      }[verdict];
      const facts = { acknowledged: checked.length, lost: lost.length };
      const anomalies = lost[0] ? [story(lost, finalReads.get(lost[0].key))] : [];
      return {
        checker: 'lost-elements',
        verdict,
        ...(added.length === 0 && { reason: 'thin-evidence' }),
        summary,
        anomalies,
        facts,
        properties: [claim(OF_CLIENTS.elements, checked.length, 'operation')],
      };
    },
  };
}

/** One anomaly for all lost elements, with a sentence for each node that acknowledged some. */
function story(lost: readonly Addition[], finalRead: InvokeEvent | undefined): Anomaly {
  const shown = [...lost.slice(0, MAX_LISTED).map(({ invoke }) => invoke), ...(finalRead ? [finalRead] : [])];
  const byNode = groupBy(lost, ({ completion }) => completion.node ?? 'the cluster');
  const nodes = [...byNode].sort(([left], [right]) => left.localeCompare(right));
  const times = lost.map(({ completion }) => completion.timeUs);
  return {
    kind: 'lost-elements',
    isSafety: true,
    title: `${count(lost.length, 'acknowledged element')} of ${nodes.map(([node]) => node).join(', ')} ${lost.length === 1 ? 'was' : 'were'} lost`,
    story: nodes.map(([node, additions]) => {
      const listed = additions.slice(0, MAX_LISTED).map(({ value }) => JSON.stringify(value));
      const more = additions.length > MAX_LISTED ? ` and ${grouped(additions.length - MAX_LISTED)} more` : '';
      const [first, last] = [additions[0], additions.at(-1)].map((each) => showTime(each?.completion.timeUs ?? 0));
      const what = additions.length === 1 ? 'it' : 'them';
      return `From ${first} to ${last}, ${node} acknowledged ${listed.join(', ')}${more}; no final read returns ${what}.`;
    }),
    nodes: nodes.flatMap(([, [first]]) => first?.completion.node ?? []),
    operations: shown.map(({ process, timeUs }) => ({ process, invokeUs: timeUs })),
    fromUs: Math.min(...times),
    toUs: Math.max(...times),
  };
}
