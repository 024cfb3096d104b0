import { propertiesOfRun } from '../../properties/table.js';
import type { RunRecord } from '../../store/run-record.js';
import { causeOfRun, ruleSentenceOf } from '../../story/cause.js';
import { brokenRuleClause, worstFindingsFirst } from '../../verdict/findings.js';
import { html, type Markup } from './markup.js';
import { definitionIdOf } from './properties-section.js';

/** Defines the rule that a run's headline names, and links to the property to which it belongs. */
export function ruleDefinition(run: RunRecord): Markup | undefined {
  const worst = causeOfRun(run)?.first ?? worstFindingsFirst(run)[0];
  if (!worst || brokenRuleClause(worst.anomaly) === '') return undefined;
  const { kind } = worst.anomaly;
  const ofStep = ruleSentenceOf(worst);
  const definition = ofStep && (/^\w+/.exec(ofStep)?.[0] === kind ? ofStep.slice(kind.length) : ` includes ${ofStep}`);
  if (definition === undefined) return undefined;
  const property = propertiesOfRun(run).find(({ violations }) => violations.includes(kind));
  const name = property ? html`<a href="#${definitionIdOf(property)}">${kind}</a>` : kind;
  const more = run.ownSpecification === undefined ? html` <code>assay docs ${kind}</code>` : undefined;
  return html`<p class="lead">The rule <b>${name}</b>${definition}${more}</p>`;
}
