import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import ts from 'typescript';
import { readDocExamples, root } from './examples.ts';

/** Compiles the examples at their stated paths, against the real sources and with the project's compiler options. */
function compile(files: ReturnType<typeof readDocExamples>): readonly ts.Diagnostic[] {
  const config = ts.readConfigFile(`${root}tsconfig.json`, (path) => ts.sys.readFile(path));
  const { options } = ts.parseJsonConfigFileContent(config.config, ts.sys, root);
  // Resolve the package name that other programs import.
  options.paths = { 'chaos-orchestrator': [`${root}src/index.ts`] };
  const host = ts.createCompilerHost({ ...options, noEmit: true });
  const fileExists = host.fileExists.bind(host);
  const getSourceFile = host.getSourceFile.bind(host);
  host.fileExists = (path) => files.has(path) || fileExists(path);
  // The folder of a new plug-in does not exist on disk.
  delete host.directoryExists;
  host.getSourceFile = (path, languageVersion, ...rest) => {
    const example = files.get(path);
    return example === undefined
      ? getSourceFile(path, languageVersion, ...rest)
      : ts.createSourceFile(path, example.text, languageVersion, true);
  };
  const program = ts.createProgram([...files.keys()], { ...options, noEmit: true }, host);
  return [...files.keys()].flatMap((path) => {
    const source = program.getSourceFile(path);
    return [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)];
  });
}

describe('the code in docs/', () => {
  // Example tests are run by examples-contract.test.ts instead.
  const files = new Map([...readDocExamples()].filter(([path]) => !path.endsWith('.test.ts')));

  it('compiles against the real sources', () => {
    const errors = compile(files).map((diagnostic) => {
      const path = diagnostic.file?.fileName ?? '';
      const message = ts.flattenDiagnosticMessageText(diagnostic.messageText, '\n');
      const { line } = diagnostic.file?.getLineAndCharacterOfPosition(diagnostic.start ?? 0) ?? {
        line: 0,
      };
      return `${files.get(path)?.page ?? '?'}: ${path.slice(root.length)}:${line + 1}: ${message}`;
    });
    assert.deepEqual(errors, []);
  });

  it('does not shadow a real file', () => {
    assert.deepEqual(
      [...files.keys()].filter((path) => existsSync(path)),
      [],
    );
  });

  for (const topic of ['a-fault', 'an-observer', 'a-probe', 'a-database-client', 'a-service', 'a-driver']) {
    it(`has a page that builds ${topic.replaceAll('-', ' ')} from scratch`, () => {
      const pages = [...files.values()].map(({ page }) => page);
      assert(pages.includes(`docs/contributing/writing-${topic}.md`));
    });
  }
});
