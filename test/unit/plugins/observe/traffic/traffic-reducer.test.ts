import assert from 'node:assert/strict';
import { traffic, getTrafficLinks } from '../../../../../src/plugins/observe/traffic/traffic.ts';
import { TrafficReducer, type TrafficSample } from '../../../../../src/plugins/observe/traffic/traffic-reducer.ts';
import { SignalRecorder, lab } from '../two-site-lab.ts';

function start(): { recorder: SignalRecorder; reducer: TrafficReducer } {
  const params = traffic.schema.parse({});
  const recorder = new SignalRecorder(traffic.signals('t', params, lab));
  return { recorder, reducer: new TrafficReducer('t', getTrafficLinks(params, lab), recorder.set) };
}

const sample = (atS: number, ...segments: TrafficSample['segments']): TrafficSample => ({
  tNs: atS * 1e9,
  segments,
});

/** Returns the counters of one direction of a link. */
const segment = (link: string, frames: number, stormFrames = 0, amplification = 0, queueDrops = 0): TrafficSample['segments'][number] => ({
  link, frames, stormFrames, amplification, queueDrops,
}); // prettier-ignore

describe('TrafficReducer', () => {
  it('computes rates from counters over the elapsed time, summed over both directions', () => {
    const { recorder, reducer } = start();
    reducer.onTraffic(sample(1, segment('dci', 100), segment('dci', 10), segment('core', 5)));
    assert.equal(recorder.get('t.rate'), undefined, 'one sample gives no rate');
    reducer.onTraffic(sample(3, segment('dci', 140, 8, 0, 4), segment('dci', 20), segment('core', 5)));
    assert.equal(recorder.get('t.rate["dci"]'), 25);
    assert.equal(recorder.get('t.rate["core"]'), 0);
    assert.equal(recorder.get('t.rate'), 25);
    assert.equal(recorder.get('t.storm-rate["dci"]'), 4);
    assert.equal(recorder.get('t.overflow'), 2);
  });

  it('reports the amplification of the worse direction, and of the worst link', () => {
    const { recorder, reducer } = start();
    reducer.onTraffic(sample(1, segment('dci', 9, 9, 0.5), segment('dci', 9, 9, 3), segment('core', 1, 1, 1)));
    assert.equal(recorder.get('t.amplification["dci"]'), 3);
    assert.equal(recorder.get('t.amplification["core"]'), 1);
    assert.equal(recorder.get('t.amplification'), 3);
  });
});
