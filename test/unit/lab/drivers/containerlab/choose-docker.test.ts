import assert from 'node:assert/strict';
import {
  chooseDocker,
  type DockerRequest,
  type DockerAvailability,
  type DockerAvailabilities,
} from '../../../../../src/lab/drivers/containerlab/docker/choose-docker.ts';

const available: DockerAvailability = { works: true, detail: 'running' };
const unavailable = (detail: string, ...fix: readonly string[]): DockerAvailability => ({
  works: false,
  detail,
  ...(fix.length > 0 && { fix }),
});

const allAvailable: DockerAvailabilities = { host: available, own: available, guest: available };
const auto: DockerRequest = { docker: 'auto', kernel: 'auto', clock: 'auto' };

describe('chooseDocker', () => {
  // Each row has the request, the Docker daemons that are unavailable, and the expected choice.
  const choices: readonly (readonly [Partial<DockerRequest>, Partial<DockerAvailabilities>, string])[] = [
    [{}, {}, 'host'],
    [{}, { host: unavailable('the daemon does not respond') }, 'own'],
    [{}, { host: unavailable('the daemon does not respond'), own: unavailable('no /proc/modules') }, 'guest'],
    [{ kernel: 'host' }, { host: unavailable('the daemon does not respond') }, 'own'],
    [{ kernel: 'embedded' }, {}, 'guest'],
    [{ docker: 'own' }, {}, 'own'],
    [{ docker: 'own' }, { own: unavailable('no /proc/modules') }, 'guest'],
    [{ docker: 'own', kernel: 'embedded' }, {}, 'guest'],
    [{ docker: 'host', kernel: 'host', clock: 'real' }, {}, 'host'],
  ];
  for (const [request, availabilities, location] of choices) {
    it(`chooses ${location} for ${JSON.stringify(request)} with unavailable [${Object.keys(availabilities).join(', ')}]`, () => {
      const choice = chooseDocker({ ...auto, ...request }, { ...allAvailable, ...availabilities });
      assert.equal(choice.place, location);
    });
  }

  it('explains the choice and why the preferred ones were skipped', () => {
    const availabilities = {
      ...allAvailable,
      host: unavailable('the daemon does not respond'),
      own: unavailable('no /proc/modules'),
    };
    assert.equal(
      chooseDocker(auto, availabilities).why,
      'a private Docker in the embedded kernel (running); ' +
        "cannot use the host's Docker: the daemon does not respond; " +
        'cannot use a private Docker in a sandbox on the host kernel: no /proc/modules',
    );
  });

  it('rejects an explicit choice that is unavailable, with a fix', () => {
    const availabilities = {
      ...allAvailable,
      own: unavailable('dockerd is not installed', 'apt-get', 'install', '-y', 'docker.io'),
    };
    assert.throws(() => chooseDocker({ ...auto, docker: 'own', kernel: 'host' }, availabilities), {
      code: 'cannot-run-here',
      message: /sandbox on the host kernel: dockerd is not installed$/,
      hint: 'apt-get install -y docker.io\n  or: --kernel embedded\n  or: --driver netns',
    });
    assert.throws(() => chooseDocker({ ...auto, docker: 'host' }, { ...allAvailable, host: unavailable('none') }), {
      code: 'cannot-run-here',
      message: /the host's Docker: none$/,
    });
  });

  it('rejects impossible combinations', () => {
    assert.throws(() => chooseDocker({ ...auto, clock: 'warp' }, allAvailable), {
      code: 'cannot-run-here',
      message: /cannot run with the warp clock/,
    });
    assert.throws(() => chooseDocker({ ...auto, docker: 'host', kernel: 'embedded' }, allAvailable), {
      code: 'usage',
      message: /cannot run on the embedded kernel/,
    });
  });
});
