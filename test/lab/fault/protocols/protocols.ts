import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import type { MeasuredScenario } from '../measured-scenario.ts';
import type { RunEvents } from '../run-events.ts';

/**
 * For each protocol, the strings that identify its frames in tcpdump's output. LACP is tested last, because the bond
 * goes down without it.
 */
export const PROTOCOL_WORDS = {
  isis: ['IS-IS'],
  esp: ['ESP(spi=0x00000041', 'ESP(spi=0x00000061'],
  dhcp: ['BOOTP/DHCP', 'dhcp6'],
  lacp: ['LACPv1'],
} as const;

const ALL_WORDS = [...Object.values(PROTOCOL_WORDS).flat(), 'UDP, length'];
const CAPTURE_S = 2.5;
const SLOT_S = 4;

/** Returns a step that prints tcpdump's names for the frames that reach the server. */
function buildCaptureStep(id: string, atS: number): object {
  const patterns = ALL_WORDS.map((word) => `-e '${word}'`).join(' ');
  const tcpdump = `timeout ${CAPTURE_S} tcpdump -lni eth1 -Q in -Z root 2>/dev/null`;
  const argv = ['sh', '-c', `${tcpdump} | grep -oF ${patterns} | sort -u`];
  return { id, at: `${atS}s`, act: { as: 'server', argv } };
}

const scenario = {
  name: 'protocols',
  lab: fileURLToPath(new URL('protocols.clab.yml', import.meta.url)),
  probes: { ping: { icmp: { from: 'client', to: '10.0.0.2', rate: '2/s' } } },
  ready: { hold: '3s', that: ['ping.ok'] },
  timeline: [
    buildCaptureStep('no-fault', 0),
    ...Object.keys(PROTOCOL_WORDS).flatMap((protocol, k) => [
      { id: protocol, at: `${(k + 1) * SLOT_S}s`, for: '3s', drop: { link: 'wire', protocol } },
      buildCaptureStep(`without-${protocol}`, (k + 1) * SLOT_S + 0.1),
    ]),
  ],
  recovery: '5s',
};

function getMissingWords(run: RunEvents, step: string): readonly string[] {
  const capturedWords = run.actionOutput(step).split('\n');
  return ALL_WORDS.filter((word) => !capturedWords.includes(word));
}

export const protocols: MeasuredScenario = {
  name: 'protocols that the switched lab does not carry',
  scenario,
  measurements: [
    {
      kind: 'drop',
      about: 'tcpdump sees every protocol without a fault',
      check: (run) => {
        assert.deepEqual(getMissingWords(run, 'no-fault'), []);
      },
    },
    ...Object.entries(PROTOCOL_WORDS).map(([protocol, words]) => ({
      kind: 'drop',
      about: `${protocol}: tcpdump misses these frames and no others`,
      check: (run: RunEvents): void => {
        assert.deepEqual(getMissingWords(run, `without-${protocol}`), words);
      },
    })),
  ],
};
