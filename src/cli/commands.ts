import type { Command, CommandEntry, CommandLeaf, CommandSection } from './command.ts';

/** Creates a table entry for a command whose module is imported only when it is needed. */
function lazyCommand(name: string, about: string, importModule: () => Promise<{ command: Command }>): CommandLeaf {
  return { name, about, load: async () => (await importModule()).command };
}

const LAB_COMMANDS: CommandEntry = {
  name: 'lab',
  about: 'work with a lab by hand: up, shell, exec, down, graph and more',
  commands: [
    lazyCommand(
      'up',
      'start a lab and keep it running until Ctrl-C, or in the background with -d',
      () => import('./command/lab-up.ts'),
    ),
    lazyCommand('down', 'stop a lab that is running in the background', () => import('./command/lab-down.ts')),
    lazyCommand('graph', 'print the topology of a lab file', () => import('./command/lab-graph.ts')),
    lazyCommand('exec', 'run a command in a node of a running lab', () => import('./command/lab-exec.ts')),
    lazyCommand('shell', 'open a shell in a node of a running lab', () => import('./command/lab-shell.ts')),
    lazyCommand('list', 'list the running labs', () => import('./command/lab-list.ts')),
    lazyCommand(
      'import',
      'convert a containerlab file to a plain lab file, and list unsupported keys',
      () => import('./command/lab-import.ts'),
    ),
    lazyCommand(
      'lock',
      "update a lab's packages or images and write its lock file",
      () => import('./command/lab-lock.ts'),
    ),
    lazyCommand(
      'containerlab',
      'build unmodified containerlab and print its path',
      () => import('./command/lab-containerlab.ts'),
    ),
    lazyCommand('images', 'build container images for --driver containerlab', () => import('./command/lab-images.ts')),
  ],
};

const KERNEL_COMMANDS: CommandEntry = {
  name: 'kernel',
  about: 'manage the embedded kernel: build, info',
  commands: [
    lazyCommand(
      'build',
      'build and cache the embedded kernel (takes several minutes)',
      () => import('./command/kernel-build.ts'),
    ),
    lazyCommand('info', 'show which embedded kernel runs will use', () => import('./command/kernel-info.ts')),
  ],
};

const IMAGE_COMMANDS: CommandEntry = {
  name: 'images',
  about: 'manage node images: build, list, pull, import, export, remove',
  commands: [
    lazyCommand('build', 'build the built-in images from Debian packages', () => import('./command/images-build.ts')),
    lazyCommand('list', 'list the installed images', () => import('./command/images-list.ts')),
    lazyCommand('pull', 'download third-party images', () => import('./command/images-pull.ts')),
    lazyCommand('import', 'import images from an archive or an OCI layout', () => import('./command/images-import.ts')),
    lazyCommand('export', 'write images to one archive', () => import('./command/images-export.ts')),
    lazyCommand('remove', 'remove images', () => import('./command/images-remove.ts')),
  ],
};

const QUEUE_COMMANDS: CommandEntry = {
  name: 'queue',
  about: 'inspect a queue of runs: status',
  commands: [
    lazyCommand(
      'status',
      'show the workers of a queue, and the progress of its batches',
      () => import('./command/queue-status.ts'),
    ),
  ],
};

/** The commands by task, in the order of the help text and the reference. `-h` shows only the first section. */
export const commandSections: readonly CommandSection[] = [
  {
    title: 'Get started',
    commands: [
      lazyCommand(
        'init',
        'write a first scenario for your lab, or copy a bundled example',
        () => import('./command/init.ts'),
      ),
      lazyCommand('run', 'run scenarios and write their reports', () => import('./command/run.ts')),
      lazyCommand('open', 'open the report of the latest run in your browser', () => import('./command/open.ts')),
      lazyCommand(
        'validate',
        'check scenarios and their labs without starting anything',
        () => import('./command/validate.ts'),
      ),
      lazyCommand(
        'doctor',
        'check this machine, and show how to install missing requirements',
        () => import('./command/doctor.ts'),
      ),
    ],
  },
  {
    title: 'Write scenarios',
    commands: [
      lazyCommand('plan', 'show the resolved timeline of a scenario (a dry run)', () => import('./command/plan.ts')),
      lazyCommand(
        'list',
        'list the faults, observers, probes, scenarios or signals that you can use',
        () => import('./command/list.ts'),
      ),
      LAB_COMMANDS,
      lazyCommand(
        'schema',
        'print the JSON Schema of scenarios (for editors) or of report.json',
        () => import('./command/schema.ts'),
      ),
    ],
  },
  {
    title: 'Investigate a run',
    commands: [
      lazyCommand('why', 'find the fault that caused a check to fail', () => import('./command/why.ts')),
      lazyCommand(
        'debug',
        'replay a run up to a given time, and open a shell in a node',
        () => import('./command/debug.ts'),
      ),
      lazyCommand('pcap', "write a run's packets to a pcapng file for Wireshark", () => import('./command/pcap.ts')),
      lazyCommand(
        'replay',
        'rerun a run directory or an exported run, and verify that it is identical',
        () => import('./command/replay.ts'),
      ),
      lazyCommand(
        'export',
        'write a run and its kernel, engine and images to one archive',
        () => import('./command/export.ts'),
      ),
      lazyCommand('check', 'evaluate a stored run again and print the result', () => import('./command/check.ts')),
      lazyCommand(
        'report',
        'regenerate the reports of a stored run, or the dashboard',
        () => import('./command/report.ts'),
      ),
    ],
  },
  {
    title: 'Find weak points',
    commands: [
      lazyCommand(
        'hunt',
        'search for fault schedules that break the checks of a scenario',
        () => import('./command/hunt.ts'),
      ),
      lazyCommand(
        'review',
        'compare how two versions of a lab handle failures, or audit one lab',
        () => import('./command/review.ts'),
      ),
    ],
  },
  {
    title: 'Track results over time',
    commands: [
      lazyCommand(
        'compare',
        'compare two sets of runs and report significant changes',
        () => import('./command/compare.ts'),
      ),
      lazyCommand('gate', 'check runs for regressions against a baseline, for CI', () => import('./command/gate.ts')),
      lazyCommand(
        'merge',
        'combine the shards of a batch into one dashboard, JUnit file and exit code',
        () => import('./command/merge.ts'),
      ),
      lazyCommand(
        'serve',
        'serve the dashboard and reports over HTTP, including runs in progress',
        () => import('./command/serve.ts'),
      ),
      lazyCommand(
        'metrics',
        'print the latest result of each scenario as OpenMetrics, for Prometheus',
        () => import('./command/metrics.ts'),
      ),
    ],
  },
  {
    title: 'Use other machines',
    commands: [
      lazyCommand(
        'attach',
        'reconnect to detached runs on a lab host and download their results',
        () => import('./command/attach.ts'),
      ),
      lazyCommand('worker', 'take runs from a queue until stopped', () => import('./command/worker.ts')),
      QUEUE_COMMANDS,
    ],
  },
  {
    title: 'Maintain this machine',
    commands: [
      IMAGE_COMMANDS,
      KERNEL_COMMANDS,
      lazyCommand(
        'cleanup',
        'undo the changes and remove the files that killed runs left behind',
        () => import('./command/cleanup.ts'),
      ),
      {
        name: 'completion',
        about: 'print a completion script for bash, zsh or fish',
        load: async () => (await import('./command/completion.ts')).createCompletionCommand(() => commands),
      },
    ],
  },
];

export const commands: readonly CommandEntry[] = commandSections.flatMap((section) => section.commands);
