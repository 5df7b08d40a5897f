export { computeAxisTicks } from '../report/axis-ticks.ts';
