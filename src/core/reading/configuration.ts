import type * as Jsonc from 'jsonc-parser';
import sax from 'sax';
import * as toml from 'smol-toml';
import type * as Yaml from 'yaml';
import { tryOrUndefined } from '../kernel/thrown.js';
import { loadPackage } from '../modules/load-package.js';

/** The names of files that mostly hold settings. */
export const CONFIGURATION =
  /\.(ya?ml|json[c5]?|toml|xml|properties|ini|conf|cfg|cnf|config|hcl|env)$|(^|\/)\.env\b[^/]*$/;

/**
 * Reads another program's configuration as lists and mappings of strings, as far as it is well-formed. The format
 * follows from the file's name, or else from its text.
 *
 * @returns undefined if the text is no configuration
 */
export function parseConfiguration(path: string, content: string): unknown {
  const text = content.replace(/^(\uFEFF|ï»¿)/, '');
  const parsed = (parse: (text: string) => unknown): unknown => tryOrUndefined(() => withStrings(parse(text)));
  if (/\.ya?ml(\.\w+)?$/.test(path)) return parsed(parseYaml) ?? parseLines(text);
  if (/\.toml(\.\w+)?$/.test(path)) return parsed(parseToml) ?? parseLines(text);
  if (/\.json[c5]?$/.test(path) || /^\s*(\{|\[\s*[{"])/.test(text)) return parsed(parseJson);
  if (/^\s*<[?!\w]/.test(text)) return spellingsOfXml(text).map(parseXml);
  // Such a name says nothing about the format: `mongod.conf` is YAML, and `influxdb.conf` TOML.
  const isYaml = /^[\w.-]+:(\s|$)/m.test(text) && !text.startsWith('#!');
  if (CONFIGURATION.test(path)) return [parseLines(text), isYaml ? parsed(parseYaml) : parsed(parseToml)];
  return isYaml && !/\.\w+$/.test(path) ? parsed(parseYaml) : undefined;
}

/** It throws for a value that contains itself, as one of YAML may. */
function withStrings(data: unknown): unknown {
  return JSON.parse(JSON.stringify(data, (_, value) => (/^(number|bigint)$/.test(typeof value) ? `${value}` : value)));
}

function parseYaml(text: string): unknown {
  const options = { schema: 'failsafe', uniqueKeys: false, logLevel: 'silent' } as const;
  const documents = loadPackage<typeof Yaml>('yaml').parseAllDocuments(text, options);
  return documents.map((document) => document.toJS());
}

function parseToml(text: string): unknown {
  return toml.parse(text, { integersAsBigInt: true });
}

function parseJson(text: string): unknown {
  return loadPackage<typeof Jsonc>('jsonc-parser').parse(text, [], { allowTrailingComma: true });
}

/** INI, Java's properties and files of variables. A name may come twice, so each setting is a mapping of its own. */
function parseLines(text: string): unknown {
  let section = '';
  return text
    .replace(/\\\r?\n[ \t]*/g, '')
    .split(/\r?\n/)
    .flatMap((line) => {
      section = /^\s*\[+([^\]]+)\]/.exec(line)?.[1] ?? section;
      const [, name, rest = ''] =
        /^[ \t-]*(?:export )?([\w.-]+)(?:[ \t]*[:=][ \t]*|[ \t]+(?![:=]))([^\s[{].*)/.exec(line) ?? [];
      const value = /^(["'])(.*)\1/.exec(rest)?.[2] ?? rest.replace(/\s[#;].*/, '').trim();
      return name === undefined ? [] : [{ [section]: { [name]: value } }];
    });
}

/** CDATA, a comment or declaration, a `<` that begins no tag, and a `&` with the entity that it may begin. */
const XML_MARKUP =
  /(<!\[CDATA\[.*?\]\]>)|(<!--.*?-->|<[?!][^<>]*>)|<(?!\/?[^\s<>/"'](?:[^<>"']|"[^"]*"|'[^']*')*>)|&(#?\w+;)?/gs;

/**
 * The text as its program reads it, and one that keeps its entities as they are spelled. Stray markup is escaped in both,
 * because a parser would lose what follows it.
 */
function spellingsOfXml(text: string): string[] {
  const escaped = (keepsEntities: boolean): string =>
    text.replace(XML_MARKUP, (found: string, literal?: string, remark?: string, entity = '') => {
      if (literal || remark) return literal ?? '';
      return found === '<' ? '&lt;' : entity && !keepsEntities ? found : `&amp;${entity}`;
    });
  return [...new Set([escaped(false), escaped(true)])];
}

type XmlElement = [fields: Record<string, string>, ...children: unknown[]];

/** Deeper elements count as part of the one at this level. */
const MOST_XML_LEVELS = 100;

/** An element becomes its name with a list: its attributes and text as one mapping, and then its children. */
function parseXml(text: string): unknown {
  const top = { element: [{}] as XmlElement, text: '' };
  const open = [top];
  const innermost = () => open[MOST_XML_LEVELS] ?? open.at(-1) ?? top;
  const parser = sax.parser(true);
  parser.onerror = () => parser.resume();
  parser.ontext = parser.oncdata = (part) => {
    (open.at(-1) ?? top).text += part;
  };
  parser.onopentag = ({ name, attributes }) => {
    const element: XmlElement = [{ ...(attributes as Record<string, string>) }];
    innermost().element.push({ [name]: element });
    open.push({ element, text: '' });
  };
  parser.onclosetag = (name) => {
    const { element, text } = open.pop() ?? top;
    if (text.trim()) element[0].value = text.trim();
    // Hadoop and others write `<name>` and `<value>` as elements.
    if (/^(name|key|value)$/.test(name) && element[0].value) innermost().element[0][name] = element[0].value;
  };
  // The outer element closes what a damaged file leaves open.
  parser.write(`<assay:file>${text}</assay:file>`).close();
  return top.element;
}
