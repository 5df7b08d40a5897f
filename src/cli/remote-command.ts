import type { LabHost } from '../remote/client/lab-host.ts';
import type { DoctorRequest } from './run-doctor.ts';
import type { Io } from './io.ts';
import type { LabUpRequest } from './lab/run-lab-up.ts';
import { ProcessSignals } from './process-signals.ts';

/** A command that happens on the lab host, or what is left of it once its files are read. */
export type RemoteCommandRequest =
  | { readonly type: 'command'; readonly path: string; readonly args: unknown }
  | ({ readonly type: 'doctor' } & DoctorRequest)
  | ({ readonly type: 'lab-up' } & LabUpRequest);

/** What it says is said here, and signals reach it. Gives its exit code. */
export async function runRemoteCommand(
  { connection }: LabHost,
  remoteCommand: RemoteCommandRequest,
  io: Io,
): Promise<number> {
  using signals = new ProcessSignals();
  using channel = connection.open('errand', remoteCommand);
  using _forwarded = connection.forwardInterrupts(signals, channel);
  for (;;) {
    const update = await channel.next();
    if (update.type === 'exit') return update.code;
    if (update.type !== 'error') io[update.type](update.text);
  }
}
