import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { fence, member, preparedMaster, start, stateOf, unfence } from './master.ts';

describe('fencing, starting and unfencing etcd on a master', { concurrency: 4 }, () => {
  it('does not start etcd next to old data or after a rollback', async (t) => {
    const master = preparedMaster(t);
    await assert.rejects(master.run(start), /old data/);
    await master.run(unfence);
    for (const late of [fence, start]) await assert.rejects(master.run(late), /aborted/);
    assert.equal(stateOf(master), 'old none manifest');
  });

  it('neither unfences nor fences after the start', async (t) => {
    const master = preparedMaster(t);
    for (const script of [fence, start, fence]) await master.run(script);
    await assert.rejects(master.run(unfence), /second cluster/);
    assert.equal(stateOf(master), 'restored old manifest');
  });

  it('moves nothing while the member has a leader or another etcd is listening', async (t) => {
    const master = preparedMaster(t);
    master.responds({ leader: '7' });
    await assert.rejects(master.run(fence), /quorum has recovered/);
    master.responds({ leader: '7', isLearner: true });
    master.shell('ss() { echo LISTEN; }');
    await assert.rejects(master.run(fence), /is listening on port 2380/);
    assert.equal(stateOf(master), 'old none manifest');
  });

  it('does not take a member that cannot be asked for one without a leader', async (t) => {
    const master = preparedMaster(t);
    master.responds({}, 403);
    assert.match((await master.survey()).probeError ?? '', /HTTP 403/);
    await assert.rejects(master.run(fence), /could not get the status .*HTTP 403/);
    master.responds({ header: undefined });
    await assert.rejects(master.run(fence), /unknown format/);
    assert.equal(stateOf(master), 'old none manifest');
  });

  it('on a returning master, skips a member of the restored cluster and fences any other, even with a leader', async (t) => {
    const master = preparedMaster(t);
    master.responds({ leader: '7' });
    await master.run(['fence-etcd.sh', '0', 'a1']);
    assert.equal(stateOf(master), 'old none manifest');
    await master.run(['fence-etcd.sh', '0', 'b2']);
    assert.equal(stateOf(master), 'none old none');
  });

  it('does not restore the manifest if data has appeared since fencing', async (t) => {
    const master = preparedMaster(t);
    await master.run(fence);
    master.write(`${member}/snap/db`, 'copied');
    await assert.rejects(master.run(['release-etcd.sh']), /data has appeared in/);
    assert.equal(stateOf(master), 'copied old none');
  });

  it('starts from a copy of a backup directory, and keeps both the backup and the replaced data', async (t) => {
    const master = preparedMaster(t);
    master.write('var/lib/etcd-backup/member/snap/db', 'stopped');
    for (const _ of [1, 2]) await master.run(['start-etcd.sh', '/var/lib/etcd-backup/member']);
    assert.deepEqual(
      [stateOf(master), master.has('var/lib/etcd-backup/member/snap/db')],
      ['stopped old manifest', true],
    );
  });
});

/** The API server gives `answers.first` to the first readiness probe, and `answers.later` afterwards. */
async function callsWith(t: TestContext, answers: { first: string; later: string }) {
  const master = preparedMaster(t);
  await master.run(fence);
  const labels = { 'io.kubernetes.pod.name': 'kube-apiserver-master-1' };
  const apiServer = { id: 'api', metadata: { name: 'kube-apiserver' }, state: 'CONTAINER_RUNNING', labels };
  master.write('fake/containers.json', JSON.stringify({ containers: [apiServer] }));
  master.write('fake/readyz', answers.first);
  master.write('fake/readyz-later', answers.later);
  master.shell(`curl() {
      [[ $* == *:6443/readyz ]] || { command curl "$@"; return; }
      cat "$CPR_ROOT/fake/readyz"
      cp "$CPR_ROOT/fake/readyz-later" "$CPR_ROOT/fake/readyz"
    }`);
  await master.run(start);
  return master.calls().filter((call) => /^(crictl stop|systemctl restart)/.test(call));
}

describe('a kubelet that does not start the restored etcd', { concurrency: 3 }, () => {
  const lacksEtcd = '[+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed';
  const restart = 'systemctl restart --no-block kubelet';

  it('is restarted after its API server is stopped, if that has no etcd', async (t) => {
    const calls = await callsWith(t, { first: lacksEtcd, later: lacksEtcd });
    assert.deepEqual(calls, ['crictl stop --timeout 0 api', restart]);
  });

  it('keeps an API server that has reached another member in the meantime', async (t) => {
    assert.deepEqual(await callsWith(t, { first: lacksEtcd, later: 'ok' }), [restart]);
  });

  it('is left alone if the API server does not respond', async (t) => {
    assert.deepEqual(await callsWith(t, { first: '', later: '' }), []);
  });
});
