import { createHash } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { AssayError } from '../../core/kernel/errors.js';
import { readSource } from '../follow/read-source.js';
import { blanked, lineAt, type Sources, withoutComments } from './sources.js';

export interface ModelOptions {
  /** TLC's configuration. Default: the `.cfg` beside the module, if there is one. */
  readonly config?: string | undefined;
  /** Values of constants or definitions, in TLA+. They replace those of the configuration. */
  readonly constants?: Readonly<Record<string, string>> | undefined;
  readonly init?: string | undefined;
  readonly step?: string | undefined;
  /** These replace the configuration's invariants and properties. */
  readonly invariants?: readonly string[] | undefined;
  /**
   * A constant definition that TLC is to evaluate before all others. Until TLC has come to the definition that reads a
   * trace, it reads the whole file again for each use.
   */
  readonly evaluatedFirst?: string | undefined;
}

const SECTION =
  /"(?:[^"\\]|\\.)*"|\b(CONSTANTS?|(?:ACTION_)?CONSTRAINTS?|INVARIANTS?|INIT|NEXT|VIEW|SYMMETRY|SPECIFICATION|PROPERTY|PROPERTIES|ALIAS|POSTCONDITIONS?|CHECK_DEADLOCK|_PERIODIC|_RL_REWARD|_POSSIBLE)\b/g;
/** The sections that say what the behaviours are and what must hold. The others only shape a search. */
const OF_BEHAVIOURS = /^(CONSTANT|INIT|NEXT|SPECIFICATION|INVARIANT|PROPERT)/;
const OF_FORMULAS = /^(INVARIANT|PROPERT)/;
/** What a configuration can have as a value: numbers, strings, model values and sets of them. */
const PLAIN_VALUE = /^(?=\s*\S)(?:[\s\w{},]|"[^"\\]*")+$/;
const ASSIGNMENT_OR_BRACKET = /"(?:[^"\\]|\\.)*"|\b([\w!]+)\s*(?:\([^()]*\)\s*)?(=(?![<>=|])|<-)|<<|>>|[[\](){}]/g;
const STANDARD_SETS = ['Nat', 'Int', 'BOOLEAN', 'STRING'];
/** A module with one constant. TLC evaluates the constants of modules in the order in which they are extended. */
const FIRST = 'AssayFirst';

interface Section {
  readonly keyword: string;
  readonly text: string;
}

interface Assignment {
  readonly name: string;
  readonly start: number;
  readonly end: number;
  /** Undefined after `<-`. */
  readonly value: string | undefined;
}

/**
 * The module and the configuration that Assay writes for TLC. The module extends the user's, and adds only the values
 * of constants. Nothing of a trace is in either.
 */
export class GeneratedModel {
  readonly name: string;
  readonly module: string;
  readonly configuration: string;
  /** The user's configuration, if there is one. */
  readonly configFile: string | undefined;
  /** The names of the initial predicate and of the next-state relation, unless a formula has them. */
  readonly init: string | undefined;
  readonly step: string | undefined;
  /** The invariants and properties. */
  readonly checked: readonly string[];
  /** The constraints on states and on steps. */
  readonly constraints: readonly string[];
  readonly hasPostcondition: boolean;
  /** The first value of the user's configuration that TLC cannot read there. */
  readonly expression: { readonly line: number; readonly name: string; readonly value: string } | undefined;

