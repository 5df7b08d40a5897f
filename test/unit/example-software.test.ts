import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { globSync } from 'tinyglobby';

/** These examples show that you can test software for which chaos has no code. */
describe('software of the bundled examples', () => {
  const sources = globSync('src/**', { dot: true }).map((file) => ({ file, text: readFileSync(file, 'latin1') }));

  for (const [lab, pattern] of Object.entries({
    zookeeper: /zookeeper/iu,
    rabbitmq: /rabbitmq/iu,
    // Words such as "dnats" do not count, but identifiers such as "parseNatsReply" do.
    nats: /(?<![A-Za-z])(?:nats|NATS)|Nats|[Jj]et[Ss]tream/u,
  })) {
    it(`does not mention ${lab} in src/`, () => {
      assert.ok(existsSync(`labs/${lab}`) && sources.length > 100);
      const mentions = sources.filter(({ file, text }) => pattern.test(`${file}\n${text}`));
      assert.deepEqual(
        mentions.map(({ file }) => file),
        [],
      );
    });
  }
});
