import assert from 'node:assert/strict';
import { WasteFilter } from '../../../../src/search/hunt/waste-filter.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { prepare } from './modeled-hunt.ts';

const step = (kind, settings, atS, forS) => ({
  fault: { kind, settings },
  atMs: atS * 1000,
  forMs: forS * 1000,
});
const cut = (atS = 1, forS = 10) => step('black-hole', { link: 'a1~sw' }, atS, forS);
const kill = (node, atS) => step('kill', { node, service: 'redis' }, atS, 1);
const skew = (node, atS, forS = 5) => step('clock-skew', { node, ahead: `${atS}s` }, atS, forS);
const PRIMARY = { now: 'copies.primary' };

describe('the waste filter of a hunt', () => {
  const { path } = useTempDirectory();

  async function create() {
    const { lab, isValid } = await prepare(path());
    const filter = new WasteFilter(lab, { values: [] });
    return {
      isValid: (...steps) => isValid({ seed: 1, steps }),
      allows: (...steps) => filter.allows({ seed: 1, steps }),
      learn: (steps, fields = {}) =>
        filter.learn({ seed: 1, steps }, { isComplete: true, failures: [], blamedSteps: [], steps, ...fields }),
    };
  }

  it('does not repeat a fault without effect, on any node with the same role', async () => {
    const { allows, learn } = await create();
    assert.ok(allows(skew('a1', 1)));
    learn([skew('a1', 1)], { blamedSteps: [0] });
    assert.ok(!allows(skew('a1', 2, 500)) && !allows(skew('b1', 1)));
    assert.ok(allows(skew('client', 1)));
  });

  it('tries a filter that matched no frame again only for much longer', async () => {
    const { allows, learn } = await create();
    const drop = (forS) => step('drop', { link: 'a1~sw', protocol: 'arp' }, 1, forS);
    learn([drop(5)], { blamedSteps: [0] });
    assert.deepEqual([allows(drop(19)), allows(drop(20))], [false, true]);
  });

  it('lets other faults join a reactive fault only after it has had the time to work', async () => {
    const { allows, learn } = await create();
    assert.ok(!allows(skew('a1', 1, 20), cut(10)));
    learn([skew('a2', 1, 5)]);
    assert.ok(allows(skew('a1', 1, 20), cut(10)) && allows(cut(1), skew('a1', 30)));
    assert.ok(!allows(skew('a1', 1, 20), cut(2)) && !allows(cut(1), skew('a1', 12)));
    assert.ok(allows(skew('a1', 1, 2)) && !allows(cut(1), skew('a1', 30, 2)));
    learn([skew('a2', 1, 5)], { unhealthyAtMs: 1500 });
    assert.ok(allows(skew('a1', 1, 20), cut(2)));
  });

  it('keeps other faults away from a clean shutdown', async () => {
    const { allows } = await create();
    const stop = (atS) => step('kill', { node: 'a1', service: 'redis', signal: 'TERM' }, atS, 60);
    assert.ok(allows(stop(1)) && allows(stop(1), cut(12)) && allows(cut(1), stop(30)));
    assert.ok(!allows(stop(1), cut(5)) && !allows(cut(1), stop(12)));
  });

  it('blames a combination, and keeps its faults', async () => {
    const { allows, learn } = await create();
    learn([cut(), kill('a1', 2)], { blamedSteps: [1] });
    assert.deepEqual([allows(cut(), kill('a2', 5)), allows(kill('a1', 2)), allows(cut())], [false, true, true]);
  });

  it('does not blame a step for a target that a failure has removed', async () => {
    const { allows, learn } = await create();
    learn([kill('a1', 2)], { blamedSteps: [0], failures: [{ check: 'no crashes' }] });
    assert.ok(allows(kill('a1', 2)));
  });

  it('aims at a role only when it has a holder, and learns how long that takes', async () => {
    const { allows, learn } = await create();
    assert.ok(allows(kill(PRIMARY, 1), cut(1)) && !allows(cut(), kill(PRIMARY, 5)));
    const steps = [cut(), kill(PRIMARY, 25)];
    assert.ok(allows(...steps));
    learn(steps, { blamedSteps: [1], steps: [steps[0], null] });
    assert.deepEqual([allows(...steps), allows(cut(), kill(PRIMARY, 40))], [false, true]);
  });

  it('rejects two faults that need the same interface or process', async () => {
    const { isValid } = await create();
    const down = (end, atS) => step('admin-down', { end }, atS, 5);
    const pause = (node) => step('pause', { node, process: 'redis-server' }, 1, 5);
    assert.deepEqual(
      [isValid(down('a1:eth1', 1), down('a1:eth1', 2)), isValid(pause('a1'), kill('a1', 2))],
      [false, false],
    );
    assert.ok(isValid(down('a1:eth1', 1), down('a2:eth1', 2)) && isValid(pause('a2'), kill('a1', 2)));
  });
});
