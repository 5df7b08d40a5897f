import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { createFileSystemLayer } from '@typescript/native/fs';
import { API, flattenDiagnosticMessage } from '@typescript/native/sync';
import { readDocExamples, root } from './examples.ts';

/**
 * Compiles the examples at their stated paths, against the real sources and with the project's compiler options.
 * The examples exist only in the compiler's memory.
 */
function findCompileErrors(files: ReturnType<typeof readDocExamples>): readonly string[] {
  const api = new API({ cwd: root });
  try {
    const config = {
      extends: './tsconfig.json',
      // Resolve the package name that other programs import.
      compilerOptions: { noEmit: true, paths: { 'chaos-orchestrator': ['./src/index.ts'] } },
      files: [...files.keys()],
      include: [],
    };
    const configPath = `${root}tsconfig.examples.json`;
    const fileSystem = createFileSystemLayer([
      [configPath, JSON.stringify(config)],
      ...[...files].map(([path, { text }]) => [path, text] as const),
    ]);
    const { program } = api
      .createSnapshot({ fileSystem, openProjects: [configPath] })
      .getConfiguredProject(configPath)!;
    return [...files].flatMap(([path, { page }]) =>
      [...program.getSyntacticDiagnostics(path), ...program.getSemanticDiagnostics(path)].map((diagnostic) => {
        const line = (diagnostic.startPosition?.line ?? 0) + 1;
        return `${page}: ${path.slice(root.length)}:${line}: ${flattenDiagnosticMessage(diagnostic, '\n')}`;
      }),
    );
  } finally {
    api.close();
  }
}

describe('the code in docs/', () => {
  // Example tests are run by examples-contract.test.ts instead.
  const files = new Map([...readDocExamples()].filter(([path]) => !path.endsWith('.test.ts')));

  it('compiles against the real sources @slow', () => {
    assert.deepEqual(findCompileErrors(files), []);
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
