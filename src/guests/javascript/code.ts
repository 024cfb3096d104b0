/** All files of a program, without any host paths. */
export interface ProgramFiles {
  readonly hash: string;
  /** The first is the main module. */
  readonly files: readonly CodeFile[];
}

export interface CodeFile {
  /** Its path from the program's folder: `server.js`, `node_modules/ms/index.js`. */
  readonly name: string;
  readonly format: 'commonjs' | 'module' | 'json' | 'native';
  /** The source, with TypeScript types stripped. */
  readonly text: string;
  /** For each line of the text, its number in the TypeScript. Absent if they are the same. */
  readonly lines?: readonly number[];
  /** Why the file is not valid TypeScript. Loading the file throws this error. */
  readonly flaw?: string;
  /** For each specifier in the text, the index of its file in {@link ProgramFiles.files}; null if it resolves to no file. */
  readonly links: Readonly<Record<ImportKind, ReadonlyMap<string, number | null>>>;
}

/** A package may resolve to different files for `require` and `import`. */
export type ImportKind = 'require' | 'import';
