import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describePlan } from '../../../../src/experiment/plan/describe/describe-plan.ts';
import { selectAnswer } from '../../../../src/results/report/sections/answer.ts';
import { extractQuestion } from '../../../../src/results/report/sections/question.ts';
import { planBundledScenario, planScenarioText, scenarioDirectory } from './plan-bundled-scenario.ts';

const scenarioFiles = readdirSync(scenarioDirectory).filter((file) => file.endsWith('.yml'));

/** The reference example of the scenario language. */
const example = `name: fw-pair-lossy-dci
lab: { file: ../labs/two-site-firewall/two-site-firewall.clab.yml, env: { ADVERT: $advert in s } }
params:
  loss:   { default: 30%, min: 0%, max: 100%, about: "mean loss, each direction" }
  advert: { default: 1s }
groups: { east: site=a, west: site=b, fw: [fw-a, fw-b] }
observe: { gw: { vrrp: { group: 51 } } }
probes:
  users-a: { udp: { from: client-a, to: server, rate: 100/s, ok: { loss: "< 5%", over: 1s } } }
ready: { within: 120s, hold: 10s, that: [gw.masters == 1, users-a.ok] }        # t = 0 is when this has been true for 10 s
timeline:
  - { id: bursts, at: 20s, for: 5m, impair: { link: dci, delay: 20ms, jitter: 5ms, loss: { burst: { mean: $loss, length: 200ms } } } }
  - { id: flapping, after: bursts + 20s, for: 1m, flap: { on: 2s, off: 4s }, black-hole: { link: dci } }
  - { id: one-way-cut, after: flapping + 30s, for: 45s, black-hole: { link: dci, toward: west } }
recovery: { until: ready, at-most: 90s }
measure:
  dual-master: { time: gw.masters > 1, during: each step }
  blackout:    { time: not users-a.ok, during: each step }
expect:
  - { name: dual master stays within budget, always: gw.masters <= 1, during: bursts + 10s, budget: { longest: 4 * $advert, total: 20s, episodes: 5 } }
`;

describe('bundled scenarios', () => {
  it('plans the reference example with the real kinds', () => {
    const plan = planScenarioText(example, 'example.yml', { advert: '2s' });
    assert.deepEqual(
      plan.steps.map(({ describe }) => describe),
      [
        'impair dci (sw-a ↔ sw-b): delay 20ms ±5ms, loss 30% in bursts of 200ms',
        'black-hole dci (sw-a ↔ sw-b): all packets dropped, carrier stays up',
        'black-hole dci (sw-a → sw-b): all packets dropped, carrier stays up',
      ],
    );
    const [check] = plan.checks;
    assert.ok(check?.form === 'always');
    assert.deepEqual(check.budget, { longestNs: 8e9, totalNs: 20e9, episodes: 5 });
    assert.equal(plan.measures.length, 6);
  });

  for (const name of scenarioFiles) {
    it(`plans ${name} @slow`, () => {
      const plan = planBundledScenario(`scenarios/${name}`);
      assert.ok(plan.steps.length > 0 && plan.checks.length > 0);
      assert.ok(describePlan(plan).startsWith(plan.name));
    });
  }
});

describe('the answers of bundled scenarios', () => {
  for (const file of scenarioFiles) {
    const plan = planBundledScenario(`scenarios/${file}`);
    const answerFor = (value: (form: string) => number | boolean): ReturnType<typeof selectAnswer> => {
      const measures = plan.measures.map(({ name, form, text, expression }) => {
        const isState = expression.type === 'binary' && ['==', '!='].includes(expression.operator);
        const isBoolean = form === 'value' && (isState || text.endsWith('.ok'));
        const measuredValue = isBoolean ? value(form) !== 0 : value(form);
        const unit = ['time', 'longest'].includes(form) ? 's' : '';
        return {
          name,
          form,
          text,
          unit,
          windowText: '',
          window: null,
          value: measuredValue,
          resolution: 0,
          n: 1,
          notes: [],
        };
      });
      return selectAnswer(plan, { outcome: 'fail', measures });
    };

    it(`${file} asks a question, and has an answer for zero and non-zero values`, () => {
      assert.match(extractQuestion(plan.about), /\?$/);
      const [zeroAnswer, nonZeroAnswer] = [answerFor(() => 0), answerFor(() => 12)];
      assert.ok(zeroAnswer !== undefined && nonZeroAnswer !== undefined);
      assert.notEqual(zeroAnswer, nonZeroAnswer);
      assert.match(nonZeroAnswer, /\d/);
    });
  }
});
