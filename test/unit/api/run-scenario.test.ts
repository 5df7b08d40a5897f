import assert from 'node:assert/strict';
import { run } from '../../../src/api/run-scenario.ts';

describe('run() rejects with a complete message', () => {
  const invalidCalls: readonly [string, string, object, string, RegExp][] = [
    ['for a misspelled scenario name', 'two-node', {}, 'not-found', /did you mean two-nodes\?/],
    ['without a scenario', undefined, {}, 'usage', /needs a scenario/],
    ['for an empty scenario name', '', {}, 'usage', /needs a scenario/],
    ['for options that are not an object', 'two-nodes', null, 'usage', /^the options of run\(\) must be an object$/],
    ['for scenario text with a missing lab', 'name: x\nlab: nope.yml\n', {}, 'invalid', /\nhint: '-' stands for the YAML text/],
    ['for standard input', '-', {}, 'usage', /run\(TEXT\)/],
    ['for invalid scenario text', 'name: x\nlabb: y\n', {}, 'invalid', /-:2:1: .*\n[^]*did you mean: lab\?/],
    ['for a misspelled option', 'two-nodes', { seeds: 1 }, 'usage', /no option 'seeds'\nhint: did you mean seed\?/],
    ['for an invalid option value', 'two-nodes', { clock: 'wrap' }, 'usage', /^invalid option clock for run\(\): /],
    ['for an unknown parameter', 'two-nodes', { set: { loss: 1 } }, 'usage', /no parameter 'loss'/],
    ['for a signal that has already aborted', 'two-nodes', { signal: AbortSignal.abort() }, 'interrupted', /^aborted before the run started: This operation was aborted$/],
  ]; // prettier-ignore
  for (const [title, scenario, options, code, message] of invalidCalls)
    it(title, () => assert.rejects(run(scenario, options), { code, message }));
});
