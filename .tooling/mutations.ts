import ts from 'typescript';

/** One small change of a source text that tests should notice. */
export interface Mutant {
  readonly line: number;
  readonly kind: 'comparison' | 'constant' | 'condition' | 'statement' | 'calculation';
  /** The innermost named function, method or field with the change. */
  readonly within: string | undefined;
  /** A readable text: `< becomes <=`. */
  readonly change: string;
  readonly start: number;
  readonly end: number;
  readonly replacement: string;
  /** The innermost block with the change. A test that never enters the block cannot notice the change. */
  readonly block: number;
}

/** `blocks` are the positions just after the opening brace of each block. */
export interface Mutations {
  readonly mutants: readonly Mutant[];
  readonly blocks: readonly number[];
}

const SWAPPED: ReadonlyMap<ts.SyntaxKind, readonly string[]> = new Map([
  [ts.SyntaxKind.LessThanToken, ['<=']],
  [ts.SyntaxKind.LessThanEqualsToken, ['<']],
  [ts.SyntaxKind.GreaterThanToken, ['>=']],
  [ts.SyntaxKind.GreaterThanEqualsToken, ['>']],
  [ts.SyntaxKind.EqualsEqualsEqualsToken, ['!==']],
  [ts.SyntaxKind.ExclamationEqualsEqualsToken, ['===']],
  [ts.SyntaxKind.PlusToken, ['-']],
  [ts.SyntaxKind.MinusToken, ['+']],
  [ts.SyntaxKind.AsteriskToken, ['+']],
  [ts.SyntaxKind.AmpersandToken, ['|']],
  [ts.SyntaxKind.BarToken, ['&']],
  [ts.SyntaxKind.LessThanLessThanToken, ['>>']],
  [ts.SyntaxKind.GreaterThanGreaterThanToken, ['<<']],
  [ts.SyntaxKind.AmpersandAmpersandToken, ['||']],
  [ts.SyntaxKind.BarBarToken, ['&&']],
  [ts.SyntaxKind.PlusEqualsToken, ['-=']],
  [ts.SyntaxKind.MinusEqualsToken, ['+=']],
  [ts.SyntaxKind.BarEqualsToken, ['=']],
  [ts.SyntaxKind.AmpersandEqualsToken, ['=']],
]);

/**
 * Finds all mutants of a file: changed operators, boundaries, constants and conditions, and statements left out.
 *
 * @param isSpared whether a node, and all in it, stays as it is
 */
