import { join, posix } from 'node:path';
import type { Command } from 'commander';
import { packageFolder } from '../../backends/package-files.js';
import { didYouMean } from '../../core/kernel/did-you-mean.js';
import { AssayError } from '../../core/kernel/errors.js';
import { loadCatalogue } from '../../run/catalogue/catalogue.js';
import { guessPluginNames } from '../../run/catalogue/named-plugins.js';
import { CONTENTS_TOPIC, findTopics, readManual, type Topic, topicName } from '../docs/manual.js';
import { mutantTopics } from '../docs/mutants.js';
import { pluginTopics, printedNameTopics } from '../docs/printed-names.js';
import { protocolRuleTopics } from '../docs/protocol-rules.js';
import { choiceFlag } from '../flags/typed-flags.js';
import { shortPath } from '../output/print-checks.js';
import type { Session } from '../session.js';

/** `assay docs [topic...]`: prints chapters of the manual, or the entry of any name that Assay prints. */
export function addDocsCommand(program: Command, session: Session): void {
  program
    .command('docs [topic...]')
    .addOption(
      choiceFlag(
        'plugins',
        'which of your plugins to load for a topic that the manual lacks (default: those whose file has that name in it)',
        ['none', 'all'],
      ),
    )
    .action(async (names: string[], { plugins }: { readonly plugins?: 'none' | 'all' }) => {
      const manual = readManual();
      if (manual.length === 0)
        throw new AssayError('not-found', `the manual is missing from ${packageFolder()}`, 'Install Assay again.');
      const written = [...manual, ...protocolRuleTopics(), ...mutantTopics()];
      const derived = printedNameTopics();
      // Several words may be one topic, such as "known failures".
      const whole = names.join(' ') || CONTENTS_TOPIC;
      const isKnown = (name: string): boolean => lookUp(written, derived, name).length > 0;
      const unloaded: string[] = [];
      if (!isKnown(whole) && !names.every(isKnown)) {
        // Loading a plugin runs the user's code, so a misspelt name loads none.
        const wanted = [whole, ...names.filter((name) => !isKnown(name))].map(topicName);
        const guessed = plugins === 'none' ? new Map<string, string[]>() : guessPluginNames(session.folder);
        const admits = (file: string): boolean =>
          plugins === 'all' || (guessed.get(file) ?? []).some((name) => wanted.includes(topicName(name)));
        const catalogue = await loadCatalogue(plugins === 'none' ? undefined : session.folder, admits);
        for (const { error } of catalogue.broken ?? []) session.note(`Skipped a plugin: ${error.message}`);
        derived.push(...pluginTopics(catalogue));
        for (const [file, [ofFile = '', inText = ofFile]] of guessed) if (!admits(file)) unloaded.push(inText);
      }
      const asked = isKnown(whole) ? [whole] : names;
      const found = asked.flatMap((name) => requireTopics(written, derived, name, unloaded));
      session.print(render([...new Set(found)]));
    });
}

/** A derived entry comes after the manual's own, and does not hide one that another word leads to. */
function lookUp(written: readonly Topic[], derived: readonly Topic[], name: string): Topic[] {
  const found = findTopics(written, name);
  return found.some(({ kind }) => kind === 'chapter') ? found : [...found, ...findTopics(derived, name)];
}

/** @param unloaded the likely names of the user's plugins that have no entry, because they were not loaded */
function requireTopics(
  written: readonly Topic[],
  derived: readonly Topic[],
  name: string,
  unloaded: readonly string[],
): Topic[] {
  const found = lookUp(written, derived, name);
  if (found.length > 0) return found;
  const all = new Set([...[...written, ...derived].flatMap(({ names }) => names), ...unloaded.map(topicName)]);
  const similar = didYouMean(topicName(name), all).replace(/;.*/, '.');
  throw new AssayError(
    'unknown-name',
    `the manual has no topic "${name}"`,
    `${similar} \`assay docs\` lists the chapters.${unloaded.length > 0 ? ' For a name that a plugin of yours computes, add --plugins all.' : ''}`,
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
