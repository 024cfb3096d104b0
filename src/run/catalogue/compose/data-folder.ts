/** Where a server stores its data, as far as its service shows that. */
export interface DataFolder {
  readonly dataFolder: string | undefined;
  /** Whether no setting names the folder, or the settings and the volumes disagree. */
  readonly guessesDataFolder: boolean;
}

export const DATA_PATH_PATTERN = /data|db|stor(e|age)|state|raft|wal|\/var\/lib\//i;
export const NON_DATA_PATH_PATTERN =
  /(^|[/_.-])(logs?|conf(ig)?s?|etc|certs?|ssl|tls|secrets?|scripts?|src)($|[/_.-])|\.d$/i;

/** Marks a folder, or the option that names it, as holding something other than the server's state. */
const SECONDARY = /backup|dump|export|archive|cache|te?mp|meta|log|plugin/i;

/** An option or a variable that sets the data folder, and its value. */
const DATA_OPTION =
  /([\w.-]*(?:(?:data|database|store|storage|db)[-_.]?(?:dir|directory|path|folder)|pgdata))\s*[=: ]\s*["']?((?:\/[\w.-]+)+)/gi;

/**
 * @param settings the service's command, environment and files
 * @param volumes the folders at which writable volumes are mounted
 * @param shared those of them that hold its data only if a setting says so
 */
export function dataFolderOf(settings: string, volumes: readonly string[], shared: readonly string[] = []): DataFolder {
  const options = [...settings.matchAll(DATA_OPTION)].filter(([, name = '']) => !SECONDARY.test(name));
  const volumeOf = (path: string) =>
    volumes.filter((volume) => `${path}/`.startsWith(`${volume}/`)).sort((a, b) => b.length - a.length)[0];
  const named = [...new Set(options.flatMap(([, name = '', path = '']) => volumeOf(path) ?? folderOf(name, path)))];
  const [first] = named;
  if (first !== undefined) {
    const isPassedOver = !volumes.includes(first) && volumes.some(isNamedForData);
    return { dataFolder: first, guessesDataFolder: named.length > 1 || isPassedOver };
  }
  const [dataFolder] = volumes
    .filter((volume) => rank(volume) >= 0 && !shared.includes(volume))
    .sort((a, b) => rank(b) - rank(a));
  return { dataFolder, guessesDataFolder: true };
}

/** An option such as `--db-path` may name a file. A folder in its place would stop the server. */
function folderOf(option: string, path: string): string | never[] {
  return (/path$/i.test(option) ? path.replace(/\/[^/]*\.(db|sqlite3?|bolt|json|dat)$/, '') : path) || [];
}

export function isNamedForData(folder: string): boolean {
  return rank(folder) > 0;
}

function rank(folder: string): number {
  return (
    Number(DATA_PATH_PATTERN.test(folder)) -
    2 * Number(NON_DATA_PATH_PATTERN.test(folder)) -
    Number(/backup|dump/i.test(folder))
  );
}
