import assert from 'node:assert/strict';
import { run } from '../../../src/runner/run-scenario.ts';

describe('run() rejects with a complete message', () => {
  const invalidCalls: readonly [string, string, object, string, RegExp][] = [
    ['a name that is nearly one', 'two-node', {}, 'not-found', /did you mean two-nodes\?/],
    ['standard input, which is not its own', '-', {}, 'usage', /run\(TEXT\)/],
    ['a text that is no scenario', 'name: x\nlabb: y\n', {}, 'invalid', /-:2:1: .*\n[^]*did you mean: lab\?/],
    ['an option that is nearly one', 'two-nodes', { seeds: 1 }, 'usage', /no option 'seeds'\nhint: did you mean seed\?/],
    ['a value that an option has not', 'two-nodes', { clock: 'wrap' }, 'usage', /^invalid option clock for run\(\): /],
    ['a parameter that the scenario has not', 'two-nodes', { set: { loss: 1 } }, 'usage', /no parameter 'loss'/],
    ['to begin what is over', 'two-nodes', { signal: AbortSignal.abort() }, 'interrupted', /^aborted before the run started: This operation was aborted$/],
  ]; // prettier-ignore
  for (const [title, scenario, options, code, message] of invalidCalls)
    it(title, () => assert.rejects(run(scenario, options), { code, message }));
});
