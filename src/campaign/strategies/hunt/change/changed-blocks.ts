// Finds the declarations that a hunk changes. It goes by indentation, which works in every language and with part of a file.
import type { ChangedBlock } from '../../../../results/store/change.js';

export interface Hunk {
  /** The number of its first line in the new version. */
  readonly newStart: number;
  /** Each begins with a space, `+` or `-`. */
  readonly lines: readonly string[];
  /** What follows its `@@`: the last line above it that is not indented. */
  readonly heading?: string | undefined;
}

interface Line {
  readonly sign: string;
  /** In the new version. A removed line has the number of the line after it. */
  readonly number: number;
  readonly indent: number;
  readonly code: string;
}

/** Attributes, directives and labels. Their indentation says nothing. */
const FLOATING = /^(#|\w+:$)/;

/** It belongs to the statement above it that has the same indentation. */
const CONTINUATION = /^([)\]{}>]|where\b)/;

/** A declaration that may have functions in it. */
const CONTAINER =
  /^(unsafe )?impl\b|^([\w@]+(\([^)]*\))?\s+)*((class|record)\s+\w+\s*[(<]|(class|interface|enum|object|trait|mod|namespace|struct|union|extern)\b[^(]*$)/;

/** A declaration whose lines are in no function of the program. */
const DATA =
  /^(type|var|const|import)\s+(\(|\w+(?!.*\) *\{$))|^(pub(\(\w+\))? )?(use |mod tests?\b)|^pub(\(\w+\))? (struct|enum) |^(package|#\s*include)\b/;

const FUNCTION = /^func\b|\bfn \w/;

const LONGEST_HEADING = 200;

/** Changes of comments and of white space count for nothing. Neither does a function that is removed as a whole. */
export function changedBlocksOf(hunk: Hunk): ChangedBlock[] {
  const all = linesOf(hunk);
  const [before, after] = ['+', '-'].map((other) => all.filter(({ sign }) => sign !== other)) as [Line[], Line[]];
  const changed = withoutReformatted(all);
  /** The changed declarations, and whether each may begin above the hunk. */
  const declarations = new Map<Line, boolean>();
  for (const side of [before, after]) {
    for (const [line, chain] of chainsOf(side)) {
      const declaration = changed.has(line) ? chain.find(({ code }) => !CONTAINER.test(code)) : undefined;
      if (!declaration || chain.some(({ indent, code }) => indent === 0 && DATA.test(code))) continue;
      const isInner = declaration.indent > 0 ? !FUNCTION.test(declaration.code) : CONTINUATION.test(declaration.code);
      const isOpen = isInner && declaration === chain[0];
      if (declaration.sign === '-' && !isOpen && !FLOATING.test(declaration.code)) continue;
      if (!declarations.has(declaration)) declarations.set(declaration, isOpen);
    }
  }
  return [...declarations].flatMap(([declaration, isOpen]) => {
    const heading = isOpen ? hunk.heading : declaration.code;
    if (heading && DATA.test(heading)) return [];
    // A removed line lay between two others, and the second may already be in the next function.
    const from = declaration.sign === '-' ? declaration.number - 1 : declaration.number;
    const to = declaration.sign === '-' ? from : lastLineOf(declaration, after);
    return {
      from,
      to,
      ...(isOpen && { isOpen }),
      ...(heading && (!isOpen || FUNCTION.test(heading)) && { heading: heading.slice(0, LONGEST_HEADING) }),
    };
  });
}

/** The lines that have code. One that a new comment encloses counts as removed, and the reverse as added. */
function linesOf({ newStart, lines }: Hunk): Line[] {
  let next = newStart;
  // The stars of a comment stand one column further right than code does.
  const beginsInComment = /^.(\t*( {2})* )?\*(\s|\/|$)/.test(lines[0] ?? '');
  const inComment = { '-': beginsInComment, '+': beginsInComment };
  const all = lines.flatMap((text): Line | [] => {
    if (text.startsWith('\\')) return [];
    const number = text.startsWith('-') ? next : next++;
    const [old, now] = (['-', '+'] as const).map((side) => {
      if (text.startsWith(side === '-' ? '+' : '-')) return '';
      const rest = `${inComment[side] ? '/* ' : ''}${text.slice(1)}`.replace(/^(\s*\/\*.*?\*\/)+/, '').trim();
      inComment[side] = rest.startsWith('/*');
      return inComment[side] ? '' : rest.replace(/^\/\/.*|\s+\/\/[^"]*$/, '');
    });
    const [sign, code] = [old && now ? ' ' : old ? '-' : '+', now || old];
    if (!code || (sign === ' ' && FLOATING.test(code))) return [];
    return { sign, number, indent: text.slice(1).replaceAll('\t', '        ').search(/\S/), code };
  });
  const isFixed = ({ code }: Line): boolean => !FLOATING.test(code);
  return all.map((line, at) => {
    if (isFixed(line)) return line;
    const around = [all.slice(0, at).findLast(isFixed), all.slice(at).find(isFixed)];
    return { ...line, indent: Math.max(...around.map((each) => each?.indent ?? line.indent)) };
  });
}

/** The added and removed lines, but for the stretches in which both have the same code. */
function withoutReformatted(all: readonly Line[]): Set<Line> {
  const stretches: Line[][] = [[]];
  for (const line of all)
    if (line.sign !== ' ') stretches.at(-1)?.push(line);
    else if (stretches.at(-1)?.length) stretches.push([]);
  const codeOf = (lines: readonly Line[], wanted: string): string =>
    lines.map(({ sign, code }) => (sign === wanted ? code.replace(/\s/g, '') : '')).join('');
  const changed = stretches.filter((lines) => codeOf(lines, '+') !== codeOf(lines, '-')).flat();
  // A diff that adds a function may begin with the closing brace of the one above.
  return new Set(changed.filter(({ code }) => /\w/.test(code)));
}

/** For each line: the first lines of the statements that it lies in, from the outermost to its own. */
function chainsOf(side: readonly Line[]): [Line, readonly Line[]][] {
  let chain: Line[] = [];
  return side.map((line) => {
    const continues = CONTINUATION.test(line.code) && chain.some(({ indent }) => indent === line.indent);
    chain = chain.filter(({ indent }) => indent < line.indent || (continues && indent === line.indent));
    // It ends a statement whose beginning the hunk does not show.
    if (!continues && CONTINUATION.test(line.code)) return [line, [...chain, line]];
    if (!continues) chain.push(line);
    return [line, chain];
  });
}

function lastLineOf(declaration: Line, side: readonly Line[]): number {
  const below = side.slice(side.indexOf(declaration));
  const end = below.findIndex(
    ({ indent, code }, index) =>
      index > 0 && (indent < declaration.indent || (indent === declaration.indent && !CONTINUATION.test(code))),
  );
  return below.at(end < 0 ? -1 : end - 1)?.number ?? declaration.number;
}
