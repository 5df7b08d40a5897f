import assert from 'node:assert/strict';
import { FloodGate } from '../../../../../src/lab/wire/capture/flood-gate.ts';
import type { LinkNamespaceReport } from '../../../../../src/lab/wire/link-namespace.ts';

describe('FloodGate', () => {
  let gate = new FloodGate();
  let reports: LinkNamespaceReport[] = [];
  const report = (entry: LinkNamespaceReport): void => void reports.push(entry);
  const addFrame = (tNs: number, byte: number, stage: 'in' | 'out' = 'in'): void => {
    const bytes = new Uint8Array([byte]);
    gate.reportUnlessDuplicate({ type: 'frame', tNs, link: 'dci', direction: 'a>b', stage, bytes }, report);
  };
  beforeEach(() => {
    gate = new FloodGate();
    reports = [];
  });

  it('passes every frame of a fast protocol, even if they are identical', () => {
    for (let k = 0; k < 1000; k++) addFrame(k * 10e6, 1);
    gate.reportOmitted(10e9, report);
    assert.equal(reports.length, 1000);
  });

  it('passes looping frames about 100 times per second and counts the rest', () => {
    for (let k = 0; k < 100_000; k++) addFrame(k * 10e3, 1);
    gate.reportOmitted(1e9, report);
    const passed = reports.filter(({ type }) => type === 'frame').length;
    assert.ok(passed >= 100 && passed <= 400, String(passed));
    const expectedFields = { link: 'dci', direction: 'a>b', stage: 'in', tNs: 1e9, sinceNs: 20 * 10e3 };
    assert.deepEqual(reports.at(-1), { type: 'frames-left-out', ...expectedFields, count: 100_000 - passed });
    gate.reportOmitted(2e9, report);
    assert.equal(
      reports.at(-1)?.type === 'frames-left-out' && reports.at(-1)?.tNs,
      1e9,
      'the count is reported only once',
    );
  });

  it('passes new frames and frames at other stages during a flood', () => {
    for (let k = 0; k < 5000; k++) addFrame(k * 10e3, 1);
    reports = [];
    addFrame(50e6, 2);
    addFrame(50e6, 1, 'out');
    assert.equal(reports.length, 2);
  });
});
