/** What the page of a run adds to the common style sheet: the timeline with its panes. */
export const RUN_STYLE = `
main { display: grid; grid-template-columns: minmax(28px, 1fr) minmax(0, 1144px) minmax(28px, 1fr); }
main > section { grid-column: 2; margin: 0; padding: 22px 0 10px; }
button.show { min-height: 24px; padding: 0 6px; border: 0; background: none; color: var(--accent); }
button.show:hover { text-decoration: underline; }
.mini svg.narrow { display: none; max-width: 520px; }
footer.column { padding-block: 16px 24px; }
main > .folded { padding: 0; }

#timeline { grid-column: 1 / -1; justify-self: center; width: 100%; max-width: 1900px; padding: 8px 12px 14px; border: 0; }
@media (scripting: enabled) { #instrument { min-height: clamp(520px, 100svh - 16px, 900px); } }
.viewer { display: grid; grid-template: "bar bar bar" auto "events stage inspector" minmax(0, 1fr) / auto minmax(0, 1fr) 32%; height: clamp(520px, 100svh - 16px, 900px); scroll-margin: 8px; overflow: hidden; font-size: 12.5px; line-height: 1.4; }
.viewer :focus-visible { outline-offset: -2px; }
.viewer h2 { margin: 0 8px 0 0; font-size: 17px; }
.viewer h3 { margin: 0; font-size: 12.5px; }
.viewer .toolbar { margin: 0; gap: 6px; }
.viewer .toolbar :is(button, select, input) { min-height: 26px; padding: 3px 8px; font-size: 12.5px; }
.viewer .toolbar .group button { min-width: 28px; }
.viewer [aria-pressed="true"], .viewer [aria-expanded="true"] { background: var(--selected); border-color: var(--accent); }
.viewer > .toolbar { grid-area: bar; padding: 7px 12px; border-bottom: 1px solid var(--line); }
.viewer .finder { margin-left: auto; }
.finder input { width: 58px; }
.find { display: none; }

.events { grid-area: events; position: relative; width: clamp(220px, 19vw, 340px); overflow-y: auto; border-right: 1px solid var(--line); }
.events h3 { padding: 7px 12px; background: var(--faint); }
.events button { display: flex; gap: 8px; width: 100%; min-height: 26px; padding: 5px 10px; border: 0; border-radius: 0; font: inherit; text-align: left; }
.events span { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3; overflow: hidden; overflow-wrap: anywhere; }
.events .nested { padding-left: 24px; }
.events small { margin-right: 3px; color: var(--muted); font-size: 11.5px; }
.events i { flex: none; width: 18px; height: 18px; border-radius: 50%; background: var(--faint); font: 600 10.5px/18px var(--sans); text-align: center; }
.events .anomaly i { border-radius: 4px; background: var(--invalid); color: var(--panel); }
.events .fault i { border-radius: 3px; background: var(--cut); transform: scale(0.5) rotate(45deg); }
.events button[aria-current], .lines .chosen { background: var(--selected); box-shadow: inset 3px 0 0 var(--accent); }

.instrument { grid-area: stage; display: flex; flex-direction: column; }
.tracks { position: relative; flex: 1 1 0; overflow: hidden auto; }
.instrument canvas { display: block; width: 100%; touch-action: pan-y; cursor: crosshair; }
.instrument canvas.overview { flex: none; border-bottom: 1px solid var(--line); cursor: ew-resize; touch-action: none; }
.legend { display: flex; flex-wrap: wrap; gap: 2px 16px; padding: 8px 12px 0; font-size: 12px; color: var(--muted); }
.legend span { display: inline-flex; align-items: center; gap: 6px; overflow-wrap: anywhere; }
.legend svg { width: 16px; height: 10px; flex: none; }
.keys { margin: 6px 12px 0; font-size: 12px; }
.keys kbd { font: 600 11px/1 var(--mono); border: 1px solid var(--line); border-bottom-width: 2px; border-radius: 4px; padding: 0 4px; background: var(--panel); }
.tip { position: absolute; z-index: 3; pointer-events: none; width: max-content; max-width: min(420px, 90%); background: var(--ink); color: var(--paper); border-radius: 6px; padding: 8px 11px; box-shadow: 0 4px 18px rgba(0,0,0,.22); overflow-wrap: anywhere; }
.pinned dl, .tip dl { display: grid; grid-template-columns: max-content 1fr; gap: 0 12px; margin: 3px 0 0; font-size: 12px; }
.pinned dt { color: var(--muted); } .tip dt { opacity: 0.75; } .pinned dd, .tip dd { margin: 0; white-space: pre-wrap; }

.inspector { grid-area: inspector; display: flex; flex-direction: column; overflow-y: auto; border-left: 1px solid var(--line); }
.inspector > * { flex: none; }
.inspector .toolbar { flex-wrap: nowrap; min-height: 32px; padding: 3px 12px; background: var(--faint); }
.inspector h3 { margin-right: auto; white-space: nowrap; }
.inspector input { flex: 0 1 110px; min-width: 0; }
.inspector .replay { width: auto; color: var(--ink); }
.inspector .replay code { flex: 1; padding: 0 8px; border-block-width: 4px; font-size: 11px; -webkit-line-clamp: none; }
.inspector .replay button { min-width: 56px; min-height: 24px; padding: 0 6px; font-size: 12px; }
/* A fixed height keeps a list still while the reader steps through it. */
.inspector:has(.choosing) .pinned { height: 132px; }
.pinned { min-height: 46px; max-height: 132px; padding: 7px 12px 4px; overflow-y: auto; overflow-wrap: anywhere; }
.debug .replay { margin: 4px 12px 2px; }
.nodes { max-height: 160px; padding: 4px 12px 6px; overflow: auto; }
.nodes :is(th, td) { padding: 1px 12px 1px 0; border: 0; font-size: 12px; }
.nodes thead th { font-weight: 400; border-bottom: 1px solid var(--line); }
.nodes i { display: inline-block; width: 10px; height: 10px; margin-right: 6px; border: 1px solid var(--line); border-radius: 2px; }
.lines { display: flex; flex-direction: column; }
.lines.long { flex: 1 0 auto; }
.lines.long ol { flex: 1 0 auto; height: 84px; }
.absence { padding: 5px 12px; color: var(--muted); }
.absence .replay { margin-top: 4px; }
.lines ol { position: relative; margin: 0; padding: 0; list-style: none; overflow-y: auto; }
.lines li { display: flex; gap: 6px; align-items: start; padding: 0 12px 0 8px; cursor: pointer; }
.lines li:not(.now, .chosen):hover { background: var(--faint); }
.lines li button { flex: none; min-height: 24px; padding: 0 4px; border: 0; background: none; color: var(--muted); font-size: 11px; }
.lines li code { min-width: 0; padding: 4px 0; font-size: 11px; white-space: pre-wrap; overflow-wrap: anywhere; }
.lines .later { color: var(--muted); }
.lines .now { align-items: center; padding-left: 12px; color: var(--accent); font-size: 11px; font-weight: 600; cursor: default; }
.lines .now::after { content: ""; flex: 1; border-top: 2px solid; }

@media screen and (min-width: 1101px) { .viewer.history { grid-template-columns: auto minmax(0, 1fr) 22%; } }
.history .inspector .pinned { height: auto; max-height: none; }

@media screen and (max-width: 1100px) {
  .viewer { grid-template: "bar bar" auto "events inspector" auto "stage inspector" minmax(0, 1fr) / minmax(0, 1fr) 44%; }
  .events { width: auto; max-height: 124px; border-right: 0; border-bottom: 1px solid var(--line); }
  .events h3 { padding: 2px 12px; }
  .events span { -webkit-line-clamp: 1; }
  .find { display: block; }
  .find[aria-expanded="false"] + .finder { display: none; }
}
@media screen and (max-width: 840px) {
  .mini svg.wide { display: none; }
  .mini svg.narrow { display: block; }
}
@media screen and (max-width: 720px) {
  main { grid-template-columns: 16px minmax(0, 1fr) 16px; }
  #timeline { padding-inline: 4px; }
  .viewer { grid-template: "bar" auto "events" auto "stage" minmax(0, 4fr) "inspector" minmax(0, 5fr) / minmax(0, 1fr); }
  .viewer.history { grid-template-rows: auto auto minmax(0, 3fr) minmax(0, 1fr); }
  .viewer > .toolbar { padding: 5px 6px; gap: 4px; }
  .viewer .toolbar button { padding-inline: 5px; font-size: 12px; }
  .viewer h2 { position: absolute; left: -9999px; }
  .events { max-height: 9svh; }
  .inspector { border-left: 0; border-top: 1px solid var(--line); }
  .pinned { min-height: 43px; max-height: 43px; }
  .lines.long ol { height: clamp(64px, 50svh - 290px, 160px); }
  .states .held { max-width: 38vw; }
  .nodes { max-height: 13svh; }
  .keys, .toolbar .pan, .instrument canvas.overview { display: none; }
}
@media print {
  main, .viewer, .instrument { display: block; height: auto; }
  #instrument { min-height: 0; }
  .instrument { break-inside: avoid; }
  .events, .inspector, .show, .keys, .tip, .overview { display: none !important; }
}
`;
