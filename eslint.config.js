// @ts-check
import tseslint from 'typescript-eslint';

/** Only entry points and the outer layers may access `process`. All other code receives its inputs as parameters. */
const processAccess = ['exit', 'env', 'stdout', 'stderr', 'stdin', 'argv'].map((property) => ({
  object: 'process',
  property,
  message:
    'Only programs (src/cli, src/experiment/kernel, *-main.ts) touch the process; take it as a parameter.',
}));

const spreadIntoMinMax = {
  selector: "CallExpression[callee.object.name='Math'] > SpreadElement",
  message: 'Use minOf or maxOf. Spreading a long list into arguments overflows the stack.',
};

export default tseslint.config(
  { ignores: ['dist/', 'coverage/', 'reports/', 'node_modules/', 'labs/', '**/*.d.{ts,mts}'] },
  ...tseslint.configs.strictTypeChecked,
  {
    languageOptions: {
      parserOptions: {
        project: ['./tsconfig.json'],
        tsconfigRootDir: import.meta.dirname,
      },
    },
    rules: {
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      '@typescript-eslint/consistent-type-imports': 'error',
      '@typescript-eslint/restrict-template-expressions': [
        'error',
        { allowNumber: true, allowBoolean: true },
      ],
      '@typescript-eslint/no-unused-vars': [
        'error',
        { argsIgnorePattern: '^_', varsIgnorePattern: '^_' },
      ],
      // These rules only produce noise here.
      '@typescript-eslint/no-confusing-void-expression': 'off',
      '@typescript-eslint/no-non-null-assertion': 'off',
      '@typescript-eslint/unified-signatures': 'off',
      '@typescript-eslint/no-unnecessary-type-parameters': 'off',
      '@typescript-eslint/no-invalid-void-type': 'off',
      'no-console': 'error',
      'no-restricted-properties': ['error', ...processAccess],
    },
  },
  {
    files: [
      'src/api/**',
      'src/cli/**',
      'src/orchestration/remote/**',
      'src/orchestration/queue/worker/job-main.ts',
      'src/orchestration/runner/**',
      'src/experiment/kernel/**',
      'src/experiment/engine/{engine-main,lab-main,trial-main,engine,runner-channel}.ts',
      'src/lab/image/store-main.ts',
      'src/lab/drivers/containerlab/build-images-main.ts',
      'src/lab/undo/watchdog-main.ts',
      'src/base/linux/syscall/namespaces.ts',
    ],
    rules: { 'no-restricted-properties': 'off' },
  },
  { files: ['src/**'], rules: { 'no-restricted-syntax': ['error', spreadIntoMinMax] } },
  {
    // Time must come from the lab clock and randomness from the seed, never from the machine.
    files: [
      'src/{base/text,model,input/scenario,lab/wire,plugins,results}/**',
      'src/experiment/{plan,run-file,engine}/**',
    ],
    rules: {
      'no-restricted-syntax': [
        'error',
        spreadIntoMinMax,
        {
          selector: "CallExpression[callee.object.name='Math'][callee.property.name='random']",
          message: 'Derive random numbers from the seed.',
        },
        {
          selector: "CallExpression[callee.object.name='Date'][callee.property.name='now']",
          message: 'Use the lab clock.',
        },
      ],
    },
  },
  {
    files: ['src/**/page/**'],
    languageOptions: { parserOptions: { project: ['./src/**/page/tsconfig.json'] } },
  },
  {
    // Tests are not type-checked, but floating promises are still errors: an assertion that is not awaited cannot fail.
    files: ['test/**', 'bench/**'],
    languageOptions: { parserOptions: { project: ['./test/tsconfig.json'] } },
    rules: {
      ...tseslint.configs.disableTypeChecked.rules,
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/no-explicit-any': 'off',
      'no-console': 'off',
      'no-restricted-properties': 'off',
    },
  },
  {
    files: ['**/*.js', '**/*.mjs', '**/*.cjs'],
    ...tseslint.configs.disableTypeChecked,
    rules: {
      ...tseslint.configs.disableTypeChecked.rules,
      'no-console': 'off',
      'no-restricted-properties': 'off',
    },
  },
);
