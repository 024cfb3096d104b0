interface Waiting {
  readonly node: string;
  readonly address: string;
  readonly program: string;
  /** A file with the program's symbols, if it has none itself. */
  readonly symbols: string | undefined;
  /** What gdb must be told before it connects. */
  readonly commands: readonly string[];
}

/** A `launch.json` for VS Code's C/C++ extension. Its lines begin with tabs, unlike the commands that are printed beside it. */
export function launchJson({ node, address, program, symbols, commands }: Waiting): string {
  const configuration = {
    name: `Assay: ${node}`,
    type: 'cppdbg',
    request: 'launch',
    program,
    cwd: process.cwd(),
    MIMode: 'gdb',
    miDebuggerServerAddress: address,
    // Otherwise the editor continues at once, and the moment is gone.
    stopAtConnect: true,
    setupCommands: commands.map((text) => ({ text })),
    // The editor loads `program` after its set-up, which would drop these symbols.
    ...(symbols && { postRemoteConnectCommands: [{ text: `-file-symbol-file ${JSON.stringify(symbols)}` }] }),
  };
  const fields = Object.entries(configuration).map(([name, value]) => `\t"${name}": ${JSON.stringify(value)}`);
  return `{ "version": "0.2.0", "configurations": [{\n${fields.join(',\n')}\n}] }`;
}
