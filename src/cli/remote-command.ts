import type { LabHost } from '../orchestration/remote/client/lab-host.ts';
import type { DoctorRequest } from './run-doctor.ts';
import type { Io } from './io.ts';
import type { LabUpRequest } from './lab/run-lab-up.ts';
import { ProcessSignals } from './process-signals.ts';

/**
 * A command to run on the lab host. For `doctor` and `lab up`, the request already contains the data from the local
 * files.
 */
export type RemoteCommandRequest =
  | { readonly type: 'command'; readonly path: string; readonly args: unknown }
  | ({ readonly type: 'doctor' } & DoctorRequest)
  | ({ readonly type: 'lab-up' } & LabUpRequest);

/** Runs a command on the lab host and returns its exit code. Prints its output locally and forwards signals to it. */
export async function runRemoteCommand(
  { connection }: LabHost,
  remoteCommand: RemoteCommandRequest,
  io: Io,
): Promise<number> {
  using signals = new ProcessSignals();
  using channel = connection.open('command', remoteCommand);
  using _interruptForwarding = connection.forwardInterrupts(signals, channel);
  for (;;) {
    const update = await channel.next();
    if (update.type === 'exit') return update.code;
    if (update.type !== 'error') io[update.type](update.text);
  }
}
