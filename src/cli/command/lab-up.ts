import { z } from 'zod';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { toLabId } from '../../lab/drivers/lab-id.ts';
import { defineCommand } from '../command.ts';
import {
  dockerOption,
  driverOption,
  imageOption,
  kernelOption,
  labFileArgument,
  labFileOptions,
  variantOption,
} from '../common-arguments.ts';
import { parseAssignments } from '../../orchestration/runner/read/planned-runs.ts';
import { runRemoteCommand } from '../remote-command.ts';
import { checkDriver } from '../../orchestration/runner/driver.ts';
import { createLabRunRequest } from '../../orchestration/runner/held-lab/prepare-lab.ts';
import { runLabUp } from '../lab/run-lab-up.ts';
import { readLabOrScenario } from '../lab/lab-or-scenario.ts';
import { withCaller } from '../process-signals.ts';
import { createInstaller } from '../with-images.ts';

export const command = defineCommand({
  about: 'start a lab and keep it running until Ctrl-C, or in the background with -d',
  positionals: [labFileArgument],
  options: {
    d: { type: 'boolean', about: 'run in the background; stop the lab with chaos lab down' },
    hold: { type: 'boolean', about: 'stay in the foreground (the default)' },
    name: {
      type: 'string',
      value: 'NAME',
      about: 'the name to use with exec, shell and down (default: the name in the lab file)',
      schema: z
        .string()
        .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,40}$/, 'use only letters, digits and . _ - (at most 41 characters)'),
    },
    variant: variantOption,
    image: imageOption,
    ...labFileOptions,
    driver: driverOption,
    docker: dockerOption,
    kernel: kernelOption,
  },
  examples: [
    ['chaos lab up -d flaky-wan.yml', "start a scenario's lab in the background"],
    ['chaos lab up --driver containerlab LAB.clab.yml', 'run the nodes as Docker containers'],
  ],
  labHostMode: 'pass-connection',
  async prepare(args) {
    if (args.d && args.hold) throw new ChaosError('usage', '-d and --hold cannot be used together');
    await checkDriver(args);
  },
  async run({ file, d: isBackground, name, variant, image, setup, without, driver, docker, kernel }, io, host) {
    const images = parseAssignments(image, '--image');
    const installer = createInstaller(io);
    const lab = await readLabOrScenario(file, io, { variant, driver, images, setup, without, host, installer });
    const request = createLabRunRequest(lab, {
      file,
      driver,
      docker,
      kernel,
      name: name ?? toLabId(lab.topology.name),
    });
    if (host === undefined) return runLabUp({ request, isBackground, commandSuffix: '' }, io);
    const sentRequest = await withCaller(io, (caller) => host.uploadRunFiles(request, caller));
    const { commandSuffix } = host.connection;
    return runRemoteCommand(host, { type: 'lab-up', request: sentRequest, isBackground, commandSuffix }, io);
  },
});
