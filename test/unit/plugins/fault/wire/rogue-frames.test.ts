import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { rogueVrrp } from '../../../../../src/plugins/fault/rogue-vrrp/rogue-vrrp.ts';
import { superiorBpdu } from '../../../../../src/plugins/fault/superior-bpdu/superior-bpdu.ts';

/** Returns the parsed parameters, or `path: message` for each schema error. */
const parseParams = (kind, input) => {
  const { success, data, error } = kind.schema.safeParse(input);
  return success ? data : error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`);
};

describe('VRRP advertisements with an authentication header', () => {
  const params = rogueVrrp.schema.parse({
    group: 51,
    source: '10.0.0.9',
    addresses: '10.0.0.1',
    password: 'secret',
    authentication: 'ah',
  });
  const linkDirection = { link: 'l', direction: 'a>b' };
  const buildFrames = (fromNs, toNs) =>
    rogueVrrp
      .phases(params, linkDirection, 'f', { fromNs, toNs })
      .flatMap(({ wants }) => wants.flatMap(({ frames }) => frames))
      .map(({ hex }) => Buffer.from(hex, 'hex'));

  it('signs the immutable fields with HMAC-MD5-96', () => {
    const [frame] = buildFrames(0, 1e9);
    // After the 14-byte Ethernet header, the IP protocol is AH (51) and the next header of AH is VRRP (112).
    assert.equal(frame.readUInt8(14 + 9), 51);
    assert.equal(frame.readUInt8(14 + 20), 112);
    const packet = Buffer.from(frame.subarray(14, 14 + frame.readUInt16BE(16)));
    const icv = Buffer.from(packet.subarray(32, 44));
    // Zero the TOS, the fragment fields, the header checksum and the integrity check value (ICV).
    packet.fill(0, 1, 2).fill(0, 6, 8).fill(0, 10, 12).fill(0, 32, 44);
    const key = Buffer.alloc(8);
    key.write('secret');
    const expected = createHmac('md5', key).update(packet).digest().subarray(0, 12);
    assert.deepEqual(icv, expected);
  });

  it('uses increasing sequence numbers, also across steps', () => {
    const numbers = [...buildFrames(5e9, 15e9), ...buildFrames(20e9, 30e9)].map((frame) => frame.readUInt32BE(14 + 28));
    assert.equal(numbers.length, 22);
    assert.ok(numbers.every((number, k) => k === 0 || number > numbers[k - 1]));
  });
});

describe('superior-bpdu', () => {
  it('accepts consistent spanning tree timers', () => {
    assert.equal(parseParams(superiorBpdu, {}).maxAgeNs, 20e9);
    assert.equal(parseParams(superiorBpdu, { hello: '10s' }).maxAgeNs, 22e9);
    assert.equal(parseParams(superiorBpdu, { 'forward-delay': '4s' }).maxAgeNs, 6e9);
    const fast = { hello: '1s', 'max-age': '6s', 'forward-delay': '4s' };
    assert.equal(parseParams(superiorBpdu, fast).maxAgeNs, 6e9);
  });

  it('rejects inconsistent timers and names the minimum', () => {
    assert.deepEqual(parseParams(superiorBpdu, { hello: '10s', 'max-age': '6s' }), [
      "max-age: 'max-age' must be at least 22s with this 'hello'",
    ]);
    assert.deepEqual(parseParams(superiorBpdu, { 'max-age': '20s', 'forward-delay': '4s' }), [
      "forward-delay: 'forward-delay' must be at least 11s with this 'max-age'",
    ]);
  });
});

describe('rogue-vrrp', () => {
  const base = { group: 51, source: '10.0.0.9', addresses: '10.0.0.1' };

  it('accepts a password only for version 2', () => {
    assert.equal(parseParams(rogueVrrp, { ...base, password: 'secret12' }).password, 'secret12');
    assert.match(parseParams(rogueVrrp, { ...base, password: 'secret123' })[0], /1 to 8 ASCII characters/);
    assert.deepEqual(parseParams(rogueVrrp, { ...base, version: 3, password: 'x' }), [
      'password: VRRP version 3 has no authentication',
    ]);
  });
});
