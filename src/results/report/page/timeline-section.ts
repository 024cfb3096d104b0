import { count, enumerated } from '../../../core/kernel/count.js';
import { formatTime } from '../axis.js';
import type { RunView } from '../run-view/run-view.js';
import { html, type Markup } from './markup.js';
import { foldedSection } from './section.js';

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
      ? ' A twin is a second copy of a node, and has a row below the original. The row of every other node shows which copy that node could reach. The role and progress of a node with a twin may come from either copy.'
      : '';
  const guessed = words.areGuesses
    ? ' The nodes report no roles, so Assay guesses them from the messages. Assay may mistake a candidate for a leader. No check relies on the guess.'
    : '';
  const gist = [
    'what the rows show',
    ...(words.areGuesses ? ['why the roles are guesses'] : []),
    ...(omissions.length > 0 ? ['what this page leaves out'] : []),
  ];
  const rows = view.checked?.isImported
    ? 'Each bar is an operation, from its request to its answer. If there are many processes, a process takes over the row of one that has ended.'
    : `The rows show the faults, each node’s role and ${words.term}${asTraitor}, and the clients’ operations. The charts show latency, each node’s progress (${words.progress}) and the operation rate. The background is shaded while a fault is active.${ofTwins}${guessed}`;
  return foldedSection(
    { id: 'timeline-notes', title: 'About the timeline', gist: enumerated(gist) },
    html`<p class="lede">${rows}</p>
${omissions.length > 0 ? html`<div class="omissions" id="omissions"><p><b>Not shown here:</b></p><ul>${omissions.map((each) => html`<li>${each}.</li>`)}</ul></div>` : undefined}
${notes.length > 0 ? html`<details class="more"><summary>${count(notes.length, 'note')} that Assay made during the run</summary><ul>${notes.map(({ timeUs, text }) => html`<li><span class="mono">${formatTime(timeUs, 10_000)}</span> ${text}</li>`)}</ul></details>` : undefined}`,
  );
}
