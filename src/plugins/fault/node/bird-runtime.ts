import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { BirdControl, type BirdReply } from '../../observe/clients/bird/bird-control-runtime.ts';
import { parseBirdInstances, SHOW_PROTOCOLS, type BirdInstance } from '../../observe/clients/bird/bird-dialect.ts';
import { NODE_COMMAND_TIMEOUT_MS } from '../../../lab/undo/node-actions.ts';
import { findSocketInNode } from './daemon-socket-runtime.ts';
import { BIRD_SPEAKER } from '../../observe/clients/frr/frr-dialect.ts';

/** Returns the path of BIRD's control socket inside the node, or undefined if BIRD is not running. */
export function findBirdSocket(node: StartedNode): string | undefined {
  return findSocketInNode(node, BIRD_SPEAKER.socketPattern);
}

/**
 * Sends a command to BIRD's control socket and returns the reply.
 * @throws if BIRD does not answer
 */
export async function queryBird(node: StartedNode, command: string): Promise<BirdReply> {
  const control = BirdControl.open(node, { onClose: () => undefined });
  const timer = setTimeout(() => control?.close(), NODE_COMMAND_TIMEOUT_MS);
  const reply = await control?.query(command);
  clearTimeout(timer);
  control?.close();
  if (reply) return reply;
  throw new Error(`${node.name}: BIRD did not answer '${command}'`);
}

/**
 * Sends a command to BIRD's control socket and returns the reply text.
 * @throws if BIRD does not answer or rejects the command
 */
export async function queryBirdOrThrow(node: StartedNode, command: string): Promise<string> {
  const { isError, text } = await queryBird(node, command);
  if (isError) throw new Error(`${node.name}: BIRD rejected '${command}': ${text}`);
  return text;
}

/** Returns BIRD's protocol instances, such as one per BGP neighbor. */
export async function listBirdInstances(node: StartedNode): Promise<readonly BirdInstance[]> {
  return parseBirdInstances(await queryBirdOrThrow(node, SHOW_PROTOCOLS));
}
