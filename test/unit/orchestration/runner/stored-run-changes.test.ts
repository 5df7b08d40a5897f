import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashRunSources } from '../../../../src/orchestration/runner/directory/run-sources.ts';
import { findStoredRunChange } from '../../../../src/orchestration/runner/replay/stored-run-changes.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('the bound files of a stored run', () => {
  const directory = useTempDirectory();

  /** Records a run with an executable script, then changes the script's mode. */
  function changeAfterChmod(mode, omitted = {}) {
    const lab = join(directory.path(), 'lab');
    const script = join(lab, '0', 'start.sh');
    mkdirSync(join(lab, '0'), { recursive: true });
    writeFileSync(script, '#!/bin/sh\n');
    chmodSync(script, 0o755);
    const run = { ...flakyWanRun(1).run, scenarioText: '', labText: '' };
    const sources = { ...hashRunSources(run, lab), ...omitted };
    chmodSync(script, mode);
    return findStoredRunChange(directory.path(), { ...run, sources });
  }

  it('reports a script that is no longer executable', async () => {
    assert.match(await changeAfterChmod(0o644), /execute permissions/);
  });

  it('accepts a copy made with another umask', async () => {
    assert.equal(await changeAfterChmod(0o700), undefined);
  });

  it('accepts an older run that did not record the executable files', async () => {
    assert.equal(await changeAfterChmod(0o644, { executables: undefined }), undefined);
  });
});
