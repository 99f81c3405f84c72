import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import type { Difference } from '../../../domain/cluster/host/differences.ts';
import { known, unknown, valueOf } from '../../../domain/cluster/reading.ts';
import { findRemainingFault } from '../../../domain/diagnosis/repairs/remaining-fault.ts';
import { diffLines } from '../../../domain/pages/plan-text.ts';
import type { DifferenceChoices } from '../../../domain/run/choices/difference.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { configurationRollback } from '../../../domain/runbooks/configuration-rollback/runbook.ts';
import { altered, type Break, causeOf, withDifferences } from '../../support/faults/blame.ts';
import { difference, missingFile } from '../../support/faults/differences.ts';
import { diagnoseOutage, observeOutage } from '../../support/faults/outage.ts';
import { observedAt } from '../../support/observations.ts';

const api = 'kube-apiserver';

const apiExits =
  (error: string): Break =>
  (on) =>
    on.exit(api, error);
const etcdExits: Break = (on) => on.exit('etcd', 'something new');
const notStarted: Break = (on) =>
  on.exit('kube-scheduler', 'before the reboot', { code: 255, reason: 'Unknown' });
const reset: Break = (on) => {
  on.stop('kubelet', 'disabled');
  Object.assign(on.config, { manifests: [], hasState: false });
};

function decide(choices: DifferenceChoices | undefined, fault: Break, ...items: Difference[]) {
  const { observation } = observeOutage(withDifferences(fault, ...items));
  const request = {
    cluster: observation.cluster,
    requester: 'ada',
    origin: 'cli' as const,
    ...(choices && { differences: choices }),
  };
  const input = {
    observation,
    request,
    policy: defaultPolicy,
    runId: 'r1',
    scripts: scriptHashes(),
    now: observedAt,
  };
  return configurationRollback.decide(input);
}

describe('the cause is', () => {
  const cases: [string, Break, Difference[], string | undefined, boolean?][] = [
    [
      'the difference that the error names',
      apiExits('invalid --second-flag'),
      [altered('first-flag'), difference('second-flag')],
      'second-flag',
      true,
    ],
    [
      'a defect, whatever the error names',
      apiExits('invalid --second-flag'),
      [altered('broken', { defect: 'is bad' }), difference('second-flag')],
      'broken',
      true,
    ],
    [
      'a changed line rather than an added one',
      apiExits('boom'),
      [difference('added'), altered('changed')],
      'changed',
      false,
    ],
    [
      'what the pod never worked with',
      apiExits('boom'),
      [difference('old', { history: 'deliberate' }), difference('recent', { history: 'new' })],
      'recent',
      false,
    ],
    [
      'not an edit that the pod worked with',
      apiExits('boom'),
      [difference('old', { history: 'deliberate' })],
      undefined,
    ],
    [
      'not an edit of a component that depends on the failing one',
      apiExits('boom'),
      [altered('other', { readBy: ['kube-scheduler'], defect: 'is bad' })],
      undefined,
    ],
    [
      "not the API server's defect if etcd fails",
      etcdExits,
      [altered('other', { defect: 'is bad' })],
      undefined,
    ],
    [
      'not a guess about the kubelet while it runs pods',
      apiExits('boom'),
      [altered('kubelets', { readBy: ['kubelet'] })],
      undefined,
    ],
    [
      "the kubelet's setting if it does not start one pod",
      notStarted,
      [difference('max-pods', { readBy: ['kubelet'] })],
      'max-pods',
      false,
    ],
    [
      'one mistake in every file that has it',
      apiExits('lookup lb.test'),
      [
        altered('own', { doubt: 'names lb.test', symptoms: ['lb.test'] }),
        altered('same', { doubt: 'names lb.test', symptoms: ['lb.test'], readBy: ['kubelet'] }),
        altered('other', { doubt: 'is old', symptoms: ['lb.test'], readBy: ['kubelet'] }),
      ],
      'own,same',
      true,
    ],
    [
      'the server whose client fails',
      (on) => on.exit('kube-scheduler', 'denied by AlwaysDeny'),
      [difference('plugins', { found: ['- --plugins=AlwaysDeny'] })],
      'plugins',
      true,
    ],
  ];
  for (const [name, fault, items, blamed, isCertain] of cases)
    it(name, () => {
      const cause = causeOf(fault, ...items);
      assert.deepEqual([cause.blamed, cause.isCertain], [blamed, isCertain]);
    });
});

