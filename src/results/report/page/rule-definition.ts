import { propertiesOfRun } from '../../properties/table.js';
import type { RunRecord } from '../../store/run-record.js';
import { brokenRuleClause, quotedRuleOf, worstFindingsFirst } from '../../verdict/findings.js';
import { html, type Markup } from './markup.js';
import { definitionIdOf } from './properties-section.js';

/** Defines the rule that a run's headline names, and links to the property to which it belongs. */
export function ruleDefinition(run: RunRecord): Markup | undefined {
  const [worst] = worstFindingsFirst(run);
  if (!worst || brokenRuleClause(worst.anomaly) === '') return undefined;
  const { kind, story } = worst.anomaly;
  // A refused step may be named after its theme, such as `PreVote`. The story then quotes the step's own rule.
  const ofStep = story.find((sentence) => /^[A-Z]\w+ \([^)]*\): /.test(sentence));
  const definition = quotedRuleOf(worst.anomaly)?.slice(kind.length) ?? (ofStep && ` includes ${ofStep}`);
  if (definition === undefined) return undefined;
  const property = propertiesOfRun(run).find(({ violations }) => violations.includes(kind));
  const name = property ? html`<a href="#${definitionIdOf(property)}">${kind}</a>` : kind;
  const more = run.ownSpecification === undefined ? html` <code>assay docs ${kind}</code>` : undefined;
  return html`<p class="lead">The rule <b>${name}</b>${definition}${more}</p>`;
}
