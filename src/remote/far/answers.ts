import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../errors.ts';
import { exists } from '../../host/absent.ts';
import { removeTree } from '../../host/remove-tree.ts';
import { storedTrees } from '../../image/store.ts';
import { builtKernels } from '../../kernel/find-kernel.ts';
import { checkFaultNeeds } from '../../runner/check-faults.ts';
import { compressEvents } from '../../runner/compress-log.ts';
import { talkTo } from '../../runner/held-lab/lab-client.ts';
import { findLab } from '../../runner/held-lab/lab-directory.ts';
import { choosePlace } from '../../runner/place.ts';
import { RECORD_FILES } from '../../runner/run-directory.ts';
import { chooseParts } from '../../runner/run.ts';
import { machineNow } from '../../runner/turns.ts';
import { membersAt, receiveArchive, sendArchive } from '../archive.ts';
import type { Calls, RunNews } from '../calls.ts';
import type { Channel } from '../channel.ts';
import { hasUndoJournal, type Scratch } from '../scratch.ts';
import { runErrand } from './errand.ts';
import { endOf, type HostedRuns } from './hosted-runs.ts';
import { findJob, startJob } from './job.ts';
import { keepKernel } from './keep-kernel.ts';
import { Orders } from './orders.ts';

type Answers = {
  readonly [N in keyof Calls]: (
    request: Calls[N]['request'],
    channel: Channel<Calls[N]['answer'], Calls[N]['more']>,
  ) => void | Promise<void>;
};

/** What the lab host does for each call of one connection. */
export function answers(scratch: Scratch, runs: HostedRuns): Answers {
  const environment = process.env;
  const fetched = new Set<string>();
  return {
    facts(_, channel) {
      const kernels = [...builtKernels('lab'), ...builtKernels('full')].map(({ digest }) => digest);
      const trees = {
        host: storedTrees(environment, 'host'),
        embedded: storedTrees(environment, 'embedded'),
      };
      channel.send({ machine: machineNow(), trees, kernels });
    },

    async runningLab(lab, channel) {
      const { readRunningLab } = await import('../../runner/read/read-running-lab.ts');
      channel.send(await readRunningLab(lab.name, lab.environment));
    },

    async files(_, channel) {
      const directory = mkdtempSync(join(scratch.path(), 'sent-'));
      await receiveArchive(channel, directory);
      channel.send(directory);
    },

    kernel: async (directory, channel) => channel.send((await keepKernel(directory)) ?? null),

    async images(archive, channel) {
      const { signal } = new Orders(channel).interrupts;
      const { importImages } = await import('../../image/manage.ts');
      await importImages(archive, undefined, { environment, signal, progress: () => undefined });
      rmSync(archive);
      channel.send(null);
    },

    async place({ plan, place: asked, noFaults }, channel) {
      const place = await choosePlace(plan, asked, noFaults, environment);
      checkFaultNeeds(plan, place);
      channel.send(place);
    },

    async parts(asked, channel) {
      const { interrupts } = new Orders(channel);
      const say = (text: string): void => channel.send({ type: 'line', text });
      channel.send({
        type: 'parts',
        parts: await chooseParts(asked, { environment, interrupts, say }),
      });
    },

    async run({ asked, reports }, channel) {
      const orders = new Orders(channel);
      const tell = (news: RunNews): void => channel.send(news);
      const finished = await runs.run(asked, reports, {
        tell,
        orders,
        interrupts: orders.interrupts,
      });
      tell(endOf(finished, reports !== null));
    },

    async fetch(directory, channel) {
      if (!exists(directory))
        throw new ChaosError('cannot-run-here', `${directory} has been removed`);
      const members = RECORD_FILES.flatMap((name) => [...membersAt(join(directory, name), name)]);
      await sendArchive(channel, members);
      await channel.next();
      fetched.add(directory);
      if (!scratch.has(directory)) await compressEvents(directory);
      else if (!hasUndoJournal(directory)) removeTree(directory);
    },

    detach: async (job, channel) =>
      channel.send(await startJob(job, () => channel.next(), scratch)),

    async attach(id, channel) {
      const found = findJob(id);
      channel.send(found.job);
      for (const place of found.job.order.keys()) {
        channel.send(found.runAt(place));
        await channel.drained();
      }
    },

    async follow({ id, run, attempt }, channel) {
      for await (const news of findJob(id).newsOf(run, attempt, () => channel.isOpen)) {
        channel.send(news);
        await channel.drained();
      }
    },

    stop(id, channel) {
      findJob(id).interrupt();
      channel.send(null);
    },

    forget: async (id, channel) => channel.send(await findJob(id).forget(fetched)),

    async talk(lab, channel) {
      const conversation = await talkTo(findLab(environment, lab ?? undefined));
      const requests = async (): Promise<void> => {
        for await (const request of channel) conversation.send(request);
      };
      const replies = async (): Promise<void> => {
        for await (const reply of conversation.replies) {
          channel.send(reply);
          await channel.drained();
        }
      };
      await Promise.race([requests(), replies()]).finally(() => conversation.close());
    },

    errand: runErrand,
  };
}