  /**
   * @param use `search` keeps the bounds, the symmetry and the view of the configuration; `follow` drops them
   * @throws AssayError if the configuration cannot be read, or an option names something that the modules lack
   */
  constructor(
    readonly sources: Sources,
    options: ModelOptions,
    use: 'search' | 'follow',
  ) {
    const { constants = {}, invariants, evaluatedFirst } = options;
    const beside = join(sources.folder, `${sources.root}.cfg`);
    this.configFile = options.config ?? (existsSync(beside) ? beside : undefined);
    const given = sectionsOf(this.configFile ? readSource(this.configFile, 'Give the path of a .cfg file.') : '');
    const named = (keyword: string) => given.find((each) => each.keyword === keyword)?.text.split(/\s+/)[1];
    for (const name of [options.init, options.step, invariants, Object.keys(constants)].flat()) {
      if (name === undefined || sources.mentions(name)) continue;
      throw new AssayError('unknown-name', `${sources.file} has nothing called "${name}"`, 'Correct the name.');
    }
    for (const [name, value] of Object.entries(constants)) {
      if (tooLargeIn(value) === undefined) continue;
      const problem = `the constant ${name} has ${tooLargeIn(value)}, but TLC's integers have 32 bits`;
      throw new AssayError('bad-argument', problem, 'Set the constant to a smaller number.');
    }

    const isOpen = !named('SPECIFICATION') && !named('NEXT') && (use === 'follow' || !this.configFile);
    const isReplaced = isOpen || options.init !== undefined || options.step !== undefined;
    const hasParts = options.init || options.step || (sources.definitionOf('Init') && sources.definitionOf('Next'));
    const usesSpec = isOpen && !hasParts && sources.definitionOf('Spec') !== undefined;
    const fallback = (name: string) => (isReplaced && !usesSpec ? name : undefined);
    this.init = options.init ?? named('INIT') ?? fallback('Init');
    this.step = options.step ?? named('NEXT') ?? fallback('Next');

    const namesAfter = (keywords: RegExp) =>
      given.flatMap(({ keyword, text }) => (keywords.test(keyword) ? text.trim().split(/\s+/).slice(1) : []));
    this.checked = invariants ?? namesAfter(OF_FORMULAS);
    this.constraints = namesAfter(/CONSTRAINT/);
    this.hasPostcondition = namesAfter(/^(POSTCONDITION|_POSSIBLE)/).length > 0;

    const isDropped = (keyword: string) =>
      keyword === 'ALIAS' ||
      (use === 'follow' && keyword !== '' && !OF_BEHAVIOURS.test(keyword)) ||
      (isReplaced && /^(INIT|NEXT|SPECIFICATION)$/.test(keyword)) ||
      (invariants !== undefined && OF_FORMULAS.test(keyword));
    // Blank what is dropped, so that TLC's messages have the lines of the user's file.
    const kept = given.map(({ keyword, text }) => {
      if (isDropped(keyword)) return blanked(text);
      return keyword.startsWith('CONSTANT') ? Object.keys(constants).reduce(withoutConstant, text) : text;
    });
    this.expression = expressionIn(kept);
    const computed = Object.entries(constants).filter(([name, value]) => !isPlain(name, value, sources));
    const assignments = Object.entries(constants).map(([name, value]) =>
      isPlain(name, value, sources) ? `CONSTANT ${name} = ${value}` : `CONSTANT ${name} <- Given_${name}`,
    );
    this.configuration = [
      kept.join(''),
      ...assignments,
      ...(evaluatedFirst ? [`CONSTANT ${FIRST}Value <- ${evaluatedFirst}`] : []),
      ...(isReplaced ? [usesSpec ? 'SPECIFICATION Spec' : `INIT ${this.init} NEXT ${this.step}`] : []),
      ...(invariants ?? []).map((name) => `INVARIANT ${name}`),
      '',
    ].join('\n');

    const definitions = computed.map(([name, value]) => `Given_${name} == ${value}\n`).join('');
    const extended = [
      ...(evaluatedFirst ? [FIRST] : []),
      sources.root,
      ...(/\.\.|[-+*]|\b(Nat|Int)\b/.test(definitions) ? ['Integers'] : []),
      ...(definitions.includes(':>') ? ['TLC'] : []),
    ];
    const hash = createHash('sha256').update(
      [resolve(sources.file), sources.text, this.configuration, definitions].join(),
    );
    this.name = `Assay${hash.digest('hex').slice(0, 12)}`;
    this.module = `---- MODULE ${this.name} ----\nEXTENDS ${extended.join(', ')}\n${definitions}====\n`;
  }

