import { createServer, type Socket } from 'node:net';
import { messageOf } from '../errors.ts';
import { POWER_SOCKET } from '../service/fence-agent.ts';
import { images } from '../service/registry.ts';
import type { LabContext, NodePower, StartedLab, StartedNode } from './lab.ts';

/** What a fence agent may ask for, a line each: 'off node-b'. The answer is a line: 'ok', a state, or what is wrong. */
type Act = (power: NodePower, node: string, by: string) => Promise<string>;

/**
 * The mains switches of a lab's nodes, for daemons that fence others: a socket in the network namespace of each node whose
 * image does that. It is no way around a partition: nothing but the state of a node passes through it.
 */
export function openPowerSwitches(
  lab: StartedLab,
  context: Pick<LabContext, 'onEvent'>,
): { close(): void } {
  const say = (node: string, message: string): void => {
    context.onEvent({ type: 'notice', node, key: 'power', message });
  };
  const acts: Readonly<Record<string, Act>> = {
    async off(power, node, by) {
      say(node, `powered off by ${by}`);
      await power.turnOff();
      return 'ok';
    },
    on(power, node, by) {
      say(node, `powered on by ${by}`);
      bootAlone(power, node);
      return Promise.resolve('ok');
    },
    async reboot(power, node, by) {
      say(node, `power-cycled by ${by}`);
      await power.turnOff();
      bootAlone(power, node);
      return 'ok';
    },
    status: (power) => Promise.resolve(power.isOn ? 'on' : 'off'),
  };
  /** Whoever pushed the button does not wait until the daemons are up, and they may wait for him. */
  const bootAlone = (power: NodePower, node: string): void => {
    power.turnOn().catch((error: unknown) => {
      say(node, `failed to restart: ${messageOf(error)}`);
    });
  };
  const obey = async (line: string, by: string): Promise<string> => {
    const [act = '', name = ''] = line.trim().split(' ');
    const target = lab.topology.nodes.find((node) => node.name === name);
    if (target === undefined) return `unknown node '${name}'`;
    const { power } = lab.node(name);
    if (power === null) return `this driver cannot power off '${name}'`;
    const todo = Object.hasOwn(acts, act) ? acts[act] : undefined;
    if (todo === undefined)
      return `unknown action '${act}'; expected one of ${Object.keys(acts).join(', ')}`;
    return todo(power, name, by);
  };
  const servers = lab.topology.nodes
    .filter(({ mappedImage }) => images[mappedImage]?.fences === true)
    .map(({ name }) => serve(lab.node(name), (line) => obey(line, name)));
  return {
    close() {
      for (const server of servers) server.close();
    },
  };
}

function serve(node: StartedNode, answer: (line: string) => Promise<string>): { close(): void } {
  const open = new Set<Socket>();
  // who has asked closes his half
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    open.add(socket);
    socket.setEncoding('utf8');
    let asked = '';
    socket.on('data', (text: string) => {
      asked += text;
      if (!asked.includes('\n')) return;
      const [line = ''] = asked.split('\n');
      answer(line).then(
        (said) => socket.end(`${said}\n`),
        (error: unknown) => socket.end(`${messageOf(error)}\n`),
      );
    });
    // whoever asked may be off by now
    socket.on('error', () => undefined);
    socket.on('close', () => open.delete(socket));
  });
  // of the abstract name space: it belongs to the network namespace, and needs no file in the node
  node.inNet(() => server.listen(`\0${POWER_SOCKET}`));
  return {
    close() {
      server.close();
      for (const socket of open) socket.destroy();
    },
  };
}