it('a misconfigured etcd is reverted instead of restored', () => {
  const { code, remedy, sentence, isCertain } = causeOf(etcdExits, altered('name', { readBy: ['etcd'] }));
  assert.deepEqual(
    [code, remedy],
    ['ConfigurationDiffers', { runbook: 'ConfigurationRollback', target: 'master-0' }],
  );
  assert.equal(isCertain, false);
  assert.match(sentence, /"--name=1".*kubeadm.*"--name=2".*No error/);
});

const leaderless: Break = (on) => {
  on.master.etcd = on.master.apiServer = known({ healthy: false, detail: 'no leader' }, '');
};
const isSilent: Break = (on) => {
  etcdExits(on);
  const failure = unknown('timed out', '', 'NodeUnreachable', { reason: 'NoResponse' });
  Object.assign(on.master, { kubelet: failure, host: failure, programs: failure });
};
const blamedWith = (first: Break, others: Break) =>
  diagnoseOutage(withDifferences(first, altered('name', { readBy: ['etcd'] })), others, others).flatMap(
    ({ differences }) => differences?.blamed.map(({ id }) => id) ?? [],
  );

describe('a quorum loss is not blamed on an edit of the remaining master', () => {
  it('if the other masters do not respond', () => assert.deepEqual(blamedWith(leaderless, isSilent), []));

  it('if etcd has exited on the other masters', () =>
    assert.deepEqual(blamedWith(leaderless, etcdExits), []));

  it('unless its own etcd has exited too', () => assert.deepEqual(blamedWith(etcdExits, isSilent), ['name']));

  it('unless the other members are running', () =>
    assert.deepEqual(blamedWith(leaderless, leaderless), ['name']));
});

const runtimeFails: Break = (on) =>
  on.fail('kubelet', 'rpc error: code = Unimplemented desc = unknown service runtime.v1.RuntimeService');
const runtimeSettings = ['sandbox_image', 'config_path'].map((setting) =>
  altered(setting, { setting, readBy: ['runtime'], reference: 'defaults' }),
);

it('several differences from the defaults are not reverted on a guess', () => {
  const { blamed, remedy } = causeOf(runtimeFails, ...runtimeSettings);
  assert.deepEqual([blamed, 'runbook' in remedy], ['sandbox_image,config_path', false]);
});

it("the runtime's settings do not take the blame for its damaged store", () => {
  const error =
    'Failed to create sandbox for pod: failed to extract layer: content digest sha256:ab: not found';
  const { blamed, commands } = causeOf(
    (on) => {
      apiExits('')(on);
      on.log('kubelet', `${error} pod="kube-system/kube-apiserver-master-0"`);
    },
    ...runtimeSettings,
  );
  assert.deepEqual([blamed, commands?.at(-1)], [undefined, 'sudo reboot']);
});

it('an error that the runtime logged only at its start points to the setting', () => {
  const { blamed, isCertain } = causeOf(
    (on) => {
      runtimeFails(on);
      on.log(
        'runtime',
        'failed to load plugin io.containerd.grpc.v1.cri: `mirrors` cannot be set with `config_path`',
      );
      for (const error of valueOf(on.master.programs)!.errors) error.ongoing = false;
    },
    ...runtimeSettings,
  );
  assert.deepEqual([blamed, isCertain], ['config_path', true]);
});

it("the kubelet's quotation of a pod's status confirms no volume", () => {
  const volume = difference('volume', { found: ['- mountPath: /etc/tuning.yaml'] });
  const isCertainAfter = (error: string) =>
    causeOf((on) => {
      on.exit(api, 'boom');
      on.log('kubelet', `${error} {"volumeMounts":[{"mountPath":"/etc/tuning.yaml"}]}`);
    }, volume).isCertain;
  assert.equal(isCertainAfter('Failed to mount'), true);
  assert.equal(isCertainAfter('Failed to update status for pod err="failed to patch status'), false);
});

const corrupt: Break = (on) => {
  etcdExits(on);
  on.isCorrupt = true;
};

