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
    isUnbuffered: (env, argv) =>
      hasOption(argv, 'u') || ((env['PYTHONUNBUFFERED'] ?? '') !== '' && !hasOption(argv, 'EI')),
  },
  {
    executable: /^perl[\d.]*$/u,
    isUnbuffered: (env, argv) => env['PERL5OPT']?.includes(PERL_OPTION) === true && !hasOption(argv, 'Tt'),
  },
  { executable: /^ruby[\d.]*$/u, isUnbuffered: () => false },
];

/** mawk waits for a full block of input, even if its script flushes each line or its output is a terminal. */
export function readsBlocks(executable: string, argv: readonly string[]): boolean {
  return executable === 'mawk' && !/ -W ?i/u.test(argv.join(' '));
}

/** Adds the variables that make Python and Perl write each line at once. */
export function withoutOutputBuffers(env: Environment): Environment {
  return { ...env, PYTHONUNBUFFERED: '1', PERL5OPT: `${env['PERL5OPT'] ?? ''} ${PERL_OPTION}`.trim() };
}

/** Looks for one-letter options before the script's name. Some of them make an interpreter ignore its variables. */
function hasOption([, ...args]: readonly string[], letters: string): boolean {
  const script = args.findIndex((arg) => !arg.startsWith('-'));
  const pattern = new RegExp(`^-[BEIOSbsuw]*[${letters}]`, 'u');
  return args.slice(0, script < 0 ? undefined : script).some((arg) => pattern.test(arg));
}
