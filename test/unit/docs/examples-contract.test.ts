import assert from 'node:assert/strict';
import { faultKinds } from '../../../src/plugins/fault/registry.ts';
import { observerKinds } from '../../../src/plugins/observe/registry.ts';
import { probeKinds } from '../../../src/plugins/probe/registry.ts';
import { listKnownImageNames } from '../../../src/model/service/registry.ts';
import type { ImageDefinition } from '../../../src/model/service/service.ts';
import { readDocExamples, importWithExamples } from './examples.ts';

type KindRegistry = Readonly<Record<string, { readonly name: string }>>;
type DescribeContract = (kind: unknown) => void;

const tests = [...readDocExamples().keys()].filter((path) => path.endsWith('.test.ts'));

/** The registries, extended with the plug-ins from the guides, and their contract tests. */
const families = await importWithExamples<Record<string, readonly [KindRegistry, DescribeContract]>>(`
  import { faultKinds } from './src/plugins/fault/registry.ts';
  import { observerKinds } from './src/plugins/observe/registry.ts';
  import { probeKinds } from './src/plugins/probe/registry.ts';
  import { defineFaultTests } from './test/contract/fault-contract.ts';
  import { defineObserverTests } from './test/contract/observer-contract.ts';
  import { defineProbeTests } from './test/contract/probe-contract.ts';
  export const fault = [faultKinds, defineFaultTests];
  export const observer = [observerKinds, defineObserverTests];
  export const probe = [probeKinds, defineProbeTests];
  ${tests.map((path) => `import '${path}';`).join('\n')}
`);

const shipped: Readonly<Record<string, KindRegistry>> = {
  fault: faultKinds,
  observer: observerKinds,
  probe: probeKinds,
};

describe("the guides' examples, registered as documented", () => {
  for (const [family, [kinds, describeKind]] of Object.entries(families)) {
    const added = Object.values(kinds).filter(({ name }) => !(name in (shipped[family] ?? {})));

    it(`include a kind of ${family}`, () => {
      assert.notDeepEqual(added, []);
    });

    added.forEach(describeKind);
  }

  it('include an image whose names do not conflict with other images', async () => {
    const { iperf3 } = await importWithExamples<{ iperf3: ImageDefinition }>(
      `export * from './src/model/service/iperf3.ts'`,
    );
    const names = [iperf3.name, ...iperf3.replaces];
    assert.deepEqual(
      names.filter((name) => listKnownImageNames().includes(name)),
      [],
    );
  });
});
