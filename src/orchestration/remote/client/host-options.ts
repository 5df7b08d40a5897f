import { z } from 'zod';
import { NS_PER_S } from '../../../input/scenario/units.ts';

export const DEFAULT_HEARTBEAT_NS = 30 * NS_PER_S;

/**
 * Only safe characters are allowed. ssh could treat other text as an option, or pass it to the shell of a ProxyCommand.
 */
export const hostNameSchema = z.string().regex(/^(?!-|.*@-)[\p{L}\d_.@:%+/\\[\]-]+$/u, 'expected [USER@]HOST[:PORT]');
