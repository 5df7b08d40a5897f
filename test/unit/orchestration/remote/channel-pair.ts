import { PassThrough } from 'node:stream';
import { ChannelMultiplexer } from '../../../../src/orchestration/remote/channel.ts';

/** Returns both ends of a channel. */
export async function createChannelPair() {
  const [toServer, toClient] = [new PassThrough(), new PassThrough()];
  const channels = new ChannelMultiplexer(toServer);
  void channels.listen(toClient, {});
  const client = channels.open('call', null);
  const server = await new Promise<any>((resolve) => {
    void new ChannelMultiplexer(toClient).listen(toServer, {
      onOpen: (_name, _request, channel) => resolve(channel),
    });
  });
  return { client, server, channels };
}
