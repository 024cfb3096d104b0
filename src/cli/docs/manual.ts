import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../backends/package-files.js';
import { OTHER_WORDS } from './other-words.js';

/** A part of the manual that `assay docs NAME` prints. */
export interface Topic {
  readonly names: readonly string[];
  readonly kind: 'chapter' | 'section' | 'entry';
  /** The Markdown file, relative to the package's folder. */
  readonly source: string;
  /** Markdown. */
  readonly text: string;
}

const FOLDER = 'src/manual';
/** The name of the manual's first page. */
export const CONTENTS_TOPIC = 'contents';

/** A heading with its text, up to the next heading of the same or a higher level. */
const SECTIONS = [/^## (.+)\n[\s\S]*?(?=^## |(?![\s\S]))/gm, /^### (.+)\n[\s\S]*?(?=^###? |(?![\s\S]))/gm];
/** An item of a list that defines names: "- `stale-read`: …" or "- **seed**: …". */
const ITEM = /^- ((?:(?:`[^`]+`|\*\*[^*]+\*\*)(?:, )?)+):.*(?:\n {2}.*)*/gm;
/** A row of a table that begins with one name or several. */
const ROW = /^\| ((?:`\w[^`]*`(?:, )?)+) \|.*/gm;
/** A name that a sentence defines in passing: "no id is returned twice (`repeated-id`)". */
const ASIDE = /\(`([\w-]+)`\)/g;

/** All chapters, sections and entries of the manual, in its order. None if the installation was stripped of its docs. */
export function readManual(): Topic[] {
  const folder = join(packageFolder(), FOLDER);
  if (!existsSync(folder)) return [];
  const files = readdirSync(folder).filter((file) => file.endsWith('.md'));
  return files.sort().flatMap((file) => topicsOf(file, readFileSync(join(folder, file), 'utf8')));
}

function topicsOf(file: string, text: string): Topic[] {
  const source = `${FOLDER}/${file}`;
  const name = file === 'README.md' ? CONTENTS_TOPIC : file.replace(/^\d+-|\.md$/g, '');
  const sections = SECTIONS.flatMap((pattern) => [...text.matchAll(pattern)]).map(([section, title = '']): Topic => {
    const asides = section.startsWith('###') ? [...section.matchAll(ASIDE)].map(([, aside = '']) => aside) : [];
    return { names: [...title.split(', '), ...asides].map(topicName), kind: 'section', source, text: section };
  });
  const entries = [...text.matchAll(ITEM), ...text.matchAll(ROW)].map(
    ([entry, names = '']): Topic => ({ names: names.split(', ').map(topicName), kind: 'entry', source, text: entry }),
  );
  return [{ names: [name], kind: 'chapter', source, text }, ...sections, ...entries];
}

/** The form in which names are compared: "Known failures" is `known-failures`. */
export function topicName(words: string): string {
  return words
    .toLowerCase()
    .replace(/[^\p{L}\p{N} -]/gu, '')
    .trim()
    .replace(/ +/g, '-');
}

/**
 * The chapter of that name, or else all sections and then all entries of that name. There may be several: `membership`
 * is a nemesis and a check.
 */
export function findTopics(topics: readonly Topic[], words: string): Topic[] {
  const named = (name: string) => topics.filter(({ names }) => names.includes(name));
  const name = topicName(words);
  // Fall back to a general entry: `name-steps` for the check of a user's specification, such as `paxos-steps`, and `G0`
  // for `G0-realtime`.
  const general = name.endsWith('-steps') ? 'name-steps' : name.replace(/-(realtime|process)$/, '');
  const found = named(name).length > 0 ? named(name) : named(OTHER_WORDS.get(name) ?? general);
  const ofKind = (wanted: Topic['kind']) => found.filter(({ kind }) => kind === wanted);
  return ofKind('chapter').length > 0 ? ofKind('chapter') : [...ofKind('section'), ...ofKind('entry')];
}
