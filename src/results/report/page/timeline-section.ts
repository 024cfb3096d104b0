import { count, enumerated, grouped } from '../../../core/kernel/count.js';
import { formatDuration } from '../../../core/kernel/units.js';
import { formatTime } from '../axis.js';
import type { RunView } from '../run-view/run-view.js';
import { foldedSection } from './folded-section.js';
import { html, type Markup } from './markup.js';

/** The container of the zoomable timeline, which `app/timeline.ts` draws. */
export function timelineSection(): Markup {
  return html`<section id="timeline"><div id="instrument"><h2>Timeline</h2><noscript><p class="muted">The timeline needs JavaScript. The rest of this page does not.</p></noscript></div></section>`;
}

/** What the timeline shows and omits, and Assay's notes on the run. */
export function timelineNotesSection(view: RunView): Markup {
  const { omissions, notes, words, traitors, twins } = view;
  const asTraitor = traitors.length > 0 ? ', its time as a traitor' : '';
  const ofTwins =
    twins.length > 0
      ? ' A twin has a row below its node, and the rows of the other nodes show which copy they heard. The role and progress of a node with a twin may come from either copy.'
      : '';
  const guessed = words.areGuesses
    ? ' The nodes report no roles, so Assay guesses them from the messages. Assay may mistake a candidate for a leader. No check relies on the guess.'
    : '';
  const gist = [
    'what the rows show',
    ...(words.areGuesses ? ['why the roles are guesses'] : []),
    ...(omissions.length > 0 ? ['what this page leaves out'] : []),
  ];
  return foldedSection(
    { id: 'timeline-notes', title: 'About the timeline', gist: enumerated(gist) },
    html`<p class="lede">The rows show the faults, each node’s role and ${words.term}${asTraitor}, and the clients’ operations. The charts show latency, each node’s progress (${words.progress}) and the operation rate. The background is shaded while a fault is active.${ofTwins}${guessed}</p>
${omissions.length > 0 ? html`<div class="omissions" id="omissions"><p><b>Not shown here:</b></p><ul>${omissions.map((each) => html`<li>${each}.</li>`)}</ul></div>` : undefined}
${notes.length > 0 ? html`<details class="more"><summary>${count(notes.length, 'note')} that Assay made during the run</summary><ul>${notes.map(({ timeUs, text }) => html`<li><span class="mono">${formatTime(timeUs, 10_000)}</span> ${text}</li>`)}</ul></details>` : undefined}`,
  );
}

export function latencySection({ latency }: RunView): Markup | undefined {
  const [first] = latency;
  if (first === undefined) return undefined;
  const rows = latency.map(
    (each) => html`<tr><th scope="row">${each.title}</th>
<td class="number" data-label="operations">${grouped(each.count)}</td>
<td class="number" data-label="median">${formatDuration(each.p50Us)}</td>
<td class="number" data-label="95 %">${formatDuration(each.p95Us)}</td>
<td class="number" data-label="99 %">${formatDuration(each.p99Us)}</td>
<td class="number" data-label="maximum">${formatDuration(each.maxUs)}</td></tr>`,
  );
  return foldedSection(
    { id: 'latency', title: 'Latency', gist: `median ${formatDuration(first.p50Us)} (${first.title})` },
    html`<p class="lede">Latency is measured from the time for which an operation was scheduled, so it includes any wait for a free client.</p>
<table class="stack"><thead><tr><th scope="col">Outcome</th><th scope="col" class="number">Operations</th><th scope="col" class="number">Median</th><th scope="col" class="number">95 %</th><th scope="col" class="number">99 %</th><th scope="col" class="number">Maximum</th></tr></thead>
<tbody>${rows}</tbody></table>`,
  );
}
