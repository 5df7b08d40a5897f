import assert from 'node:assert/strict';
import type { SignalSpec } from '../../src/plugins/observe/observer.ts';
import { DIAGRAM_STYLES, type DiagramSignal } from '../../src/plugins/observe/diagram-signals.ts';
import type { Topology } from '../../src/model/topology/topology.ts';

const UNITS_BY_VALUE_TYPE: Readonly<Record<string, readonly string[] | RegExp>> = {
  boolean: [''],
  state: [''],
  count: /^[a-z]+$/,
  duration: ['ms'],
  ratio: ['%'],
  rate: ['/s'],
};
const SIGNAL_PATH_PATTERN = /^[a-z0-9-]+(\.[a-z0-9-]+)+(\["[^"\]]+"(,"[^"\]]+")*\])?$/;

/** Asserts the signal properties that `chaos list signals` and the expression checker rely on. */
export function assertValidSignals(id: string, specs: readonly SignalSpec[]): void {
  assert.ok(specs.length > 0);
  const paths = specs.map((spec) => spec.path);
  assert.deepEqual(paths, [...new Set(paths)], 'paths are unique');
  for (const spec of specs) {
    assert.ok(spec.path.startsWith(`${id}.`), spec.path);
    assert.match(spec.path, SIGNAL_PATH_PATTERN);
    assert.ok(spec.about.length > 5, `${spec.path} has a description`);
    assert.ok(Number.isInteger(spec.resolutionNs) && spec.resolutionNs > 0, spec.path);
    const allowed = UNITS_BY_VALUE_TYPE[spec.valueType];
    if (Array.isArray(allowed)) assert.ok(allowed.includes(spec.unit), `${spec.path}: ${spec.unit}`);
    else assert.match(spec.unit, allowed as RegExp, spec.path);
    assertDeclaredValues(spec);
  }
}

/**
 * Asserts that a signal declares its possible values. `chaos validate` needs them to reject a comparison with an
 * impossible value.
 */
export function assertDeclaredValues({ path, valueType, states, format, range }: SignalSpec): void {
  if (range !== undefined) {
    assert.ok(valueType !== 'state' && valueType !== 'boolean', `${path} has a range but is not numeric`);
    assert.ok(range.min <= (range.max ?? Infinity), `${path} has an empty range`);
  }
  const declared = [states, format].filter((each) => each !== undefined).length;
  if (valueType !== 'state') {
    assert.equal(declared, 0, `${path} is not a state signal`);
    return;
  }
  assert.equal(declared, 1, `${path} must declare either 'states' or 'format' (which may be 'free-text')`);
  if (states !== undefined) {
    assert.ok(states.length > 1, `${path} lists its states`);
    assert.deepEqual(states, [...new Set(states)]);
  } else if (typeof format === 'object') {
    assert.ok(format.problemOf('?!'), `the format of ${path} accepts anything: declare 'free-text'`);
  }
}

/**
 * Asserts that a kind's diagram annotations refer to existing signals, possible values and existing parts of the lab.
 */
export function assertValidDiagramSignals(
  diagramSignals: readonly DiagramSignal[],
  specs: readonly SignalSpec[],
  { nodes, links }: Topology,
): void {
  const endpoints = links.flatMap(({ a, b }) => [a, b]);
  const hasNode = (name: string): boolean => nodes.some((node) => node.name === name);
  for (const { signal, at, as } of diagramSignals) {
    const spec = specs.find(({ path }) => path === signal);
    assert.ok(spec !== undefined, `${signal} is not a signal of this kind`);
    const values = spec.valueType === 'boolean' ? ['true', 'false'] : (spec.states ?? []);
    assert.ok(Object.keys(as).length > 0, signal);
    for (const [value, { say, look }] of Object.entries(as)) {
      assert.ok(values.includes(value), `${signal} is never '${value}'`);
      assert.match(say, /^\S+( \S+){0,2}$/, signal);
      assert.ok(DIAGRAM_STYLES.includes(look), look);
    }
    if (at.type === 'node') assert.ok(hasNode(at.node), signal);
    else if (at.type === 'link')
      assert.ok(
        links.some(({ id }) => id === at.link),
        signal,
      );
    else if (at.type === 'port')
      assert.ok(
        endpoints.some((end) => end.node === at.node && end.interface === at.interface),
        signal,
      );
    else assert.ok(hasNode(at.from), signal);
    if (at.type === 'neighbours') assert.ok(hasNode(at.to), signal);
  }
}

/** Returns the parameters with one key that no schema knows. */
export function withExtraKey(params: unknown): unknown {
  return { ...(params as Record<string, unknown>), surplus: 1 };
}
