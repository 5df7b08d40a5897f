import { faultKinds } from '../../src/plugins/fault/registry.ts';
import { defineFaultTests } from './fault-contract.ts';

for (const kind of Object.values(faultKinds)) defineFaultTests(kind);
