import assert from 'node:assert/strict';
import {
  chooseDocker,
  type DockerRequest,
  type DockerAvailability,
  type DockerAvailabilities,
} from '../../../../src/lab/containerlab/choose-docker.ts';

const available: DockerAvailability = { works: true, detail: 'answers' };
const unavailable = (detail: string, ...fix: readonly string[]): DockerAvailability => ({
  works: false,
  detail,
  ...(fix.length > 0 && { fix }),
});

const all: DockerAvailabilities = { host: available, own: available, guest: available };
const auto: DockerRequest = { docker: 'auto', kernel: 'auto', clock: 'auto' };

describe('chooseDocker', () => {
  const choices: readonly (readonly [Partial<DockerRequest>, Partial<DockerAvailabilities>, string])[] = [
    [{}, {}, 'host'],
    [{}, { host: unavailable('no daemon answers') }, 'own'],
    [{}, { host: unavailable('no daemon answers'), own: unavailable('no /proc/modules') }, 'guest'],
    [{ kernel: 'host' }, { host: unavailable('no daemon answers') }, 'own'],
    [{ kernel: 'embedded' }, {}, 'guest'],
    [{ docker: 'own' }, {}, 'own'],
    [{ docker: 'own' }, { own: unavailable('no /proc/modules') }, 'guest'],
    [{ docker: 'own', kernel: 'embedded' }, {}, 'guest'],
    [{ docker: 'host', kernel: 'host', clock: 'real' }, {}, 'host'],
  ];
  for (const [request, availabilities, location] of choices) {
    it(`chooses ${location} for ${JSON.stringify(request)} with unavailable [${Object.keys(availabilities).join(', ')}]`, () => {
      const choice = chooseDocker({ ...auto, ...request }, { ...all, ...availabilities });
      assert.equal(choice.place, location);
    });
  }

  it('explains the choice and why the preferred ones were skipped', () => {
    const availabilities = {
      ...all,
      host: unavailable('no daemon answers'),
      own: unavailable('no /proc/modules'),
    };
    assert.equal(
      chooseDocker(auto, availabilities).why,
      'a private Docker in the embedded kernel (answers); ' +
        "cannot use the host's Docker: no daemon answers; " +
        'cannot use a private Docker in a sandbox on the host kernel: no /proc/modules',
    );
  });

  it('rejects an explicit choice that is unavailable, with a fix', () => {
    const availabilities = {
      ...all,
      own: unavailable('dockerd is not installed', 'apt-get', 'install', '-y', 'docker.io'),
    };
    assert.throws(() => chooseDocker({ ...auto, docker: 'own', kernel: 'host' }, availabilities), {
      code: 'cannot-run-here',
      message: /sandbox on the host kernel: dockerd is not installed$/,
      hint: 'apt-get install -y docker.io\n  or: --kernel embedded\n  or: --driver netns',
    });
    assert.throws(() => chooseDocker({ ...auto, docker: 'host' }, { ...all, host: unavailable('none') }), {
      code: 'cannot-run-here',
      message: /the host's Docker: none$/,
    });
  });

  it('rejects impossible combinations', () => {
    assert.throws(() => chooseDocker({ ...auto, clock: 'warp' }, all), {
      code: 'cannot-run-here',
      message: /cannot run with the warp clock/,
    });
    assert.throws(() => chooseDocker({ ...auto, docker: 'host', kernel: 'embedded' }, all), {
      code: 'usage',
      message: /cannot run on the embedded kernel/,
    });
  });
});
