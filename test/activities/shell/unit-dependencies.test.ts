import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseBlocker } from '../../../activities/cluster/kubelet/parse/blocker.ts';
import { parseNodeObservation } from '../../../activities/cluster/kubelet/parse/kubelet.ts';
import { fakeNode } from '../support/fakes/node.ts';
import { type FakeUnit, fakeUnits, waitingFor } from '../support/fakes/systemd.ts';
import { withLibrariesOf } from '../support/library.ts';
import { runOn } from '../support/refused-script.ts';

const target = 'kubelet-dependencies.target';
const unit = 'ovs-configuration.service';

const requiring = (state: FakeUnit, more: Record<string, FakeUnit> = {}) => ({
  'kubelet.service': { Requires: `sysinit.target crio.service ${target}` },
  'sysinit.target': { ActiveState: 'active' },
  'crio.service': { Requires: target },
  [target]: { Requires: unit },
  [unit]: state,
  ...more,
});

const failed = { ActiveState: 'failed' };

const cases: [when: string, Record<string, FakeUnit>, blocker?: string][] = [
  ['a unit has not finished', waitingFor(unit), `${unit} waiting`],
  ['the runtime has not finished starting', waitingFor('crio.service'), 'crio.service waiting'],
  ['a unit has failed', requiring(failed), `${unit} failed`],
  ['a unit file is invalid', requiring({ LoadState: 'bad-setting' }), `${unit} failed`],
  ['a unit is masked', requiring({ LoadState: 'masked' }), `${unit} masked`],
  ['a unit is missing', requiring({ LoadState: 'not-found' }), `${unit} not-found`],
  [
    'a unit has failed because of another',
    requiring({ ...failed, BindsTo: 'var.mount' }, { 'var.mount': failed }),
    'var.mount failed',
  ],
  ['the kubelet is only stopped', requiring({})],
  [
    'a unit failed after the target was reached',
    requiring(failed, { [target]: { Requires: unit, ActiveState: 'active' } }),
  ],
  ['only the runtime has failed', requiring({}, { 'crio.service': failed })],
  [
    'a failed unit is only ordered before the kubelet',
    { 'kubelet.service': { After: unit }, [unit]: failed },
  ],
  [
    'the kubelet is being stopped',
    { ...waitingFor(unit), 'kubelet.service': { After: unit, job: 'stop waiting' } },
  ],
  [
    'two units require each other',
    { 'kubelet.service': { Requires: unit }, [unit]: { Requires: 'kubelet.service' } },
  ],
];

describe('the unit that blocks the kubelet', { concurrency: 2 }, () => {
  for (const [when, units, blocker] of cases)
    it(`is ${blocker ?? 'none'} when ${when}`, async (t) => {
      const node = fakeNode(t);
      fakeUnits(node, units);
      const shell = 'dependencies::report kubelet.service || :; cat "$WORK_DIR/values"';
      const [first] = (await withLibrariesOf(node, 'observe-kubelet.sh', shell)).split('\0');
      assert.equal(first, blocker ? `blocker=kubelet.service ${blocker}` : '');
    });

  it('is observed with its error, but only while the kubelet is not running', async (t) => {
    const node = fakeNode(t);
    fakeUnits(node, waitingFor(unit));
    node.write('fake/journal', journalOf('configure-ovs.sh[7]: no default route'));
    const observe = async () => parseNodeObservation(await runOn(node, 'observe-kubelet 15')).kubelet.blocker;
    assert.equal(await observe(), undefined);
    node.unit({ ActiveState: 'inactive', SubState: 'dead' });
    const expected = { blocks: 'kubelet.service', name: unit, state: 'waiting', error: 'no default route' };
    assert.deepEqual(await observe(), expected);
  });
});

function journalOf(...lines: string[]): string {
  return lines.map((line, index) => `${1000 + index}.000000 master-1 ${line}\n`).join('');
}

it("a failed unit's error is that of its last run, without secrets", () => {
  const exit = `systemd[1]: ${unit}: Main process exited, code=exited, status=1/FAILURE`;
  const journal = journalOf(
    'sh[7]: Error: an earlier run',
    exit,
    'sh[8]: no route to https://site:hunter2@proxy.test',
    exit,
    'systemd[1]: Failed to start Configures OVS.',
  );
  const { blocker } = parseBlocker({ blocker: `kubelet.service ${unit} failed`, 'blocker.journal': journal });
  assert.equal(blocker?.error, 'no route to https://site:[redacted]@proxy.test');
  assert.throws(() => parseBlocker({ blocker: `kubelet.service ${unit} unheard-of` }), /unheard-of/);
});
