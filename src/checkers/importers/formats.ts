import { AssayError } from '../../core/kernel/errors.js';
import { excerpt } from '../../core/reading/malformed.js';
import { EtcdImporter } from './etcd-operations.js';
import type { Importer, ImportOptions } from './importer.js';
import { JepsenMapImporter } from './jepsen-forms.js';
import { isJepsenLog, JepsenLogImporter } from './jepsen-log.js';

/** Formats of other tools. */
const IMPORTED = {
  'jepsen-edn': {
    title: 'EDN maps, as Jepsen, Knossos, Maelstrom and Porcupine write them',
    create: (file: string, options: ImportOptions): Importer => new JepsenMapImporter(file, 'edn', options),
  },
  'jepsen-log': {
    title: "lines of Jepsen's jepsen.log or history.txt",
    create: (file: string, options: ImportOptions): Importer => new JepsenLogImporter(file, options),
  },
  'elle-json': {
    title: 'JSON operations, as elle-cli reads them',
    create: (file: string, options: ImportOptions): Importer => new JepsenMapImporter(file, 'json', options),
  },
  'etcd-robustness': {
    title: "operations.json and watch.json of etcd's robustness tests",
    create: (file: string, options: ImportOptions): Importer => new EtcdImporter(file, options),
  },
} as const;

export type ImportedFormat = keyof typeof IMPORTED;
export type HistoryFormat = 'assay' | ImportedFormat;

/** Every format with its description. */
export const FORMATS: Readonly<Record<HistoryFormat, string>> = {
  assay: "Assay's own NDJSON events",
  'jepsen-edn': IMPORTED['jepsen-edn'].title,
  'jepsen-log': IMPORTED['jepsen-log'].title,
  'elle-json': IMPORTED['elle-json'].title,
  'etcd-robustness': IMPORTED['etcd-robustness'].title,
};

/** Creates the reader of one file of another tool. `file` is the name for messages. */
export function createImporter(format: ImportedFormat, file: string, options: ImportOptions = {}): Importer {
  return IMPORTED[format].create(file, options);
}

/**
 * Recognizes the format of a file by its first few thousand characters.
 *
 * @throws AssayError `bad-file` if the format is not known
 */
export function detectFormat(head: string, file: string): HistoryFormat {
  const start = head.replace(/^[\s\ufeff]+/, '');
  if (/^(\[\s*)?\{\s*"/.test(start)) return jsonFormat(start);
  // EDN starts with a map, a list or vector of maps (each possibly tagged), or a comment.
  if (/^([[(]\s*)?\{\s*[:}#]/.test(start) || /^([[(]\s*)?[#;]/.test(start) || /^[[(]\s*[;)\]]/.test(start)) {
    if (/^([[(]\s*)?(#[\w.:/-]*\s*[{([]|;|#_)/.test(start) || !start.startsWith('#')) return 'jepsen-edn';
  }
  if (isJepsenLog(head)) return 'jepsen-log';
  // The first line may be cut off or damaged, so look at the other lines too.
  if (/^[ \t]*\{"kind"\s*:/m.test(head)) return 'assay';
  if (/^[ \t]*\{\s*:/m.test(head)) return 'jepsen-edn';
  throw new AssayError(
    'bad-file',
    `${file} does not look like a history in a known format: ${excerpt(start)}`,
    `Known formats: ${Object.entries(FORMATS)
      .map(([name, title]) => `${name} (${title})`)
      .join(', ')}. If the file has one of these formats, name it with --format.`,
  );
}

function jsonFormat(start: string): HistoryFormat {
  // Decide by the keys of the first object. Only Assay's events have a `kind`.
  const first = start.slice(0, 2000);
  if (/"(ClientI[dD]|Input|Call|Responses|Events)"\s*:/.test(first)) return 'etcd-robustness';
  return /^\{[^}]*"kind"\s*:/.test(first) ? 'assay' : 'elle-json';
}
