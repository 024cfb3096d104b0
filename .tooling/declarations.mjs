// Writes the package's types into `dist/`: the declarations of its `exports`, and those that they import. `tsc` would
// write one for every source, and users can reach few of them.
import { dirname, resolve } from 'node:path';
import ts from 'typescript';
import { PUBLIC_MODULES } from './modules.mjs';

const { config } = ts.readConfigFile('tsconfig.json', ts.sys.readFile);
const { options } = ts.parseJsonConfigFileContent(config, ts.sys, resolve('.'), {}, resolve('tsconfig.json'));
const needed = new Set(Object.values(PUBLIC_MODULES).map((file) => resolve(file)));
const program = ts.createProgram([...needed], { ...options, allowJs: false, noCheck: true, emitDeclarationOnly: true });

for (const file of needed) {
  const source = program.getSourceFile(file);
  if (source === undefined) throw new Error(`A declaration imports ${file}, which is no source of the package.`);
  const { diagnostics } = program.emit(source, (path, text) => {
    ts.sys.writeFile(path, text);
    for (const { fileName } of ts.preProcessFile(text).importedFiles)
      if (fileName.startsWith('.')) needed.add(resolve(dirname(file), fileName.replace(/\.js$/, '.ts')));
  });
  if (diagnostics.length > 0) throw new Error(ts.formatDiagnostics(diagnostics, ts.createCompilerHost(options)));
}
