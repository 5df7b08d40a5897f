import assert from 'node:assert/strict';
import { inlineIncludes, prependExportRules } from '../../../../../src/plugins/fault/route/bird-export-rules.ts';

const rewritten = (config: string): string => prependExportRules(config, 'RULES').replaceAll(/\s+/g, ' ');

describe('BIRD export rules', () => {
  const bgp = (channel: string): string => `protocol bgp a { ipv4 { ${channel} }; }`;

  for (const [form, before, after] of [
    ['all', 'export all;', 'export filter { RULES accept; };'],
    ['where', 'export where a || b ~ [1, 2];', 'export filter { RULES if (a || b ~ [1, 2]) then accept; reject; };'],
    ['an inline filter', 'export filter { if a then { accept; } reject; };', 'export filter { RULES if a then { accept; } reject; };'],
    ['none', 'export none;', 'export none;'],
    ['limits and tables', 'export limit 5; export table on;', 'export limit 5; export table on;'],
  ] as const) {
    it(`handles ${form}`, () => {
      assert.equal(rewritten(bgp(`import all; ${before}`)), bgp(`import all; ${after}`));
    });
  } // prettier-ignore

  it('copies a named filter with its variables, and leaves the original for imports', () => {
    const filters = 'filter other { reject; } filter custom int n; { n = 1; accept; } ';
    assert.equal(
      rewritten(filters + bgp('import filter custom; export filter custom;')),
      filters + bgp('import filter custom; export filter int n; { RULES n = 1; accept; };'),
    );
  });

  it('changes templates and every routing protocol, but not kernel or pipe protocols', () => {
    const blocks = ['template bgp t', 'protocol ospf v3', 'protocol kernel', 'protocol pipe'];
    const changed = blocks.filter((head) =>
      rewritten(`router id 1.1.1.1; ${head} { ipv6 { export all; }; };`).includes('RULES'),
    );
    assert.deepEqual(changed, ['template bgp t', 'protocol ospf v3']);
  });

  it('ignores comments and strings', () => {
    const config = 'protocol bgp { description "} export all;"; /* export all; */ # export all;\n}';
    assert.equal(prependExportRules(config, 'RULES'), config);
  });

  it('inlines includes that are not commented out', () => {
    const config = '# include "a";\ninclude "b/*.conf";\nlog stderr all;';
    assert.equal(
      inlineIncludes(config, (pattern) => `<${pattern}>`),
      '# include "a";\n\n<b/*.conf>\n\nlog stderr all;',
    );
  });
});