  /** Writes the files. Returns the folders in which TLC is to look for modules. */
  writeTo(folder: string, libraries: readonly string[]): string[] {
    for (const [module, text] of this.sources.recoded) writeFileSync(join(folder, `${module}.tla`), text);
    writeFileSync(join(folder, `${FIRST}.tla`), `---- MODULE ${FIRST} ----\nCONSTANT ${FIRST}Value\n====\n`);
    writeFileSync(join(folder, `${this.name}.tla`), this.module);
    writeFileSync(join(folder, `${this.name}.cfg`), this.configuration);
    return [folder, resolve(this.sources.folder), ...libraries];
  }
}

/** Splits a configuration at its keywords. What stands before the first has the keyword ''. */
function sectionsOf(configuration: string): Section[] {
  const text = withoutComments(configuration);
  const found = [...text.matchAll(SECTION)].flatMap(({ 1: keyword, index }) => (keyword ? { keyword, index } : []));
  const starts = [{ keyword: '', index: 0 }, ...found];
  return starts.map(({ keyword, index }, position) => ({
    keyword,
    text: text.slice(index, starts[position + 1]?.index),
  }));
}

/** Splits a section of constants. An assignment ends where the next begins, so its value may be any expression. */
function assignmentsOf(section: string): Assignment[] {
  let depth = 0;
  const starts = [...section.matchAll(ASSIGNMENT_OR_BRACKET)].filter(({ 0: token, 1: name }) => {
    depth += Number(/^([[({]|<<)$/.test(token)) - Number(/^([\])}]|>>)$/.test(token));
    return name !== undefined && depth === 0;
  });
  return starts.map(({ 0: head, 1: name = '', 2: sign, index: start }, index) => {
    const end = starts[index + 1]?.index ?? section.length;
    const value = section.slice(start + head.length, end).replace(/^\s*\[\s*\w+\s*\](?=\s*\S)/, '');
    return { name, start, end, value: sign === '=' ? value.trim() : undefined };
  });
}

/** Blanks `name = value` or `name <- Other` in a section of constants. */
function withoutConstant(section: string, name: string): string {
  const { start = 0, end = 0 } = assignmentsOf(section).find((each) => each.name === name) ?? {};
  return section.slice(0, start) + blanked(section.slice(start, end)) + section.slice(end);
}

/** The first value in the sections of a configuration that TLC cannot read there. */
function expressionIn(sections: readonly string[]): GeneratedModel['expression'] {
  for (const [index, section] of sections.entries()) {
    for (const { name, start, value } of /^CONSTANT/.test(section) ? assignmentsOf(section) : []) {
      if (value === undefined || (PLAIN_VALUE.test(value) && tooLargeIn(value) === undefined)) continue;
      const before = sections.slice(0, index).join('') + section.slice(0, start);
      if (value !== '') return { name, value: value.replace(/\s+/g, ' '), line: lineAt(before, before.length) };
    }
  }
  return undefined;
}

/** A number in an expression that is none of TLC's integers. */
function tooLargeIn(value: string): string | undefined {
  return value.match(/"(?:[^"\\]|\\.)*"|\w+/g)?.find((word) => /^\d+$/.test(word) && Number(word) >= 2 ** 31);
}

/** Whether a configuration can have the value. A name in it is a model value, unless it alone names a definition. */
function isPlain(name: string, value: string, sources: Sources): boolean {
  if (!PLAIN_VALUE.test(value) || /\w\s+[\w{]/.test(value.replace(/"[^"]*"/g, '""'))) return false;
  const word = /^\s*([a-z]\w*)\s*$/i.exec(value)?.[1];
  return word === undefined || word === name || !(STANDARD_SETS.includes(word) || sources.definitionOf(word));
}
