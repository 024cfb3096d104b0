import type { AnySpecification } from '../../../spec/protocol.js';
import type { Counterexample } from '../../../spec/search/counterexample.js';
import { describePath } from '../../../spec/search/describe-path.js';
import { count } from '../../core/kernel/count.js';

type Paints = Readonly<Record<'bold' | 'cyan' | 'dim', (text: string) => string>>;

/** Describes a counterexample as lines of text: the violated rule, then the steps that lead to the violation. */
export function violationStory(
  specification: AnySpecification,
  violation: Counterexample | undefined,
  path: string,
  paint: Paints = { bold: String, cyan: String, dim: String },
): string[] {
  if (violation === undefined) return [];
  const { invariants, stepInvariants } = specification;
  const rule = [...invariants, ...stepInvariants].find(({ name }) => name === violation.rule);
  const steps = describePath(specification, violation.path);
  const lines = [
    '',
    `${paint.bold(violation.rule)}${rule?.section ? ` (${rule.section})` : ''}: ${rule?.statement}`,
    `  Violation: ${violation.what}. ${path} to it has ${count(steps.length, 'step')}:`,
    '',
  ];
  for (const [index, { node, action, section, about, changes, sent }] of steps.entries()) {
    const title = about ? ` ${about}` : '';
    lines.push(
      `${`${index + 1}`.padStart(3)}. ${paint.cyan(node)} ${paint.bold(action)}${title}${section && ` ${paint.dim(`(${section})`)}`}`,
    );
    if (changes.length > 0) lines.push(`       ${changes.join(', ')}`);
    for (const message of sent) lines.push(`       sends ${message}`);
  }
  return lines;
}
