import { mapSettings, secretsIn } from '../../core/secrets/plain-data.js';
import { secretsOfFile } from '../../core/secrets/secret-files.js';
import type { ComposeSettings } from '../../run/catalogue/compose/index.js';
import type { Project } from '../../run/catalogue/compose/project.js';
import { shellWords } from '../../run/catalogue/compose/shell-words.js';
import { literal, quoted, RawSource, urlFrom } from './literals.js';

/** Decides which values of a compose file an adapter may copy. For the others, it calls `assay/compose`. */
export class ComposeReferences {
  private isUsed = false;
  /** Each text that a variable has filled, whole and as the words of a command. */
  private readonly filled: ReadonlySet<string>;

  constructor(private readonly project: Project) {
    const texts = [...project.variables.filled];
    const commands = texts.flatMap((text) => shellWords(text)?.words.join('\0') || []);
    this.filled = new Set([...texts, ...commands]);
  }

  isCopyable(data: unknown): boolean {
    return !this.isFilled(data) && secretsIn(data).length === 0;
  }

  /** The value itself, or a call that gets it if it has a variable's value or a secret. */
  valueOrCall<Value>(value: Value, getter: keyof ComposeSettings, service: string, name?: string): Value | RawSource {
    const inherits = (getter === 'image' || getter === 'postStart') && this.absentOf(service, getter).length > 0;
    const isSecretFile = getter === 'file' && secretsOfFile(String(name), String(value)).length > 0;
    if (!inherits && !isSecretFile && this.isCopyable(name === undefined ? value : { [name]: value })) return value;
    this.isUsed = true;
    return new RawSource(`compose.${getter}(${[service, name ?? []].flat().map(quoted).join(', ')})`);
  }

  /** A call that gets the service's variables that have no value now, and may have one later. */
  callForAbsentVariables(service: string): RawSource | undefined {
    const names = this.absentOf(service, 'variables');
    if (names.length === 0) return undefined;
    this.isUsed = true;
    return new RawSource(`compose.variables(${quoted(service)}, [${names.map(quoted).join(', ')}])`);
  }

  private absentOf(service: string, part: 'variables' | 'image' | 'postStart'): string[] {
    return [...new Set(this.project.absentVariables.get(service)?.[part])];
  }

  /** What the calls need at the top of an adapter in `folder`. Ask after the last call has been made. */
  header(places: readonly string[], folder: string): { imports: string; declaration: string } | undefined {
    if (!this.isUsed) return undefined;
    const files = literal(
      places.map((path) => urlFrom(folder, path)),
      '',
    );
    const needs = [...this.project.variables.needed].sort();
    return {
      imports: "import { readCompose } from 'assay/compose';",
      declaration: `/** Variables and secrets stay in the compose file, in its files of variables, and in your shell. */
const compose = readCompose(${files}${needs.length > 0 ? `, ${literal({ needs }, '')}` : ''});`,
    };
  }

  /** It may say yes for an equal text without a variable. The call then gives that text. */
  private isFilled(data: unknown): boolean {
    const texts: string[] = [];
    let isFilled = false;
    mapSettings(data, ({ name, value }) => {
      texts.push(value);
      isFilled ||= this.filled.has(`${name}=${value}`);
      return value;
    });
    const words = `\0${texts.join('\0')}\0`;
    return isFilled || [...this.filled].some((text) => words.includes(`\0${text}\0`));
  }
}
