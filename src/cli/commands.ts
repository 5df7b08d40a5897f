import type { CommandEntry } from './command.ts';

const LAB_COMMANDS: CommandEntry = {
  name: 'lab',
  about: 'manage labs manually: up, down, graph, exec, shell, list, import, lock, containerlab, images',
  commands: [
    {
      name: 'up',
      about: 'start a lab and keep it running until Ctrl-C, or in the background with -d',
      load: async () => (await import('./command/lab-up.ts')).command,
    },
    {
      name: 'down',
      about: 'stop a lab that is running in the background',
      load: async () => (await import('./command/lab-down.ts')).command,
    },
    {
      name: 'graph',
      about: 'print the topology of a lab file',
      load: async () => (await import('./command/lab-graph.ts')).command,
    },
    {
      name: 'exec',
      about: 'run a command in a node of a running lab',
      load: async () => (await import('./command/lab-exec.ts')).command,
    },
    {
      name: 'shell',
      about: 'open a shell in a node of a running lab',
      load: async () => (await import('./command/lab-shell.ts')).command,
    },
    {
      name: 'list',
      about: 'list the running labs',
      load: async () => (await import('./command/lab-list.ts')).command,
    },
    {
      name: 'import',
      about: 'convert a containerlab file to a plain lab file, and list unsupported keys',
      load: async () => (await import('./command/lab-import.ts')).command,
    },
    {
      name: 'lock',
      about: "update a lab's extra packages and write its lock file",
      load: async () => (await import('./command/lab-lock.ts')).command,
    },
    {
      name: 'containerlab',
      about: 'build unmodified containerlab and print its path',
      load: async () => (await import('./command/lab-containerlab.ts')).command,
    },
    {
      name: 'images',
      about: 'build container images for --driver containerlab',
      load: async () => (await import('./command/lab-images.ts')).command,
    },
  ],
};

const KERNEL_COMMANDS: CommandEntry = {
  name: 'kernel',
  about: 'manage the embedded kernel: build, info',
  commands: [
    {
      name: 'build',
      about: 'build and cache the embedded kernel (5-6 minutes on 2 cores)',
      load: async () => (await import('./command/kernel-build.ts')).command,
    },
    {
      name: 'info',
      about: 'show which embedded kernel runs will use',
      load: async () => (await import('./command/kernel-info.ts')).command,
    },
  ],
};

const IMAGE_COMMANDS: CommandEntry = {
  name: 'images',
  about: 'manage node images: build, list, pull, import, export, remove',
  commands: [
    {
      name: 'build',
      about: 'build the built-in images from Debian packages',
      load: async () => (await import('./command/images-build.ts')).command,
    },
    {
      name: 'list',
      about: 'list the installed images',
      load: async () => (await import('./command/images-list.ts')).command,
    },
    {
      name: 'pull',
      about: 'download third-party images',
      load: async () => (await import('./command/images-pull.ts')).command,
    },
    {
      name: 'import',
      about: 'import images from an archive or an OCI layout',
      load: async () => (await import('./command/images-import.ts')).command,
    },
    {
      name: 'export',
      about: 'write images to one archive',
      load: async () => (await import('./command/images-export.ts')).command,
    },
    {
      name: 'remove',
      about: 'remove images',
      load: async () => (await import('./command/images-remove.ts')).command,
    },
  ],
};

/** All commands, in the order of the help text. */
export const commands: readonly CommandEntry[] = [
  {
    name: 'run',
    about: 'run scenarios and write their reports',
    load: async () => (await import('./command/run.ts')).command,
  },
  {
    name: 'attach',
    about: 'reconnect to detached runs on a lab host and download their results',
    load: async () => (await import('./command/attach.ts')).command,
  },
  {
    name: 'validate',
    about: 'check scenarios and their labs without starting anything',
    load: async () => (await import('./command/validate.ts')).command,
  },
  {
    name: 'plan',
    about: 'show the resolved timeline of a scenario (a dry run)',
    load: async () => (await import('./command/plan.ts')).command,
  },
  {
    name: 'list',
    about: 'list faults, observers, probes, services, drivers, profiles, scenarios, signals',
    load: async () => (await import('./command/list.ts')).command,
  },
  LAB_COMMANDS,
  IMAGE_COMMANDS,
  {
    name: 'check',
    about: 'evaluate a stored run again and print the result',
    load: async () => (await import('./command/check.ts')).command,
  },
  {
    name: 'replay',
    about: 'rerun a run directory or an exported run, and verify that it is identical',
    load: async () => (await import('./command/replay.ts')).command,
  },
  {
    name: 'debug',
    about: 'replay a run up to a given time, and open a shell in a node',
    load: async () => (await import('./command/debug.ts')).command,
  },
  {
    name: 'export',
    about: 'write a run and its kernel, engine and images to one archive',
    load: async () => (await import('./command/export.ts')).command,
  },
  {
    name: 'why',
    about: 'find the fault that caused a check to fail',
    load: async () => (await import('./command/why.ts')).command,
  },
  {
    name: 'pcap',
    about: "write a run's packets to a pcapng file for Wireshark",
    load: async () => (await import('./command/pcap.ts')).command,
  },
  {
    name: 'report',
    about: 'regenerate the reports of a stored run, or the dashboard',
    load: async () => (await import('./command/report.ts')).command,
  },
  {
    name: 'open',
    about: 'open the report of the latest run in your browser',
    load: async () => (await import('./command/open.ts')).command,
  },
  {
    name: 'serve',
    about: 'serve the dashboard and reports over HTTP, including runs in progress',
    load: async () => (await import('./command/serve.ts')).command,
  },
  {
    name: 'compare',
    about: 'compare two sets of runs and report significant changes',
    load: async () => (await import('./command/compare.ts')).command,
  },
  {
    name: 'gate',
    about: 'check runs for regressions against a baseline, for CI',
    load: async () => (await import('./command/gate.ts')).command,
  },
  {
    name: 'metrics',
    about: 'print the latest result of each scenario as OpenMetrics, for Prometheus',
    load: async () => (await import('./command/metrics.ts')).command,
  },
  {
    name: 'doctor',
    about: 'check this machine, and show how to install missing requirements',
    load: async () => (await import('./command/doctor.ts')).command,
  },
  KERNEL_COMMANDS,
  {
    name: 'cleanup',
    about: 'undo the changes and remove the files that killed runs left behind',
    load: async () => (await import('./command/cleanup.ts')).command,
  },
  {
    name: 'init',
    about: 'write a starter scenario, or copy a bundled scenario',
    load: async () => (await import('./command/init.ts')).command,
  },
  {
    name: 'schema',
    about: 'print the JSON Schema of scenarios (for editors) or of report.json',
    load: async () => (await import('./command/schema.ts')).command,
  },
  {
    name: 'completion',
    about: 'print a completion script for bash, zsh or fish',
    load: async () => (await import('./command/completion.ts')).createCompletionCommand(() => commands),
  },
];
