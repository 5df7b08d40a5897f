import { getRepository } from '../../model/service/image-reference.ts';
import type { TopologyNode } from '../../model/topology/topology.ts';
import type { FileReader } from './inventory.ts';

const DNSMASQ = '/usr/sbin/dnsmasq -R -C /etc/dnsmasq.conf --no-daemon';
const START_SCRIPT = '/etc/netlab-start.sh';

/**
 * The other lines of netlab's start script. It starts rsyslogd by default, which the built-in image lacks. netlab does
 * not configure syslog clients on FRR, BIRD or Linux, so the server would stay idle.
 */
const DISPENSABLE_LINE = /^(?:|#.*|echo(?: "[^"$`]*")?|sleep infinity|\/usr\/sbin\/rsyslogd -n &)$/;

/** Returns the command for a node in which a built-in image replaces netlab/dnsmasq, unless the lab file sets one. */
export function findDnsmasqCommand(node: TopologyNode, readFile: FileReader): readonly string[] | undefined {
  const { image, writtenImage = image, foreign, settings, binds } = node;
  if (getRepository(writtenImage) !== 'netlab/dnsmasq' || foreign !== undefined || settings?.command) return undefined;
  const bind = binds.find(({ target }) => target === START_SCRIPT);
  // Older releases have no start script.
  const lines = (bind && readFile(bind.source))?.split(/\r?\n/) ?? [`${DNSMASQ} &`];
  const isStandard = lines.filter((line) => !DISPENSABLE_LINE.test(line)).join() === `${DNSMASQ} &`;
  return isStandard ? DNSMASQ.split(' ') : ['/bin/sh', START_SCRIPT];
}
