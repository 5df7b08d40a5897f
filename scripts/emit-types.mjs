// Emits the type declarations of the library: src/index.ts, and the modules that its declarations refer to.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import ts from 'typescript';

/**
 * It does not check the types, which would take most of the time. `npm run check:types` does that.
 * @returns {string[]} the files, relative to dist/
 */
export function emitTypes(root) {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
  const sources = new Set([join(root, 'src', 'index.ts')]);
  const program = ts.createProgram([...sources], { ...options, emitDeclarationOnly: true, noCheck: true });
  const files = [];
  // The iteration also visits the sources that are added during the loop.
  for (const source of sources) {
    const { diagnostics } = program.emit(program.getSourceFile(source), (path, text) => {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
      files.push(relative(options.outDir, path));
      for (const { fileName } of ts.preProcessFile(text).importedFiles) {
        if (fileName.startsWith('.')) sources.add(join(dirname(source), fileName.replace(/\.js$/, '.ts')));
      }
    });
    if (diagnostics.length > 0) throw new Error(ts.formatDiagnostics(diagnostics, ts.createCompilerHost(options)));
  }
  return files;
}
