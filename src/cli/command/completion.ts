import { defineCommand, type Command, type CommandEntry } from '../command.ts';
import { generateCompletionScript, SHELLS } from '../completion/script.ts';

/** Creates `chaos completion`. The command table is a parameter because the table imports this file. */
export const createCompletionCommand = (commands: () => readonly CommandEntry[]): Command =>
  defineCommand({
    about: 'print a shell completion script',
    positionals: [{ name: 'shell', about: 'your shell', required: true, choices: SHELLS }],
    options: {},
    examples: [
      ['source <(chaos completion bash)', 'enable completion in the current shell'],
      ['chaos completion fish > ~/.config/fish/completions/chaos.fish', 'enable completion permanently in fish'],
    ],
    async run({ shell }, io) {
      io.out(await generateCompletionScript(shell, commands()));
      return 0;
    },
  });
