/** All files of a program. It holds no path of the machine. */
export interface Code {
  readonly hash: string;
  /** The first is the main module. */
  readonly files: readonly CodeFile[];
}

export interface CodeFile {
  /** Its path from the program's folder: `server.js`, `node_modules/ms/index.js`. */
  readonly name: string;
  readonly format: 'commonjs' | 'module' | 'json' | 'native';
  /** Without types. */
  readonly text: string;
  /** For each line of the text, its number in the TypeScript. Absent if they are the same. */
  readonly lines?: readonly number[];
  /** Why it is no valid TypeScript. It throws that when it is loaded. */
  readonly flaw?: string;
  /** For each specifier in the text, the index of its file; null if there is none. */
  readonly links: Readonly<Record<LinkKind, ReadonlyMap<string, number | null>>>;
}

/** A package may have different files for the two. */
export type LinkKind = 'require' | 'import';
