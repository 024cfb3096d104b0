import { createRequire } from 'node:module';
import type { Document, YAMLError } from 'yaml';
import type { z } from 'zod';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { readText } from '../../../core/reading/read-text.js';
import { interpolate, type Variables } from './interpolation.js';

/** One document of a compose file, with its anchors resolved and its variables replaced. */
export interface YamlDocument {
  readonly content: unknown;
  /** The keys tagged `!reset` or `!override`, whose values from earlier definitions are discarded. */
  readonly cleared: readonly (readonly string[])[];
  /** @throws AssayError `bad-file` with the line, if the value at these keys does not match the schema */
  parse<Schema extends z.ZodType>(schema: Schema, value: unknown, keys?: readonly string[]): z.output<Schema>;
}

/**
 * The limit on YAML aliases. It is enough for any real file, but stops one that expands exponentially through nested
 * aliases.
 */
const MOST_ALIASES = 10_000;

/** Loaded on demand, because every command loads the system `compose`. */
function yaml(): typeof import('yaml') {
  return createRequire(import.meta.url)('yaml');
}

/**
 * The documents of a file, without the empty ones. Compose reads them as if each were a file.
 *
 * @throws AssayError `bad-file`
 */
export function readYaml(path: string, variables: Variables): YamlDocument[] {
  const { isScalar, LineCounter, parseAllDocuments } = yaml();
  const lineCounter = new LineCounter();
  const text = readText(path).replace(/\r\n?/g, '\n');
  const documents = parseAllDocuments(text, {
    merge: true,
    intAsBigInt: true,
    prettyErrors: false,
    logLevel: 'error',
    lineCounter,
  });
  const placeOf = (offset = 0) => `${path}, line ${lineCounter.linePos(offset).line}`;
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error) throw new AssayError('bad-file', `${placeOf(error.pos[0])}: ${error.message}`, wayOutOf(error, text));
  return documents
    .filter(({ contents }) => !isScalar(contents) || contents.value !== null)
    .map((document) => readDocument(document, variables, path, placeOf));
}

function readDocument(
  document: Document,
  variables: Variables,
  path: string,
  placeOf: (offset?: number) => string,
): YamlDocument {
  const { isNode, isScalar, visit } = yaml();
  const cleared = takeTags(document);
  visit(document, {
    Scalar(role, scalar) {
      // Read a number with a leading zero as octal, because Compose follows YAML 1.1 in this.
      if (typeof scalar.value === 'bigint' && /^0[0-7]+$/.test(scalar.source ?? ''))
        scalar.value = BigInt(`0o${scalar.source}`);
      if (role === 'key' || typeof scalar.value !== 'string') return;
      scalar.value = interpolate(scalar.value, variables, placeOf(scalar.range?.[0]));
    },
  });
  function placeAt(keys: readonly PropertyKey[]): string {
    const node = document.getIn(keys, true);
    if (!isNode(node)) return keys.length === 0 ? path : placeAt(keys.slice(0, -1));
    return isScalar(node) || keys.length > 0 ? placeOf(node.range?.[0]) : path;
  }
  let content: unknown;
  try {
    content = document.toJS({ maxAliasCount: MOST_ALIASES });
  } catch (cause) {
    throw new AssayError(
      'bad-file',
      `${path}: ${messageOf(cause)}`,
      'Correct the YAML anchors and aliases in the file.',
      { cause },
    );
  }
  return {
    content,
    cleared,
    parse(schema, value, keys = []) {
      const result = schema.safeParse(value);
      if (result.success) return result.data;
      const { path: below = [], message } = result.error.issues[0] ?? {};
      const at = [...keys, ...below];
      const what = `${placeAt(at)}: ${at.join('.') || 'the file'}: ${message}`;
      throw new AssayError('bad-file', what, 'Correct the YAML. `docker compose config` checks the whole file.');
    },
  };
}

/** Finds the keys that are tagged `!reset` or `!override`, also through aliases, and removes what is tagged `!reset`. */
function takeTags(document: Document): (readonly string[])[] {
  const { isAlias, isMap, isNode, isScalar, isSeq, visit } = yaml();
  const found = new Map<unknown, (readonly string[])[]>();
  const resets = new Set<unknown>();
  function keysIn(given: unknown): (readonly string[])[] {
    const node = isAlias(given) ? given.resolve(document) : given;
    if (!isNode(node)) return [];
    if (node.tag === '!reset') resets.add(given);
    if (node.tag === '!reset' || node.tag === '!override') return [[]];
    if (found.has(node)) return found.get(node) ?? [];
    // Marks the node, so that an alias inside its own anchor ends here.
    found.set(node, []);
    // Compose clears nothing for a tag in a list, not even in the list of `<<: [*a, *b]`.
    if (isSeq(node)) node.items.forEach(keysIn);
    const keys = (isMap(node) ? node.items : []).flatMap(({ key, value }) =>
      keysIn(value).map((below) => (isScalar(key) && key.source === '<<' ? below : [String(key), ...below])),
    );
    found.set(node, keys.slice(0, MOST_ALIASES));
    return keys;
  }
  const cleared = keysIn(document.contents);
  visit(document, {
    Pair: (_, { value }) => (resets.has(value) ? visit.REMOVE : undefined),
    Node: (_, node) => (resets.has(node) ? visit.REMOVE : undefined),
  });
  return cleared;
}

function wayOutOf({ code, pos }: YAMLError, text: string): string {
  if (text.includes('\u00a0'))
    return 'The file has a no-break space (U+00A0), as text copied from web pages often does. Replace it with a plain space.';
  if (/^```/m.test(text)) return 'Remove the lines of Markdown that begin with ```.';
  const line = text.slice(text.lastIndexOf('\n', pos[0] - 1) + 1);
  const hasTab = code === 'TAB_AS_INDENT' || /^ *\t/.test(line);
  return hasTab ? 'Indent with spaces: YAML allows no tabs there.' : 'Correct the YAML.';
}
