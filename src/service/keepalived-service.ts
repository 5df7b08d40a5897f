import type { TopologyNode } from '../lab/topology.ts';
import type { WarningPatterns } from './log-warnings.ts';
import type { BoundFiles, ServiceSpec } from './service.ts';

export const keepalivedPrograms: readonly string[] = ['/usr/sbin/keepalived'];

export const KEEPALIVED_CONFIG_PATH = '/etc/keepalived/keepalived.conf';

/** The name of the file that `keepalived.conf` includes to get at the node's `env`. */
const DEFINITIONS_PATH = '/etc/keepalived/node.conf';

/**
 * Scripts, users, interfaces and keywords may be there in another image or another version: without one that it has not,
 * keepalived goes on without the check, or keeps the instance out of elections. What else it tells of a line (a number out of
 * range) it tells everywhere.
 */
const logWarnings: WarningPatterns = {
  stamp: /^\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}: /,
  messages: [
    // auth_pass has 8 characters for everybody, and who runs scripts as root is told so each time
    [/Truncating auth_pass|script_security not enabled|is not used|deprecated|DBus/, 'nothing'],
    [/Unknown keyword|not supported by kernel|does not support|to fault state/, 'other-lab'],
    [/[Cc]annot find script|could not find|[Uu]nable to (?:access|set)|not found/, 'other-lab'],
    [/[Dd]isabling|- removing$|will not work/, 'other-lab'],
    [/^\((?:[^()]*: )?Line \d+\)|doesn't exist|[Ii]gnoring|entering FAULT state \(/, 'notice'],
  ],
};

/**
 * Foreground (-n), log to standard output (-l) and nowhere else (-G), with transitions (-D).
 *
 * After `exec`: an instance whose interface has no address yet sends its first adverts from 0.0.0.0.
 * Each child writes its pid file once it runs; keepalived.pid is there before. A load balancer without VRRP has no VRRP child.
 */
export function keepalivedService(files: BoundFiles): ServiceSpec {
  const config = files(KEEPALIVED_CONFIG_PATH) ?? '';
  const isBalancerOnly =
    /^[ \t]*virtual_server\s/m.test(config) && !/^[ \t]*vrrp_instance\s/m.test(config);
  return {
    name: 'keepalived',
    argv: ['/usr/sbin/keepalived', '-n', '-l', '-G', '-D', '-f', KEEPALIVED_CONFIG_PATH],
    readyPath: isBalancerOnly ? '/run/checkers.pid' : '/run/vrrp.pid',
    afterExec: true,
    complaints: logWarnings,
  };
}

/**
 * The node's `env` as definitions of keepalived.conf(5) (`$NAME=value`), in a file that the configuration may
 * `include node.conf`: keepalived itself does not read its environment, and containerlab substitutes variables in the
 * topology file only.
 */
export function keepalivedFiles(node: TopologyNode): Readonly<Record<string, string>> {
  const lines = Object.entries(node.env)
    .filter(([name, value]) => /^[A-Za-z_]\w*$/.test(name) && !value.includes('\n'))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `$${name}=${value}\n`);
  return { [DEFINITIONS_PATH]: lines.join('') };
}
