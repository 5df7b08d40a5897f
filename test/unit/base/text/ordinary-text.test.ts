import assert from 'node:assert/strict';
import { isOrdinaryText } from '../../../../src/base/text/ordinary-text.ts';

describe('isOrdinaryText', () => {
  it('accepts words, names, versions and addresses', () => {
    const texts = `MASTER backup production established administratively 7.4-alpine v2.3.1-rc1 Europe/Berlin web_servers
      chk_haproxy eu-central-1 kafka1:9092,kafka2:9092 en_US.UTF-8 802.3ad PostgreSQL OpenConfirm GigabitEthernet0/1
      vlan100 10Gbit fd00::1/64 ops@example.org x86_64 Größe`.split(/\s+/u);
    assert.deepEqual(
      texts.filter((text) => !isOrdinaryText(text)),
      [],
    );
  });

  it('rejects the usual forms of passwords', () => {
    const texts = 'Walnut27 Blue-Otter-42 cisco123 s3cr3t P@ssword hello! xKqPzLmW kqzwrtpa bluepelicanbeak'.split(' ');
    assert.deepEqual(texts.filter(isOrdinaryText), []);
  });
});
