import assert from 'node:assert/strict';
import { requiredImages } from '../../../../../src/orchestration/runner/images/image-checks.ts';
import {
  requirePulledImages,
  validateNeededImages,
} from '../../../../../src/orchestration/runner/images/needed-images.ts';
import { readScenario } from '../../../../../src/input/scenario/read-scenario.ts';
import { baseScenario, getProblemAtMark, plan, topology } from '../../../experiment/plan/fixture.ts';

const installed = [{ name: 'docker.io/library/redis:7', release: '' }] as never;

function listProblems(images: string, driver = 'netns'): string {
  try {
    validateNeededImages(
      readScenario(`name: a\nlab: b\nneeds: { images: [${images}] }`, 's.yml'),
      driver,
      () => installed,
    );
    return '';
  } catch (error) {
    assert.equal(error.code, 'invalid');
    return error.problems.map(({ position, message, near }) => `${position.column} ${message} ${near}`).join('\n');
  }
}

describe('needs.images', () => {
  it('accepts built-in and pulled images', () => {
    assert.equal(listProblems('frr, chaos/etcd, frr@trixie, redis:7'), '');
  });

  it('rejects an image that has not been pulled, even if a built-in image could replace it', () => {
    assert.match(listProblems('redis:6'), /^19 the image 'redis:6' is neither built in nor installed/);
    assert.throws(() => requirePulledImages(['frr', 'redis:6'], installed), { code: 'cannot-run-here' });
    requirePulledImages(['frr', 'redis:7'], installed);
  });

  it('suggests a misspelled name or release', () => {
    assert.match(listProblems('keepalive'), / keepalived$/);
    assert.match(listProblems('frr@trixy'), /unknown release .* frr@trixie$/);
    assert.match(listProblems('Acme/App'), /not a valid image reference/);
  });

  it('rejects labs whose images chaos does not prepare', () => {
    assert.match(listProblems('frr', 'containerlab'), /cannot be used with --driver containerlab/);
    const text = 'name: a\nlab: { attach: b }\nneeds: { ¶images: [frr] }';
    const options = { topology: { ...topology, attached: {} as never } };
    assert.match(getProblemAtMark(text, 'invalid', options).message, /existing lab/);
  });

  it('adds the built-in images to the requirements of a plan', () => {
    const required = requiredImages([plan(`${baseScenario}needs: { images: [chaos/frr@trixie, redis:7] }`)]);
    assert.ok(required.some(({ name, release }) => name === 'frr' && release === 'trixie'));
  });
});
