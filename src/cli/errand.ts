import type { LabHost } from '../remote/home/lab-host.ts';
import type { Examination } from './examine.ts';
import type { Io } from './io.ts';
import type { LabToBringUp } from './lab/bring-up.ts';
import { ProcessSignals } from './process-signals.ts';

/** A command that happens on the lab host, or what is left of it once its files are read. */
export type Errand =
  | { readonly type: 'command'; readonly path: string; readonly args: unknown }
  | ({ readonly type: 'doctor' } & Examination)
  | ({ readonly type: 'lab-up' } & LabToBringUp);

/** What it says is said here, and signals reach it. Gives its exit code. */
export async function sendErrand({ connection }: LabHost, errand: Errand, io: Io): Promise<number> {
  using signals = new ProcessSignals();
  using channel = connection.open('errand', errand);
  using _forwarded = connection.forward(signals, channel);
  for (;;) {
    const news = await channel.next();
    if (news.type === 'exit') return news.code;
    if (news.type !== 'error') io[news.type](news.text);
  }
}
