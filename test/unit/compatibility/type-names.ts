import { join } from 'node:path';
import ts from 'typescript';
import { FOREIGN_EXPORTS, modulesOf, type Names } from './public-names.js';

/** The types and classes that a checkout of Assay exports, with the fields that Assay declares for them. */
export function typeNames(root: string): Names {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent({ ...config, include: [] }, ts.sys, root);
  const modules = modulesOf(root);
  const program = ts.createProgram({ rootNames: modules.map(({ source }) => source), options });
  const checker = program.getTypeChecker();
  const isPublic = (declaration: ts.Declaration): boolean =>
    !declaration.getSourceFile().isDeclarationFile &&
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Private);
  const names: Names = {};
  for (const { name: module, source } of modules) {
    const symbol = checker.getSymbolAtLocation(program.getSourceFile(source) as ts.SourceFile);
    const types: string[] = [];
    for (const exported of symbol ? checker.getExportsOfModule(symbol) : []) {
      const declared = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (!(declared.flags & ts.SymbolFlags.Type) || FOREIGN_EXPORTS.includes(exported.name)) continue;
      types.push(exported.name);
      names[`${module} ${exported.name}`] = checker
        .getPropertiesOfType(checker.getDeclaredTypeOfSymbol(declared))
        .filter(({ name, declarations }) => /^[a-z]\w*$/i.test(name) && declarations?.some(isPublic))
        .map(({ name }) => name);
    }
    names[module] = types;
  }
  return names;
}
