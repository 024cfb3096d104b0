import { join, posix } from 'node:path';
import type { Command } from 'commander';
import { packageFolder } from '../../backends/package-files.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { CONTENTS_TOPIC, findTopics, readManual, type Topic, topicName } from '../docs/manual.js';
import { mutantTopics } from '../docs/mutants.js';
import { protocolRuleTopics } from '../docs/protocol-rules.js';
import { shortPath } from '../output/print-checks.js';
import type { Session } from '../session.js';

/** `assay docs [topic...]`: prints chapters of the manual, or the entries of checks, rules, mutants and words. */
export function addDocsCommand(program: Command, session: Session): void {
  program.command('docs [topic...]').action((names: string[]) => {
    const manual = readManual();
    if (manual.length === 0)
      throw new AssayError('not-found', `the manual is missing from ${packageFolder()}`, 'Install Assay again.');
    const topics = [...manual, ...protocolRuleTopics(), ...mutantTopics()];
    // Several words may be one topic, such as "known failures".
    const whole = names.join(' ') || CONTENTS_TOPIC;
    const asked = findTopics(topics, whole).length > 0 ? [whole] : names;
    const found = asked.flatMap((name) => requireTopics(topics, name));
    session.print(render([...new Set(found)]));
  });
}

function requireTopics(topics: readonly Topic[], name: string): Topic[] {
  const found = findTopics(topics, name);
  if (found.length > 0) return found;
  const all = new Set(topics.flatMap(({ names }) => names));
  const similar = didYouMean(topicName(name), all).replace(/;.*/, '.');
  throw new AssayError(
    'unknown-name',
    `the manual has no topic "${name}"`,
    `${similar} \`assay docs\` lists the chapters.`,
  );
}

/** Names the source once after each series of topics from one file. */
function render(topics: readonly Topic[]): string {
  return topics
    .flatMap((topic, index) =>
      topics[index + 1]?.source === topic.source ? [plain(topic)] : [plain(topic), `From ${pathOf(topic.source)}`],
    )
    .join('\n\n');
}

/** The text for a terminal, where links cannot be clicked: each becomes a command or a path. */
function plain({ text, source }: Topic): string {
  return text
    .replace(/^<!--.*-->\n+/gm, '')
    .replace(/!?\[([^\]]+)\]\(([^)\s]+)\)/g, (_, words: string, link: string) => `${words} (${targetOf(link, source)})`)
    .trim();
}

function targetOf(link: string, source: string): string {
  if (/^[a-z]+:/.test(link)) return link;
  const [file = '', heading] = link.split('#');
  if (!/^(\d+-.*\.md|README\.md|)$/.test(file)) return pathOf(posix.join(posix.dirname(source), file));
  return `assay docs ${heading ?? file.replace(/^\d+-|\.md$/g, '')}`;
}

function pathOf(file: string): string {
  return shortPath(join(packageFolder(), file));
}