export function mutationsOf(path: string, text: string, isSpared?: (node: ts.Node) => boolean): Mutations {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
  const mutants: Mutant[] = [];
  const blocks: number[] = [0];
  let block = 0;

  const change = (node: ts.Node, replacement: string, words?: string) => {
    const start = node.getStart(file);
    const line = file.getLineAndCharacterOfPosition(start).line + 1;
    const was = node.getText(file).replace(/\s+/g, ' ');
    mutants.push({
      line,
      kind: kindOf(node, replacement),
      within: ts.findAncestor(node, isNamed)?.name?.getText(file),
      change: words ?? `${was} becomes ${replacement || 'nothing'}`,
      start,
      end: node.end,
      replacement,
      block,
    });
  };

  const condition = (node: ts.Expression, ...values: readonly boolean[]) => {
    for (const value of values) change(node, String(value));
  };

  const mutate = (node: ts.Node) => {
    if (ts.isBinaryExpression(node)) {
      const { operatorToken, left, right } = node;
      const around = node.getText(file).replace(/\s+/g, ' ').slice(0, 60);
      for (const other of SWAPPED.get(operatorToken.kind) ?? []) {
        change(operatorToken, other, `${operatorToken.getText(file)} becomes ${other} in ${around}`);
      }
      if (operatorToken.kind === ts.SyntaxKind.QuestionQuestionToken && !ts.isThrowStatement(right)) {
        change(node, `(${left.getText(file)} as never)`, `?? and what follows is left out of ${around}`);
      }
    } else if (ts.isPrefixUnaryExpression(node)) {
      if (node.operator === ts.SyntaxKind.ExclamationToken || node.operator === ts.SyntaxKind.MinusToken) {
        change(node, `(${node.operand.getText(file)})`);
      } else if (node.operator === ts.SyntaxKind.PlusPlusToken) change(node, `--${node.operand.getText(file)}`);
      else if (node.operator === ts.SyntaxKind.MinusMinusToken) change(node, `++${node.operand.getText(file)}`);
    } else if (ts.isPostfixUnaryExpression(node)) {
      const other = node.operator === ts.SyntaxKind.PlusPlusToken ? '--' : '++';
      // Counters of loops are left alone: a loop that counts in the wrong direction never ends.
      if (!ts.isForStatement(node.parent)) change(node, `${node.operand.getText(file)}${other}`);
    } else if (ts.isNumericLiteral(node)) {
      const value = Number(node.text);
      change(node, String(value + 1));
      if (value > 0 && value < 10) change(node, String(value - 1));
    } else if (node.kind === ts.SyntaxKind.TrueKeyword) change(node, 'false');
    else if (node.kind === ts.SyntaxKind.FalseKeyword) change(node, 'true');
    else if (ts.isIfStatement(node)) condition(node.expression, true, false);
    else if (ts.isWhileStatement(node)) condition(node.expression, false);
    else if (ts.isConditionalExpression(node)) condition(node.condition, true, false);
    else if (ts.isForStatement(node) && node.condition) condition(node.condition, false);
    else if (ts.isForOfStatement(node)) change(node.expression, '[]');
    else if (ts.isExpressionStatement(node)) change(node, '{}', `left out: ${node.getText(file).split('\n')[0]}`);
    else if (ts.isContinueStatement(node) || ts.isBreakStatement(node)) change(node, '{}');
    else if (ts.isReturnStatement(node) && (node.expression === undefined || ts.isIfStatement(node.parent))) {
      change(node, '{}', `left out: ${node.getText(file).split('\n')[0]}`);
    } else if (ts.isPropertyAccessExpression(node) && node.expression.getText(file) === 'Math') {
      if (node.name.text === 'min') change(node, 'Math.max');
      if (node.name.text === 'max') change(node, 'Math.min');
    }
  };

  const visit = (node: ts.Node) => {
    if (ts.isTypeNode(node) || ts.isImportDeclaration(node) || ts.isInterfaceDeclaration(node)) return;
    if (ts.isTypeAliasDeclaration(node) || ts.isThrowStatement(node) || isSpared?.(node)) return;
    const outer = block;
    mutate(node);
    if (ts.isBlock(node)) {
      block = blocks.push(node.getStart(file) + 1) - 1;
    }
    ts.forEachChild(node, visit);
    block = outer;
  };
  visit(file);
  return { mutants, blocks };
}

function kindOf(node: ts.Node, replacement: string): Mutant['kind'] {
  if (ts.isStatement(node)) return 'statement';
  const was = node.getText();
  if (ts.isNumericLiteral(node) || was === 'true' || was === 'false') return 'constant';
  if (/^([<>]=?|[=!]==)$/.test(was)) return 'comparison';
  const isNegation = ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken;
  return isNegation || ['true', 'false', '&&', '||'].includes(replacement) ? 'condition' : 'calculation';
}

function isNamed(node: ts.Node): node is ts.NamedDeclaration {
  if (ts.isVariableDeclaration(node)) return ts.isSourceFile(node.parent.parent.parent);
  return ts.isFunctionDeclaration(node) || ts.isClassElement(node);
}

export function mutated(text: string, { start, end, replacement }: Mutant): string {
  return text.slice(0, start) + replacement + text.slice(end);
}

/** Adds a call to the beginning of every block of the text. The call records `PATH BLOCK` as entered. */
export function probed(path: string, text: string, { blocks }: Mutations): string {
  let out = text;
  for (let block = blocks.length - 1; block > 0; block--) {
    const at = blocks[block] as number;
    out = `${out.slice(0, at)} (globalThis as never as { entered: Set<string> }).entered.add(${JSON.stringify(`${path} ${block}`)}); ${out.slice(at)}`;
  }
  return out;
}
