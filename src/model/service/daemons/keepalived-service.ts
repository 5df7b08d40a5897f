import { compareText } from '../../../base/collections/lists.ts';
import type { TopologyNode } from '../../topology/topology.ts';
import type { WarningPatterns } from '../log-warnings.ts';
import type { BoundFileReader, ServiceSpec } from '../service.ts';

export const keepalivedPrograms: readonly string[] = ['/usr/sbin/keepalived'];

export const KEEPALIVED_CONFIG_PATH = '/etc/keepalived/keepalived.conf';

/** The file that `keepalived.conf` includes to access the node's `env`. */
const DEFINITIONS_PATH = '/etc/keepalived/node.conf';

/**
 * Classifies keepalived's log messages. If a script, user, interface or keyword is missing, keepalived skips the check
 * or keeps the instance out of elections. The original image or version may have it, so these messages make the run
 * inconclusive ('other-lab'). Other skipped values, such as a number out of range, depend only on the version.
 */
const warningPatterns: WarningPatterns = {
  stamp: /^\w{3} \w{3} [ \d]\d [\d:]{8} \d{4}: /,
  messages: [
    // Routine messages: auth_pass is always cut to 8 characters, and scripts that run as root always cause a warning.
    [/Truncating auth_pass|script_security not enabled|is not used|deprecated|DBus/, 'nothing'],
    [/Unknown keyword|not supported by kernel|does not support|to fault state/, 'other-lab'],
    [/[Cc]annot find script|could not find|[Uu]nable to (?:access|set)|not found/, 'other-lab'],
    [/[Dd]isabling|- removing$|will not work/, 'other-lab'],
    [/doesn't exist|entering FAULT state \(/, 'notice'],
    [/^\((?:[^()]*: )?Line \d+\)|[Ii]gnoring/, 'rejected'],
  ],
};

/**
 * Runs keepalived in the foreground (-n), and logs only to standard output (-l, -G), including transitions (-D). It
 * starts after `exec`, because an interface without an address would send advertisements from 0.0.0.0.
 *
 * A child's PID file signals readiness, because keepalived.pid is written earlier. A load balancer without VRRP has no
 * VRRP child.
 */
export function createKeepalivedService(files: BoundFileReader): ServiceSpec {
  const config = files(KEEPALIVED_CONFIG_PATH) ?? '';
  const isBalancerOnly = /^[ \t]*virtual_server\s/m.test(config) && !/^[ \t]*vrrp_instance\s/m.test(config);
  return {
    name: 'keepalived',
    argv: ['/usr/sbin/keepalived', '-n', '-l', '-G', '-D', '-f', KEEPALIVED_CONFIG_PATH],
    readyPath: isBalancerOnly ? '/run/checkers.pid' : '/run/vrrp.pid',
    afterExec: true,
    warningPatterns,
  };
}

/**
 * Writes the node's `env` as keepalived.conf(5) definitions (`$NAME=value`), which the configuration can load with
 * `include node.conf`. keepalived does not read its environment, and containerlab substitutes variables only in the
 * topology file.
 */
export function createKeepalivedFiles(node: TopologyNode): Readonly<Record<string, string>> {
  const lines = Object.entries(node.env)
    .filter(([name, value]) => /^[A-Za-z_]\w*$/.test(name) && !value.includes('\n'))
    .sort(([a], [b]) => compareText(a, b))
    .map(([name, value]) => `$${name}=${value}\n`);
  return { [DEFINITIONS_PATH]: lines.join('') };
}