it('an edit does not take the blame for a corrupt database', () => {
  assert.equal(causeOf(corrupt, altered('name', { readBy: ['etcd'] })).code, 'EtcdDataUnreadable');
});

describe('the plan', () => {
  const fault = apiExits('boom');
  const items = [altered('0000000a'), altered('0000000b'), difference('0000000c')];
  const revertedBy = (choices?: DifferenceChoices, all = items) => {
    const decision = decide(choices, fault, ...all);
    return 'plan' in decision
      ? diffLines(decision.plan)
          .filter((line) => line.startsWith('-'))
          .join()
      : decision.reason;
  };

  it('reverts the blamed differences, less those that a person keeps', () => {
    assert.equal(revertedBy(), '-- --0000000a=1,-- --0000000b=1');
    assert.equal(revertedBy({ keep: ['0000000a'] }), '-- --0000000b=1');
  });

  it('reverts exactly what a person chooses', () =>
    assert.equal(revertedBy({ revert: ['0000000c'] }), '-- --0000000c=1'));

  it('is refused if an ID is unknown', () =>
    assert.equal(revertedBy({ keep: ['0000000f'] }), 'UnknownDifference'));

  it('has a difference with a consequence only by choice, and then states it', () => {
    const risky = altered('0000000d', { consequence: 'it would drop an encryption setting' });
    assert.equal(revertedBy(undefined, [risky]), 'NoNodeSelected');
    assert.match(causeOf(fault, risky).fix!, /encryption.* --revert 0000000d/);
    assert.match(JSON.stringify(decide({ revert: ['0000000d'] }, fault, risky)), /although [^"]*encryption/);
  });

  it('warns about older data only if it starts a stopped etcd', () => {
    const manifest = missingFile('etcd', '/etc/kubernetes/manifests/etcd.yaml');
    assert.match(JSON.stringify(decide(undefined, etcdExits, manifest)), /older copy/);
    assert.doesNotMatch(JSON.stringify(decide(undefined, fault, ...items)), /older copy/);
  });

  it("warns that etcd may stop only if it corrects the kubelet's capacity", () => {
    const capacity = ['maxPods', '--max-pods', 'podsPerCore', 'kubeReserved.cpu', '--system-reserved'];
    for (const setting of [...capacity, 'staticPodPath', 'kubeReservedCgroup']) {
      const edit = difference('0000000e', { readBy: ['kubelet'], setting });
      const decision = decide(undefined, notStarted, edit);
      assert.ok('plan' in decision);
      const { impact } = decision.plan.pins.summary;
      assert.equal(impact.includes('including etcd'), capacity.includes(setting), setting);
    }
  });
});

const kubeletExits: Break = (on) => {
  on.fail('kubelet', 'something new');
  on.host.units.kubelet.restarts = 9;
};

it('a guess is not verified by a program that has worked all along', () => {
  const before = decide(undefined, kubeletExits, runtimeSettings[0]!);
  assert.ok('plan' in before);
  const repairs = Object.values(before.plan.pins.actions).flatMap((action) => action.repairs ?? []);
  const { observation } = observeOutage(kubeletExits);
  const remainsAfter = (faults: typeof repairs) =>
    findRemainingFault(observation.masters[0]!, observation, faults)?.code;
  assert.equal(remainsAfter(repairs), undefined);
  assert.equal(remainsAfter([{ program: 'runtime' }]), 'KubeletCrashLooping');
});

it('a component that is down during kubeadm upgrade gets the advice to wait', () => {
  const { fix, remedy } = causeOf((on) => {
    on.exit('etcd', '', { code: 0 });
    on.observation.installation = { isUpgrading: true };
  });
  assert.deepEqual([/Wait for kubeadm/.test(fix!), 'runbook' in remedy], [true, false]);
});

it('no missing file is blamed on a master that was reset', () => {
  const path = '/var/lib/kubelet/config.yaml';
  const missing = difference('config', {
    path,
    sha256: 'missing',
    readBy: ['kubelet'],
    defect: 'is missing',
  });
  const { code, blamed } = causeOf(reset, missing);
  assert.deepEqual([code, blamed], ['MasterReset', undefined]);
});
