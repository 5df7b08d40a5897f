import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { load } from 'js-yaml';
import { layerDigest } from '../../../../src/lab/image/layers/layer-digest.ts';
import { chaos } from '../../../cli/chaos.ts';
import { MachineWithDocker } from '../../machine/machine-with-docker.ts';
import { SEED } from '../../run/chaos-run.ts';
import { ensureDockerCompose } from '../docker-compose.ts';
import type { TestImageStore } from '../test-images.ts';
import type { ProjectOutput } from './observations.ts';

const PROJECTS = fileURLToPath(new URL('projects/', import.meta.url));
const ON_MACHINE = '/opt/chaos/test/lab/compose/differential';
const SLOT_S = 8;

/** The file steps.yml of a project. */
interface ProjectSteps {
  /** Scripts for witness.sh (`in`, `run`) and faults (`fault`, `on`, `during`), in order. */
  readonly steps: readonly any[];
  /** The nodes whose command fails on purpose. */
  readonly failing?: readonly string[];
  /** Patterns that Docker's facts must match. They prove that the project exercises what it is meant to. */
  readonly evidence: readonly string[];
}

/** The host has no witness, so bash connects to each HOST/PORT. */
const REACH_FROM_HOST = `for target; do
  answer=$(timeout 5 bash -c 'exec 3<>/dev/tcp/$0; printf "GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n" >&3; cat <&3' $target 2>&1)
  case $answer in *answer:*) answer=\${answer##*answer: } ;; *refused*) answer=refused ;; *) answer='no answer' ;; esac
  echo "fact reach.$target = $answer"
done`;

const FAULTS = {
  kill: (node) => ({ kill: { node, service: 'cmd' } }),
  crash: (node) => ({ kill: { node, service: 'cmd', restart: false } }),
  restart: (node) => ({ restart: { node, service: 'cmd' } }),
  pause: (node) => ({ 'node-pause': { node } }),
  'node-stop': (node) => ({ 'node-stop': { node, unsynced: 'keep' } }),
};

export function readProject(name: string) {
  const { steps, ...rest } = load(readFileSync(join(PROJECTS, name, 'steps.yml'), 'utf8')) as ProjectSteps;
  let count = 0;
  const prepare = ({ in: node, run, reach, fault, on, during = [] }) => {
    const number = ++count;
    if (fault !== undefined) return { number, fault, node: on, during: during.map(prepare) };
    const argv = node === 'host' ? ['bash', '-c', REACH_FROM_HOST, 'bash', ...reach] : ['witness', run];
    return { number, id: `step ${number} in ${node}`, node, argv };
  };
  return { ...rest, steps: steps.map(prepare) };
}

/** Starts a machine whose Docker has the images and Docker Compose. */
export async function startComposeMachine(store: TestImageStore): Promise<MachineWithDocker> {
  const program = await ensureDockerCompose();
  store.writeDockerArchive(join(store.env.XDG_CACHE_HOME, 'images.tar'));
  const mounts = [
    { from: dirname(program), to: '/opt/compose' },
    { from: store.env.XDG_CACHE_HOME, to: '/opt/images' },
  ];
  const machine = await MachineWithDocker.start({ docker: 'empty', mounts });
  const script = `ln -s "/opt/compose/$0" /root/docker-compose; docker load --input /opt/images/images.tar`;
  const { code, output } = await machine.run('sh', '-ec', script, basename(program));
  if (code !== 0) await machine.stop();
  assert.equal(code, 0, output);
  return machine;
}

export async function runInDocker(machine: MachineWithDocker, name: string): Promise<ProjectOutput> {
  const script = `cp -r ${ON_MACHINE}/projects/$0 /root/$0
    [ "$(docker version --format '{{.Server.Version}}' | cut -d. -f1)" -ge 25 ] ||
      find /root/$0 -name compose.yaml -exec sed -i '/# needs Docker 25$/d' {} +
    exec /node/node ${ON_MACHINE}/programs/compose-in-docker.mjs /root/docker-compose /root/$0 "$1"`;
  const { code, stdout, output } = await machine.run(
    'sh',
    '-ec',
    script,
    name,
    JSON.stringify(readProject(name).steps),
  );
  assert.equal(code, 0, output);
  return JSON.parse(stdout);
}

/** Also asserts that the run leaves the project's files unchanged, and that it passes if the project starts. */
export function runInChaos(store: TestImageStore, name: string, ...args: readonly string[]): ProjectOutput {
  const { steps, failing = [] } = readProject(name);
  const work = mkdtempSync(join(tmpdir(), 'chaos-compose-'));
  try {
    cpSync(join(PROJECTS, name), join(work, name), { recursive: true });
    const scenario = {
      name,
      lab: `${name}/compose.yaml`,
      timeline: toTimeline(steps),
      recovery: '1s',
      ...(failing.length > 0 && { 'may-exit': failing.map((node) => ({ node, program: 'cmd' })) }),
    };
    writeFileSync(join(work, 'scenario.yml'), JSON.stringify(scenario));
    const digest = layerDigest(join(work, name));
    const argv = ['run', 'scenario.yml', '--seed', SEED, '--out', 'out', ...args];
    const { code, stdout, stderr } = chaos(argv, work, {
      env: { ...store.env, DOCKER_HOST: `unix://${work}/no-docker.sock` },
      timeoutMs: 500_000,
    });
    const message = stdout + stderr;
    rmSync(join(work, name, 'compose.lock.json'), { force: true });
    assert.equal(layerDigest(join(work, name)), digest, 'the run has changed the files of the project');
    const read = (path) => (existsSync(join(work, 'out', path)) ? readFileSync(join(work, 'out', path), 'utf8') : '');
    const acts = read('events.ndjson')
      .split('\n')
      .filter((line) => line.includes('"act"'))
      .map((line) => JSON.parse(line))
      .filter(({ type }) => type === 'act');
    const isUp = acts.length > 0;
    assert.equal(code, isUp ? 0 : 2, message);
    const nodes = existsSync(join(work, 'out/logs')) ? readdirSync(join(work, 'out/logs')) : [];
    return {
      isUp,
      message,
      logs: Object.fromEntries(nodes.map((node) => [node, read(`logs/${node}/cmd.log`)])),
      outputs: Object.fromEntries(acts.map(({ step, node, output }) => [`step ${step.slice(1)} in ${node}`, output])),
    };
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Gives each step its own time slot. A fault lasts for the slots of its steps, and is followed by a free slot. */
function toTimeline(steps) {
  let slot = 0;
  const place = ({ number, node, argv, fault, during }) => {
    const step = { id: `s${number}`, at: `${++slot * SLOT_S}s` };
    if (fault === undefined)
      return [{ ...step, act: { as: node, argv: argv.map((word) => word.split('$').join('$$')) } }];
    const inner = during.flatMap(place);
    slot++;
    return [{ ...step, for: `${(during.length + 1) * SLOT_S}s`, ...FAULTS[fault](node) }, ...inner];
  };
  return steps.flatMap(place);
}
