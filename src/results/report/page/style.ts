import { colourVariables } from './colours.js';

/** The style sheet of all pages. */
export const STYLE = `
:root {
  color-scheme: light dark;
  ${colourVariables('light')}
  --sans: ui-sans-serif, system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", "Noto Sans", Arial, sans-serif;
  --serif: ui-serif, "Iowan Old Style", "Palatino Linotype", Palatino, "Source Serif 4", Georgia, "Noto Serif", "DejaVu Serif", serif;
  --mono: ui-monospace, "SF Mono", "Cascadia Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace;
}
@media screen and (prefers-color-scheme: dark) {
  :root:not([data-scheme="light"]) {
    ${colourVariables('dark')}
  }
}
* { box-sizing: border-box; }
[hidden] { display: none !important; }
html { -webkit-text-size-adjust: 100%; }
body { margin: 0; background: var(--paper); color: var(--ink); font: 15px/1.5 var(--sans); font-variant-numeric: tabular-nums; }
.column { max-width: 1200px; margin: 0 auto; padding: 0 28px; }
a { color: var(--accent); }
a:focus-visible, button:focus-visible, canvas:focus-visible, input:focus-visible, select:focus-visible, summary:focus-visible, [tabindex]:focus-visible {
  outline: 2px solid var(--accent); outline-offset: 2px;
}
.skip { position: absolute; left: -9999px; }
.skip:focus { left: 8px; top: 8px; background: var(--panel); padding: 6px 10px; z-index: 9; }
h2 { font: 600 20px/1.25 var(--serif); margin: 0 0 4px; letter-spacing: -0.005em; }
h3 { font: 600 15px/1.35 var(--sans); margin: 22px 0 6px; }
p { margin: 0 0 10px; }
code, .mono { font-family: var(--mono); font-size: 0.88em; }
.muted { color: var(--muted); }
.lede { color: var(--muted); margin: 0 0 14px; max-width: 75ch; }

.verdict { border-top: 6px solid var(--tone); background: var(--tint); padding: 26px 0 24px; border-bottom: 1px solid var(--line); }
.valid { --tone: var(--valid); --tint: var(--valid-tint); }
.invalid { --tone: var(--invalid); --tint: var(--invalid-tint); }
.unknown { --tone: var(--unknown); --tint: var(--unknown-tint); }
.eyebrow { display: flex; flex-wrap: wrap; gap: 4px 18px; justify-content: space-between; margin: 0 0 14px; color: var(--muted); font-size: 13px; }
.eyebrow > :first-child { margin-right: auto; }
.eyebrow b { color: var(--ink); font-weight: 600; letter-spacing: 0.02em; }
.verdict h1 { display: flex; align-items: center; gap: 14px; margin: 0; color: var(--tone); font: 600 44px/1.1 var(--serif); letter-spacing: -0.015em; }
.verdict h1 svg { flex: none; width: 40px; height: 40px; }
.headline { text-wrap: pretty; font: 600 19px/1.4 var(--serif); margin: 14px 0 8px; overflow-wrap: anywhere; }
.lead { margin: 0 0 8px; overflow-wrap: anywhere; white-space: pre-line; }
.subject { margin: 0 0 12px; color: var(--muted); font-size: 14px; overflow-wrap: anywhere; }
.next { display: flex; flex-wrap: wrap; gap: 0 24px; margin: 0 0 8px; font-weight: 600; }
.subject b { color: var(--ink); }
.figures { display: flex; flex-wrap: wrap; gap: 12px 34px; margin: 0 0 18px; }
.figures div { min-width: 0; }
.figures dt { color: var(--muted); font-size: 12.5px; }
.figures dd { margin: 0; font: 600 21px/1.25 var(--sans); }
.known-bug { margin: 0 0 14px; }
.known-bug > summary { cursor: pointer; overflow-wrap: anywhere; }
.known-bug pre { margin: 0; padding: 8px 12px; overflow-x: auto; font: 13px/1.4 var(--mono); border: 1px solid var(--line); border-radius: 6px; background: var(--panel); }
.known-bug ins, .known-bug del { text-decoration: none; }
.known-bug ins { background: var(--valid-tint); }
.known-bug del { background: var(--invalid-tint); }
.replay { display: flex; align-items: stretch; max-width: 100%; width: fit-content; border: 1px solid var(--line); border-radius: 6px; background: var(--panel); overflow: hidden; }
/* A long command shows three whole lines, and the rest when it has the focus. Padding would show a part of the fourth. */
.replay code { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3; padding: 0 12px; border-block: 8px solid transparent; overflow: hidden; white-space: pre-wrap; overflow-wrap: anywhere; user-select: all; font-size: 13px; }
.replay code:focus { -webkit-line-clamp: none; outline-offset: -2px; }
.replay button { border: 0; border-left: 1px solid var(--line); border-radius: 0; min-width: 76px; }

button, select, input[type="search"], input[type="text"], .button {
  font: 500 13px/1.2 var(--sans); color: var(--ink); background: var(--panel); border: 1px solid var(--line); border-radius: 6px; padding: 7px 11px; min-height: 34px;
}
button { cursor: pointer; }
button:disabled { cursor: default; opacity: 0.45; }
button.small { min-height: 24px; padding: 2px 8px; font-size: 12px; }
button:hover { background: var(--faint); }
.button { text-decoration: none; display: inline-flex; align-items: center; }

section { padding: 30px 0 6px; }
section + section { border-top: 1px solid var(--line); margin-top: 26px; }
section.folded { padding: 0; }
.folded + section { margin-top: 0; }
.fold > summary { padding: 10px 0; cursor: pointer; }
.fold > summary h2 { display: inline-block; min-width: 290px; margin: 0 8px 0 4px; font-size: 16px; }
.fold[open] { padding-bottom: 20px; }
.fold > div, .fold .lede[id] { scroll-margin-top: 96px; }
.gist { color: var(--muted); font-size: 13.5px; }
.gist .badge { margin-right: 14px; vertical-align: top; }
.contents { border-bottom: 1px solid var(--line); font-size: 13px; }
.contents ul { display: flex; flex-wrap: wrap; gap: 0 18px; padding-block: 5px; list-style: none; }
.contents a { display: block; padding: 3px 0; text-decoration: none; }
.contents a:hover { text-decoration: underline; }
.contents + main > section:not(.folded, #properties) { padding-top: 18px; }
.contents + main > section:not(.folded) + section { margin-top: 12px; }
.contents + main li { overflow-wrap: anywhere; }
.kind { font: 600 12px/1 var(--mono); color: var(--muted); margin-left: 8px; white-space: nowrap; }
.story { margin: 0 0 18px; padding-left: 0; list-style: none; counter-reset: step; max-width: 100ch; }
.story li { counter-increment: step; position: relative; padding: 4px 0 4px 36px; overflow-wrap: anywhere; }
.story li::before { content: counter(step); position: absolute; left: 0; top: 5px; width: 22px; height: 22px; border-radius: 50%; background: var(--invalid-tint); color: var(--invalid); font: 600 12px/22px var(--sans); text-align: center; }
.steps { max-width: none; margin-bottom: 10px; }
.steps li { display: flex; gap: 16px; align-items: start; justify-content: space-between; }
.steps li:hover { background: var(--faint); }
.steps p { margin: 0; max-width: 100ch; }
.steps [data-copy] { flex: none; width: 13em; border-color: transparent; background: none; color: var(--accent); }
.story .failure { font-weight: 600; }
.story .failure::before { background: var(--invalid); color: var(--paper); }
.proof > summary { cursor: pointer; margin: 0 0 10px; color: var(--muted); font-size: 13.5px; }
mark { background: var(--invalid-tint); color: var(--invalid); font-weight: 600; }
.crash { display: grid; margin: 8px 0 12px; padding: 8px 0; max-height: 360px; overflow: auto; font: 12.5px/1.5 var(--mono); color: var(--muted); }
.crash > * { padding: 0 14px; }
.crash mark { box-shadow: inset 3px 0 0 var(--invalid); }
.crash b { color: var(--ink); }
.remarks { margin: 0 0 16px; padding-left: 20px; max-width: 95ch; color: var(--muted); font-size: 14px; overflow-wrap: anywhere; }
.quoted { font-weight: 400; margin: 6px 0 4px; padding: 8px 12px; border-left: 3px solid var(--line); background: var(--faint); font: 12.5px/1.5 var(--mono); white-space: pre-wrap; }
.panel { background: var(--panel); border: 1px solid var(--line); border-radius: 8px; }
.scroll { overflow-x: auto; }
.mini { margin: 0 0 14px; }
.mini svg { display: block; width: 100%; height: auto; font-family: var(--sans); }
.mini figcaption { padding: 0 14px 12px; color: var(--muted); font-size: 13px; }
.states { padding: 2px 14px 14px; font-size: 13px; }
.states p { margin: 0 0 8px; color: var(--muted); }
.states ol { display: flex; flex-wrap: wrap; gap: 10px 0; margin: 0; padding: 0; list-style: none; }
.states li { display: flex; align-items: center; max-width: 100%; }
.states .by { padding: 0 24px 0 12px; text-align: center; position: relative; overflow-wrap: anywhere; min-width: 0; }
.states .by::after { content: "→"; position: absolute; right: 6px; top: 50%; transform: translateY(-50%); color: var(--muted); }
.states small { display: block; color: var(--muted); font-size: 11.5px; }
.states .held { flex: none; max-width: min(36ch, 60vw); overflow-wrap: break-word; border: 1px solid var(--line); background: var(--faint); border-radius: 6px; padding: 7px 12px; font-weight: 600; }
.states .refused .held { border-color: var(--invalid); background: var(--invalid-tint); color: var(--invalid); }
.mini-actions { display: flex; gap: 8px; flex-wrap: wrap; margin: 0 0 16px; }
details.more { border-top: 1px solid var(--line); padding: 8px 0; }
details.more > .story[id], .kind[id], tr[id] { scroll-margin-top: 120px; }
details.more:has(> :target, > summary :target) > summary, tr:target > * { background: var(--selected); }
details.more > summary { cursor: pointer; padding: 4px 0; overflow-wrap: anywhere; }
.reach > summary { font-weight: 600; font-size: 14px; }
.reach table { margin: 6px 0 10px; }
.reach .source { color: var(--muted); white-space: nowrap; }
@media (min-width: 721px) { .reach th[scope="row"] { width: 26%; } }
.reach tr.notable > * { background: var(--unknown-tint); }
.reach tr.notable > th { color: var(--unknown); padding-left: 10px; box-shadow: inset 3px 0 0 var(--unknown); }

.toolbar { display: flex; flex-wrap: wrap; gap: 8px; align-items: center; margin: 0 0 10px; }
.toolbar .spacer { flex: 1; }
.toolbar .group { display: inline-flex; }
.toolbar .group button { border-radius: 0; margin-left: -1px; min-width: 38px; }
.toolbar .group button:first-child { border-radius: 6px 0 0 6px; margin-left: 0; }
.toolbar .group button:last-child { border-radius: 0 6px 6px 0; }
.toolbar label { display: inline-flex; gap: 6px; align-items: center; font-size: 13px; color: var(--muted); }

table { border-collapse: collapse; width: 100%; font-size: 13.5px; }
th { text-align: left; font-weight: 600; color: var(--muted); font-size: 12.5px; }
th, td { padding: 8px 14px 8px 0; border-bottom: 1px solid var(--line); vertical-align: top; }
td { overflow-wrap: anywhere; }
td.number, th.number { text-align: right; white-space: nowrap; }
td.nowrap, span.nowrap { white-space: nowrap; }
tbody tr:last-child td, tbody tr:last-child th { border-bottom: 0; }
tbody th { color: var(--ink); font-size: 13.5px; }
.badge { display: inline-flex; align-items: center; gap: 6px; font-weight: 600; color: var(--tone); white-space: nowrap; }
.badge svg { width: 15px; height: 15px; flex: none; }
.facts { display: grid; grid-template-columns: max-content 1fr; gap: 5px 22px; margin: 0; font-size: 13.5px; }
.facts dt { color: var(--muted); }
.facts dd { margin: 0; overflow-wrap: anywhere; }
#properties { padding-top: 10px; }
.properties th, .properties td { padding-top: 3px; padding-bottom: 3px; }
.properties .badge { vertical-align: top; }
.properties tbody th { white-space: nowrap; }
.properties tbody th a, .strip a { color: inherit; text-decoration-color: var(--line); text-underline-offset: 3px; }
.properties [data-status="broken"] > * { background: var(--invalid-tint); }
.strip { display: flex; flex-wrap: wrap; gap: 2px 18px; margin: 0 0 14px; font-size: 13.5px; }
.strip a { text-decoration: none; }
.definitions dt { color: var(--ink); font-weight: 600; }
.definitions dt:target, .definitions dt:target + dd { background: var(--faint); }
.verdict.brief { padding: 14px 0 12px; }
.verdict.brief .eyebrow { margin-bottom: 6px; }
.verdict.brief h1 { font-size: 32px; }
.verdict.brief h1 svg { width: 30px; height: 30px; }
.verdict.brief .headline { margin: 8px 0; }
.verdict.brief h1 { flex-wrap: wrap; row-gap: 0; }
.verdict.brief h1 small { color: var(--ink); font: 400 17px/1.3 var(--sans); letter-spacing: 0; overflow-wrap: anywhere; }
.verdict.brief .figures { margin-bottom: 6px; }
.verdict.brief .facts { row-gap: 2px; }
.verdict.brief .facts dt a { color: inherit; text-underline-offset: 3px; }
.traitor-name { background: var(--traitor); color: var(--on-traitor); border-radius: 3px; padding: 1px 6px; }
.traitor-name.twin { background: var(--twin); }
.checkfacts { color: var(--muted); font-size: 12.5px; font-weight: 400; }
.bad { color: var(--invalid); font-weight: 600; }
.odd { color: var(--unknown); font-weight: 600; }
.phase-legend { display: flex; flex-wrap: wrap; gap: 4px 18px; font-size: 12.5px; color: var(--muted); }
.phase-legend > span { display: inline-flex; align-items: center; gap: 7px; }
.bar { display: inline-block; width: 46px; height: 8px; flex: none; background: linear-gradient(to right, var(--phase) calc(var(--reached) * 25%), var(--line) 0); -webkit-mask: repeating-linear-gradient(to right, #000 0 10px, transparent 10px 12px); mask: repeating-linear-gradient(to right, #000 0 10px, transparent 10px 12px); }
.p0 { --reached: 0; --phase: var(--line); } .p1 { --reached: 1; --phase: var(--candidate); } .p2 { --reached: 2; --phase: var(--info); } .p3 { --reached: 3; --phase: var(--ok); } .p4 { --reached: 4; --phase: var(--leader); }
.turned { background: repeating-linear-gradient(135deg, transparent 0 5px, color-mix(in srgb, var(--traitor) 24%, transparent) 5px 8px); }
.phase-legend .turned { background: none; }
.swatch { width: 22px; height: 12px; background: repeating-linear-gradient(135deg, transparent 0 5px, color-mix(in srgb, var(--traitor) 36%, transparent) 5px 8px); border: 1px solid var(--line); }
table.phases { font-size: 12.5px; width: auto; min-width: 100%; }
table.phases th, table.phases td { padding: 4px 14px 4px 0; vertical-align: middle; }
table.phases td.cell { padding: 4px 10px; white-space: nowrap; color: var(--muted); border-left: 1px solid var(--line); }
table.phases td.cell span { margin-left: 7px; }
table.phases thead th:nth-child(n+5) { padding-left: 10px; }
table.phases code.d0 { margin-left: 7px; color: var(--ink); } table.phases code.d1, table.phases code.d2 { margin-left: 7px; color: var(--invalid); font-weight: 600; } table.phases code.d2 { color: var(--unknown); }
table.phases tr.between td { background: var(--faint); font-size: 12.5px; overflow-wrap: normal; }
table.phases tr.broken > * { background-color: var(--invalid-tint); }
table.phases tr:hover > th { color: var(--accent); }
.omissions { font-size: 13px; color: var(--muted); border-left: 3px solid var(--line); padding-left: 12px; margin: 14px 0 0; max-width: 90ch; }
.list { padding-top: 22px; padding-bottom: 40px; }
.list h1 { font: 600 30px/1.2 var(--serif); margin: 0 0 14px; letter-spacing: -0.01em; }
.list input { min-width: min(340px, 60vw); font-weight: 400; }
.list .toolbar { margin-bottom: 14px; font-size: 13px; }
.list [aria-pressed="true"] { background: var(--selected); }
.list [data-only] { display: inline-flex; gap: 6px; align-items: center; }
.list #others:disabled { opacity: 1; border-color: transparent; background: none; }
/* Blocks, so that the browser lays out only the rows in sight. */
.rows, .rows thead, .rows tbody { display: block; }
.rows tbody { content-visibility: auto; contain-intrinsic-size: auto 76px; }
.rows tr { display: grid; grid-template-columns: 124px minmax(0, 1fr) 104px 176px 74px minmax(0, 14%); }
.rows tbody tr:last-child > * { border-bottom: 1px solid var(--line); }
.rows tbody th { overflow-wrap: anywhere; }
.rows .part > td:first-child { padding-left: 22px; box-shadow: inset 3px 0 0 var(--line); }
.rows .part > th { padding-left: 18px; font-weight: 400; }
.rows [data-fold] { margin-top: 4px; }
.rows [data-fold]::before { content: "▸ "; }
.rows [data-fold][aria-expanded="true"]::before { content: "▾ "; }
.rows .note { display: inline-block; padding: 0 6px; border: 1px solid var(--line); border-radius: 4px; color: var(--muted); font-size: 12px; font-weight: 400; }
.anomalies { display: flex; flex-wrap: wrap; gap: 4px; margin: 3px 0; }
.anomalies > * { padding: 1px 6px; border-radius: 4px; background: var(--invalid-tint); color: var(--invalid); font: 600 12px/1.5 var(--mono); text-decoration: none; }
.rows .broken { color: var(--invalid); font-size: 12.5px; font-weight: 400; }
.anomalies a:hover { text-decoration: underline; }
.rows td:last-child { padding-right: 0; overflow-wrap: normal; }
.rows td:last-child a { margin-right: 6px; }
@media (min-width: 721px) and (max-width: 1000px) {
  .rows tr { grid-template-columns: 124px minmax(0, 1fr) 176px 80px; }
  .rows .number { display: none; }
}
tbody tr[data-row]:hover > * { background: var(--faint); }
.pick { user-select: all; display: block; white-space: pre-wrap; font-weight: 400; padding: 4px 0; overflow-wrap: anywhere; }
.cell { text-decoration: none; }
footer.column { padding-block: 20px 32px; }
footer { color: var(--muted); font-size: 12.5px; }
.error { border: 1px solid var(--line); border-left: 4px solid var(--unknown); background: var(--panel); padding: 10px 14px; border-radius: 6px; margin: 0 0 18px; max-width: 82ch; overflow-wrap: anywhere; white-space: pre-line; }

@media (max-width: 720px) {
  .column { padding: 0 16px; }
  .verdict { padding: 18px 0; }
  .verdict h1 { font-size: 34px; }
  .verdict h1 svg { width: 32px; height: 32px; }
  .headline { font-size: 17px; }
  .kind { display: block; margin: 6px 0; white-space: normal; overflow-wrap: anywhere; }
  .figures { display: grid; grid-template-columns: 1fr 1fr; gap: 10px 18px; }
  .figures dd { font-size: 18px; }
  .gist { display: block; margin-left: 20px; }
  .fold > summary h2 { display: inline; }
  .facts { grid-template-columns: 1fr; gap: 0; }
  .facts dd { margin-bottom: 8px; }
  table.stack thead { position: absolute; left: -9999px; }
  table.stack tr { display: block; border-bottom: 1px solid var(--line); padding: 8px 0; }
  table.stack th, table.stack td { display: block; border: 0; padding: 1px 0; text-align: left; white-space: normal; }
  table.stack td[data-label]::before { content: attr(data-label) ": "; color: var(--muted); }
  .properties tbody th { white-space: normal; }
  table.properties tr > :nth-child(-n+2) { display: inline-block; margin-right: 10px; }
  table.stack th { overflow-wrap: anywhere; }
  table.stack td:empty { display: none; }
  table.rows tr.part { margin-left: 4px; padding-left: 14px; border-left: 3px solid var(--line); }
  table.rows tr.part > :is(th, td:first-child), table.rows tbody tr:last-child > * { padding-left: 0; border: 0; box-shadow: none; }
  table.rows td[data-label], table.rows td[data-label] div { display: inline-block; margin-right: 8px; font-size: 12.5px; }
  table.rows td[data-label] div { margin: 0 0 0 8px; }
  .list [data-only] { padding-inline: 7px; }
  .list [data-only] svg { display: none; }
  .steps [data-copy] { display: none; }
}
@media print {
  body { background: #fff; font-size: 11pt; }
  .verdict { background: none; }
  section { break-inside: auto; }
  details::details-content { content-visibility: visible; }
  h2, h3 { break-after: avoid; }
  figure, tr { break-inside: avoid; }
  .toolbar, .mini-actions, .replay button, .steps [data-copy], nav, .skip { display: none !important; }
  .replay code { -webkit-line-clamp: none; }
  .crash { max-height: none; white-space: pre-wrap; }
}
@media (prefers-reduced-motion: no-preference) { html { scroll-behavior: smooth; } }
`;
