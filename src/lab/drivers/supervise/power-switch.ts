import { createServer, type Socket } from 'node:net';
import { getOwn } from '../../../base/collections/maps.ts';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { POWER_SOCKET } from '../../../model/service/daemons/fence-agent.ts';
import { images } from '../../../model/service/registry.ts';
import type { LabContext, NodePower, StartedLab, StartedNode } from '../lab.ts';

/**
 * Handles a fence agent's request, a line such as 'off node-b'. The response is one line: 'ok', a state, or an error.
 */
type PowerAction = (power: NodePower, node: string, requester: string) => Promise<string>;

/**
 * Lets fencing daemons turn nodes off and on. It opens a socket in the network namespace of each node whose image
 * supports fencing. The socket carries only power commands and states, so it cannot bypass a partition.
 */
export function openPowerSwitches(lab: StartedLab, context: Pick<LabContext, 'onEvent'>): { close(): void } {
  const notify = (node: string, message: string): void => {
    context.onEvent({ type: 'notice', node, key: 'power', message });
  };
  const actions: Readonly<Record<string, PowerAction>> = {
    async off(power, node, requester) {
      notify(node, `powered off by ${requester}`);
      await power.turnOff();
      return 'ok';
    },
    on(power, node, requester) {
      notify(node, `powered on by ${requester}`);
      bootInBackground(power, node);
      return Promise.resolve('ok');
    },
    async reboot(power, node, requester) {
      notify(node, `power-cycled by ${requester}`);
      await power.turnOff();
      bootInBackground(power, node);
      return 'ok';
    },
    status: (power) => Promise.resolve(power.isOn ? 'on' : 'off'),
  };
  /** The requester must not wait for the node's daemons, because they may be waiting for the requester. */
  const bootInBackground = (power: NodePower, node: string): void => {
    power.turnOn().catch((error: unknown) => {
      notify(node, `failed to restart: ${errorMessage(error)}`);
    });
  };
  const handleRequest = async (line: string, requester: string): Promise<string> => {
    const [actionName = '', name = ''] = line.trim().split(' ');
    const target = lab.topology.nodes.find((node) => node.name === name);
    if (target === undefined) return `unknown node '${name}'`;
    const { power } = lab.node(name);
    if (power === null) return `this driver cannot power off '${name}'`;
    const action = getOwn(actions, actionName);
    if (action === undefined)
      return `unknown action '${actionName}'; expected one of ${Object.keys(actions).join(', ')}`;
    return action(power, name, requester);
  };
  const servers = lab.topology.nodes
    .filter(({ mappedImage }) => images[mappedImage]?.supportsFencing === true)
    .map(({ name }) => servePowerSocket(lab.node(name), (line) => handleRequest(line, name)));
  return {
    close() {
      for (const server of servers) server.close();
    },
  };
}

function servePowerSocket(node: StartedNode, handleLine: (line: string) => Promise<string>): { close(): void } {
  const sockets = new Set<Socket>();
  // The client closes its half after sending the request.
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.setEncoding('utf8');
    let request = '';
    socket.on('data', (text: string) => {
      request += text;
      if (!request.includes('\n')) return;
      const [line = ''] = request.split('\n');
      handleLine(line).then(
        (response) => socket.end(`${response}\n`),
        (error: unknown) => socket.end(`${errorMessage(error)}\n`),
      );
    });
    // The requester may have been powered off by now.
    socket.on('error', () => undefined);
    socket.on('close', () => sockets.delete(socket));
  });
  // An abstract socket belongs to the network namespace and needs no file in the node.
  const listen = (): unknown => node.inNet(() => server.listen(`\0${POWER_SOCKET}`));
  listen();
  const unsubscribe = node.onNetnsReplaced?.(() => {
    server.close();
    listen();
  });
  return {
    close() {
      unsubscribe?.();
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
