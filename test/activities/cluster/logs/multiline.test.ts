import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { parsePrograms } from '../../../../activities/cluster/host/parse-programs.ts';
import { errorClassOf, isCrioStorageError } from '../../../../domain/cluster/host/error-classes.ts';
import type { HostState } from '../../../../domain/cluster/host/host.ts';
import { fakeNode } from '../../support/fakes/node.ts';
import { withLibrariesOf } from '../../support/library.ts';

const id = 'f'.repeat(64);

const unhandled = [
  'E0102 00:45:28.143100     269 kuberuntime_manager.go:1449] "Unhandled Error" err=<',
  '\tinit container etcd-ensure-env-vars start failed in pod etcd-master-0_openshift-etcd(6a3907677cee49fd1e706632cbec0346): CreateContainerError: container create failed: time="2027-01-02T00:45:28Z" level=error msg="runc create failed: refused"',
  ' > logger="UnhandledError"',
];

/** CRI-O adds a line for each damaged layer, and the pod is named after the last. */
const lostLinks = (layers: number) => [
  'E0102 00:45:28.143100     269 kuberuntime_sandbox.go:71] "Failed to create sandbox for pod" err=<',
  '\trpc error: code = Unknown desc = creating pod sandbox: recreating the missing symlinks: errors occurred:',
  ...Array<string>(layers).fill(
    `\treading name of symlink for "${id}": open /var/lib/containers/storage/overlay/${id}/link: no such file or directory`,
  ),
  ' > pod="openshift-etcd/etcd-master-0"',
];

const information = ['I0102 00:45:29.000000     269 status.go:1] "Status" value=<', '\tharmless', ' >'];

/** journalctl prints a tab as eight spaces. */
const fromKubelet = (lines: string[]) =>
  lines.map((line) => `kubenswrapper[269]: ${line.replace('\t', ' '.repeat(8))}`);

/** Reads the logs as an observation does, through the filters of host-logs.sh. */
async function errorsIn(t: TestContext, journal: string[], apiServer: string[] = []) {
  const node = fakeNode(t);
  node.write('fake/journal', journal.map((line) => `1000.000000 master-1 ${line}\n`).join(''));
  node.write(
    'var/log/pods/openshift-kube-apiserver_kube-apiserver-master-1_0a/kube-apiserver/0.log',
    apiServer.map((line) => `1970-01-01T00:16:40.000000000+00:00 stderr F ${line}\n`).join(''),
  );
  const shell = 'host::recent_journal crio; printf "\\0"; host::container_errors';
  const [filtered = '', logs = ''] = (await withLibrariesOf(node, 'observe-host.sh', shell)).split('\0');
  const units = { kubelet: {}, runtime: {} } as HostState['units'];
  return parsePrograms({ endedAt: '1001.0', journal: filtered, logs }, units).errors;
}

describe('a log entry of several lines', { concurrency: 2 }, () => {
  it('is one error, also if the runtime logs between its lines', async (t) => {
    const runtime = 'crio[9]: time="2027-01-02T00:45:28Z" level=info msg="Checking image status"';
    const entry = fromKubelet(unhandled).toSpliced(1, 0, runtime);
    const errors = await errorsIn(t, [...entry, ...fromKubelet(information), ...entry]);
    const message =
      'init container etcd-ensure-env-vars start failed in pod etcd-master-0_openshift-etcd: CreateContainerError: container create failed: msg="runc create failed: refused"';
    assert.deepEqual(
      errors.map((error) => [errorClassOf(error), error.count, error.message]),
      [['container', 2, message]],
    );
  });

  it("is read from a container's log, also if the log ends within it", async (t) => {
    const entry = ['E0102 00:45:28.000000 1 run.go:72] "failed" err=<', '\tfirst', '\tsecond'];
    const errors = await errorsIn(t, [], [...entry, ' >', ...information, ...entry]);
    assert.deepEqual(
      errors.map(({ program, count, message }) => [program, count, message]),
      [['kube-apiserver', 2, 'failed: first second']],
    );
  });

  for (const layers of [1, 18, 60])
    it(`keeps the pod that follows ${layers} damaged layers`, async (t) => {
      const errors = await errorsIn(t, fromKubelet(lostLinks(layers)));
      assert.deepEqual(
        errors.map((error) => [errorClassOf(error), isCrioStorageError(error.message)]),
        [['sandbox', true]],
      );
    });
});
