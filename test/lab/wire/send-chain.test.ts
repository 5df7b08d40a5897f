import assert from 'node:assert/strict';
import type { DesiredEffect } from '../../../src/model/desired-state/desired-effect.ts';
import { LinkLab } from './link-lab.ts';

/** Tests probe packets that are submitted ahead of time on the host kernel. Requires root and Linux 6.5. */

const RESTART_COUNT = Number(process.env['CHAOS_TEST_INSTANTS'] ?? 5);
const CUT: DesiredEffect = { link: 'l1', direction: 'a>b', fault: 'f', kind: 'cut' };

describe('the link namespace with io_uring send chains', function () {
  this.timeout(600_000);
  let lab: LinkLab;

  before(function () {
    if (process.getuid?.() !== 0) this.skip();
  });

  async function startLabWithStream(): Promise<void> {
    lab = await LinkLab.start({ sendAhead: true });
    await lab.linkNamespace.addWires([lab.buildWireSpec('l1', 'n1', 'n2')]);
    lab.ip('n1', 'addr', 'add', '10.0.0.1/24', 'dev', 'eth1');
    lab.ip('n2', 'addr', 'add', '10.0.0.2/24', 'dev', 'eth1');
    // The first packet must not wait for ARP.
    const mac = lab.link('n2')?.mac ?? '';
    lab.ip('n1', 'neigh', 'replace', '10.0.0.2', 'lladdr', mac, 'dev', 'eth1');
    const { send, receive } = lab.udp('n1', 'n2', '10.0.0.2', 7000);
    lab.linkNamespace.startStream({
      id: 'udp',
      sendFd: send,
      receiveFds: [receive],
      firstAtNs: lab.linkNamespace.now(),
      intervalNs: 1e6,
      packet: new Uint8Array(64),
      sendOffset: 4,
      receiveOffset: 4,
      drainEveryNs: 50e6,
    });
    await lab.waitForReport('the first stream report', (report) => (report.type === 'stream' ? true : undefined));
  }

  it('never reports a reception before the corresponding send', async () => {
    await startLabWithStream();
    await lab.waitForReport('300 sent packets', (report) =>
      report.type === 'stream' && report.firstSequence >= 300 ? true : undefined,
    );
    await lab.stopStream('udp');
    let sent = 0;
    for (const report of lab.reports) {
      if (report.type !== 'stream') continue;
      sent += report.sentNs.length;
      assert.ok(report.receivedSequence.every((sequence) => sequence < sent));
    }
    const { received } = lab.stream('udp');
    assert.deepEqual([received.size, sent > 300], [sent, true], 'all packets arrived');
    await lab.close();
  });

  it('counts exactly the packets that a cut drops', async () => {
    await startLabWithStream();
    await lab.applyBoundary('cut', [CUT]);
    await new Promise((resolve) => setTimeout(resolve, 100));
    const from = lab.reports.length;
    await lab.applyBoundary('heal', []);
    const verification = await lab.waitForReport(
      'a verification report',
      (report) => (report.type === 'verification' ? report : undefined),
      from,
    );
    await lab.stopStream('udp');
    const { sent, received } = lab.stream('udp');
    const lost = sent.length - received.size;
    assert.ok(lost > 0);
    assert.deepEqual([verification.quantity, verification.seen, verification.hit], ['cut', lost, lost]);
    await lab.close();
  });

  // The kernel keeps writing to a ring while it closes it. If the ring were in V8's memory, this would corrupt the next
  // worker and cause a SIGSEGV.
  it('can be closed during a chain and restarted repeatedly', async () => {
    for (let k = 0; k < RESTART_COUNT; k++) {
      await startLabWithStream();
      await lab.waitForReport('ten received packets', () => (lab.stream('udp').order.length >= 10 ? true : undefined));
      await lab.close();
      const { sent, received, order } = lab.stream('udp');
      assert.equal(received.size, order.length, `start ${k} received a packet twice`);
      assert.ok(Math.max(...order) < sent.length, `start ${k} received a packet that it never sent`);
    }
  });
});
