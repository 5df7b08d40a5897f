type Environment = Readonly<Record<string, string>>;

/** An interpreter with a buffer of its own, which it uses unless its output is a terminal. */
interface Interpreter {
  readonly executable: RegExp;
  readonly isUnbuffered: (env: Environment, argv: readonly string[]) => boolean;
}

/** `-M5` is `use 5`. The statement after it turns the buffer off. */
const PERL_OPTION = '-M5;$|=1';

export const INTERPRETERS: readonly Interpreter[] = [
  {
    executable: /^(?:python|pypy)[\d.]*$/u,
    isUnbuffered: (env, argv) => (env['PYTHONUNBUFFERED'] ?? '') !== '' || argv[1] === '-u',
  },
  { executable: /^perl[\d.]*$/u, isUnbuffered: (env) => env['PERL5OPT']?.includes(PERL_OPTION) === true },
  { executable: /^ruby[\d.]*$/u, isUnbuffered: () => false },
];

/** Adds the variables that make Python and Perl write each line at once. */
export function withoutOutputBuffers(env: Environment): Environment {
  return { ...env, PYTHONUNBUFFERED: '1', PERL5OPT: `${env['PERL5OPT'] ?? ''} ${PERL_OPTION}`.trim() };
}
