import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { mayBeOwnImage, needsOwnImage } from '../../../../src/lab/image/build/install-lab-image.ts';
import { LabRepository } from '../../../../src/lab/image/debian/lab-repository.ts';

const FROM = 'FROM scratch\n';

describe('LabRepository', () => {
  let work;
  before(() => (work = mkdtempSync(join(tmpdir(), 'chaos-repository-'))));
  after(() => rmSync(work, { recursive: true }));

  function createRepository(files) {
    const root = mkdtempSync(join(work, 'repository-'));
    for (const [path, text] of Object.entries({ '.git/HEAD': '', 'lab/lab.clab.yml': '', ...files })) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }
    return { root, open: () => new LabRepository(join(root, 'lab/lab.clab.yml')) };
  }

  /** Returns 'DOCKERFILE in CONTEXT ARGUMENTS', 'ask' if the user must choose, or 'pull'. */
  function decide(image, files) {
    const { root, open } = createRepository(files);
    const found = open().findBuild(image);
    if (!mayBeOwnImage(image, found)) return 'pull';
    if (found.build === undefined) return 'ask';
    const { dockerfile, context, buildArguments, target } = found.build;
    return [relative(root, dockerfile), 'in', relative(root, context) || '.', ...buildArguments, target ?? []]
      .flat()
      .join(' ');
  }

  // prettier-ignore
  const cases = [
    ['a script with options and CRLF', 'acme/r:1', { 'build.sh': 'sudo docker build --no-cache --network host \\\r\n  --build-arg V=2 --target=small -t acme/r:1 -f img/R.df . > log\r\n', 'img/R.df': FROM }, 'img/R.df in . V=2 small'],
    ['a script that runs from the root', 'r', { 'scripts/up.sh': 'docker buildx build --load -t r:latest images/a', 'images/a/Dockerfile': FROM }, 'images/a/Dockerfile in images/a'],
    ['variables of a sourced file', 'r:1', { 'lab/s/up.sh': '. "$(dirname "$0")/lib.sh"\nrun_docker build -t "${IMAGE}" "${TOP_DIR}"', 'lab/s/lib.sh': 'IMAGE="${IMAGE:-r:1}"\nTOP_DIR="$(cd "$(dirname "$0")/.." && pwd)"', 'lab/Dockerfile': FROM, Dockerfile: FROM }, 'lab/Dockerfile in lab'],
    ['a Makefile', 'acme/r:2', { Makefile: 'DOCKER ?= docker\nTAG := 2\nimage:\n\tcd x && $(DOCKER) build -t acme/r:$(TAG) .\n', 'x/Dockerfile': FROM, Dockerfile: FROM }, 'x/Dockerfile in x'],
    ['a Compose file', 'acme/r', { 'compose.yml': 'services:\n  r: {image: acme/r, build: {context: x, dockerfile: D, args: {A: 1}}}\n', 'x/D': FROM }, 'x/D in x A=1'],
    ['a README', 'acme/r', { 'README.md': 'Run `docker build -t acme/r x` first.', 'x/Dockerfile': FROM }, 'x/Dockerfile in x'],
    ['a loop', 'acme/r', { 'b.sh': 'for i in r s; do docker build -t acme/$i $i; done', 'r/Dockerfile': FROM, 's/Dockerfile': FROM, Dockerfile: FROM }, 'r/Dockerfile in r'],
    ['a directory name', 'acme/router:1', { 'router/Dockerfile': FROM, 'host/Dockerfile': FROM }, 'router/Dockerfile in router'],
    ['a file name', 'router', { 'Dockerfile.router': FROM }, 'Dockerfile.router in .'],
    ['one Dockerfile per lab', 'r', { 'lab/b.sh': 'docker build -t r .', 'lab/Dockerfile': FROM, 'other/b.sh': 'docker build -t r .', 'other/Dockerfile': FROM }, 'lab/Dockerfile in lab'],
    ['two builds for one name', 'acme/r', { 'b.sh': 'docker build -t acme/r a\ndocker build -t acme/r b', 'a/Dockerfile': FROM, 'b/Dockerfile': FROM }, 'ask'],
    ['two directories with its name', 'acme/r', { 'a/r/Dockerfile': FROM, 'b/r/Dockerfile': FROM }, 'ask'],
    ['a README that does not name the directory', 'acme/r', { 'README.md': 'docker build -t acme/r .', Dockerfile: FROM, 'r/Dockerfile': FROM }, 'ask'],
    ['an argument that only the script knows', 'acme/r', { 'b.sh': 'docker build --build-arg V=$1 -t acme/r r', 'r/Dockerfile': FROM }, 'ask'],
    ['a directory that only the script knows', 'acme/r', { 'b.sh': 'cd "$1"\ndocker build -t acme/r .', Dockerfile: FROM }, 'ask'],
    ['a build of another version', 'acme/r:2', { 'b.sh': 'docker build -t acme/r:1 x', 'x/Dockerfile': FROM }, 'ask'],
    ['a build without its Dockerfile', 'acme/r', { 'b.sh': 'echo "run: docker build -t acme/r ."' }, 'ask'],
    ['another version without its Dockerfile', 'acme/r:2', { 'b.sh': 'docker build -t acme/r:1 x' }, 'ask'],
    ['a similar directory name', 'acme/lab-router', { 'router/Dockerfile': FROM }, 'ask'],
    ['a Dockerfile that extends the image', 'grafana/grafana', { 'grafana/Dockerfile': 'FROM grafana/grafana:11\n' }, 'pull'],
    ['a tag of only variables', 'acme/r', { 'b.sh': 'docker build -t "$1:$2" .', Dockerfile: FROM }, 'pull'],
    ['a name in another registry', 'ghcr.io/acme/r', { 'r/Dockerfile': FROM }, 'pull'],
    ['a digest', `acme/r@sha256:${'0'.repeat(64)}`, { 'r/Dockerfile': FROM }, 'pull'],
  ] as const;
  for (const [title, image, files, expected] of cases) {
    it(`${title}: ${expected}`, () => assert.equal(decide(image, files), expected));
  }

  it('uses no context outside the repository', () => {
    const outside = createRepository({ Dockerfile: FROM }).root;
    const { root, open } = createRepository({ 'b.sh': `docker build -t a ${outside}\ndocker build -t b link` });
    symlinkSync(outside, join(root, 'link'));
    assert.deepEqual(
      ['a', 'b'].flatMap((image) => open().findBuild(image).candidates),
      [],
    );
  });

  it('prefers a built-in replacement unless a command builds that name', () => {
    const files = { 'b.sh': 'docker build -t acme/frr x', 'x/Dockerfile': FROM, 'alpine/Dockerfile': FROM };
    const repository = createRepository(files).open();
    const needed = ['acme/frr', 'frrouting/frr', 'alpine', 'acme/r'].filter((name) => needsOwnImage(name, repository));
    assert.deepEqual(needed, ['acme/frr', 'acme/r']);
  });
});
