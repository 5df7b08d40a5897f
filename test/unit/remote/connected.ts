import { PassThrough } from 'node:stream';
import { Channels } from '../../../src/remote/channel.ts';

/** Both ends of a channel. */
export async function connected() {
  const [there, back] = [new PassThrough(), new PassThrough()];
  const channels = new Channels(there);
  void channels.listen(back, {});
  const home = channels.open('call', null);
  const far = await new Promise<any>((resolve) => {
    void new Channels(back).listen(there, {
      opened: (_name, _request, channel) => resolve(channel),
    });
  });
  return { home, far, channels };
}
