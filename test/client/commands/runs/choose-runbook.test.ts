import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../client/failure.ts';
import type { Gateway } from '../../../../client/gateway.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import type { Finding, FindingCode } from '../../../../domain/diagnosis/finding.ts';
import type { RunbookName } from '../../../../domain/run/plan.ts';
import { apiUnreachable, healthyObservation } from '../../../support/observations.ts';
import { cpr } from '../../support/console.ts';
import { run, runThrough } from '../../support/runs.ts';
import { ended, healthCheck, waiting } from '../../support/states.ts';

describe('cpr recover starts', () => {
  const kubelet = finding('KubeletClientCredentialLost', 'KubeletAuthRecovery', 'master-2');
  const etcd = finding('EtcdMemberDataLost', 'EtcdRecovery', 'master-2');

  it('EtcdRecovery, if the diagnosis finds a repairable etcd member', async () => {
    assert.equal(await startedFor([etcd]), 'EtcdRecovery');
  });

  it('KubeletAuthRecovery first, if the kubelet on the same master is also broken', async () => {
    assert.equal(await startedFor([etcd, kubelet]), 'KubeletAuthRecovery');
  });

  it('EtcdSpace first, because the other runbooks need a writable etcd', async () => {
    const space = finding('EtcdOutOfSpace', 'EtcdSpace', 'lab');
    assert.equal(await startedFor([space, kubelet, etcd]), 'EtcdSpace');
  });

  it('the runbook for the specified master, regardless of other faults', async () => {
    const elsewhere = { ...kubelet, node: 'master-1' };
    assert.equal(await startedFor([elsewhere, etcd], 'recover lab --node master-2'), 'EtcdRecovery');
  });

  it('EtcdRecovery, to explain its refusal, if a member is unhealthy for an unknown reason', async () => {
    const { remedy: _, ...found } = finding('EtcdMemberUnhealthy', 'EtcdRecovery', 'master-2');
    const unknown: Finding = { ...found, remedy: { page: 'docs/findings.md' } };
    assert.equal(await startedFor([unknown], 'recover lab', { etcd: {} }), 'EtcdRecovery');
    assert.equal(await startedFor([unknown]), 'KubeletAuthRecovery', 'without an etcd operator');
  });

  it('EtcdQuorumRestore if quorum is lost and the API is unreachable', async () => {
    const seen = apiUnreachable(healthyObservation());
    for (const master of seen.masters)
      master.etcd = master.apiServer = known({ healthy: false, detail: 'connection refused' }, 'ssh');
    const findings = diagnose(seen, known({ runs: [], leaseWatched: false }, ''));
    assert.equal(findings[0]?.code, 'EtcdQuorumLost');
    assert.equal(await startedFor(findings), 'EtcdQuorumRestore');
  });

  it('EtcdQuorumRestore right after two masters go down, before quorum loss is diagnosed', async () => {
    const some = { severity: 'critical' as const, sentence: '', evidence: [], remedy: { page: '' } };
    const api = { ...some, code: 'ApiServerUnhealthy' as const, node: 'master-0' };
    const one = { ...some, code: 'NodeUnreachable' as const, node: 'master-1' };
    assert.equal(await startedFor([api, one, { ...one, node: 'master-2' }]), 'EtcdQuorumRestore');
    assert.notEqual(await startedFor([api, one]), 'EtcdQuorumRestore');
  });

  for (const flags of ['', ' --dry-run', ' --wait', ' --node master-1'])
    it(`no plan for the effects of a cause that needs a manual repair${flags}`, async () => {
      const some = { severity: 'critical' as const, sentence: '', evidence: [], remedy: { page: '' } };
      const cause = { code: 'KubeletCrashLooping' as const, node: 'master-0' };
      const findings: Finding[] = [
        { ...some, ...cause, sentence: 'Swap is on.', fix: 'Disable swap.' },
        { ...some, cause, code: 'EtcdQuorumLost', remedy: { runbook: 'EtcdQuorumRestore', target: 'lab' } },
        { ...some, cause, code: 'EtcdMemberUnhealthy', node: 'master-0' },
        { ...some, cause, code: 'EtcdMemberUnhealthy', node: 'master-1' },
        { ...some, cause, code: 'ApiServerUnhealthy', node: 'master-1' },
      ];
      const { code, out, err } = await cpr(`recover lab${flags}`, {
        ...runThrough(ended('refused')),
        newestRun: async () => undefined,
        diagnose: async () => ({ ...healthCheck(findings), etcd: {} }),
        startRecovery: async ({ unrepairable }) => {
          assert.equal(unrepairable?.cause, 'Swap is on.');
          return { ...run, started: true };
        },
      });
      assert.equal(code, 5, err);
      assert.match(out, /^No runbook applies[^]*Cause +Swap is on[^]*Fix +Disable swap/);
      assert.doesNotMatch(out + err, /Planning|KubeletAuthRecovery|EtcdQuorumRestore/);
    });

  it('the runbook for the root cause, not for its effects', async () => {
    const cause = { code: 'EtcdOutOfSpace' as const };
    const space = finding('EtcdOutOfSpace', 'EtcdSpace', 'lab');
    assert.equal(await startedFor([{ ...kubelet, cause }, space]), 'EtcdSpace');
  });

  it('the specified runbook, without a diagnosis', async () => {
    const noDiagnosis = { diagnose: () => Promise.reject(new Error('unexpected diagnosis')) };
    assert.equal(await started('recover lab --runbook EtcdRecovery', noDiagnosis), 'EtcdRecovery');
  });

  it('the runbook of the open recovery, to join it, without a diagnosis', async () => {
    const open = { newestRun: async () => ({ ...run, runbook: 'EtcdRecovery' }) };
    const noDiagnosis = { diagnose: () => Promise.reject(new Error('unexpected diagnosis')) };
    assert.equal(await started('recover lab', { ...open, ...noDiagnosis }), 'EtcdRecovery');
  });

  it('nothing, if the diagnosis times out or its observation fails', async () => {
    const unreachable: Finding = { ...finding('ApiUnreachable', '', ''), remedy: { page: '' } };
    const failures = [
      () => Promise.reject(failure('TimedOut', { what: 'The diagnosis of lab timed out after 60 s.' })),
      async () => ({ ...healthCheck([unreachable]), cost: { apiCalls: 0, bytes: 0, milliseconds: 0 } }),
      async () => ({
        ...healthCheck([]),
        cost: { apiCalls: 3, bytes: 9, milliseconds: 9, timedOut: true as const },
      }),
    ];
    for (const failing of failures) {
      const { code, err } = await cpr('recover lab -o json', {
        ...runThrough(waiting()),
        newestRun: async () => undefined,
        diagnose: failing,
        startRecovery: () => assert.fail('a runbook was started'),
      });
      assert.equal(code, 1);
      const { error } = JSON.parse(err);
      assert.equal(error.code, 'DiagnosisFailed');
      assert.match(error.next, /EtcdQuorumRestore/);
    }
  });

  it('a runbook that supports worker nodes on a worker node, which is never in the inventory', async () => {
    for (const runbook of ['KubeletRestart', 'NodeCertificates']) {
      const found = finding('NodeNotReady', runbook, 'worker-0');
      assert.equal(await startedFor([found], 'recover lab --node worker-0'), runbook);
      assert.equal(await started(`recover lab --node worker-0 --runbook ${runbook}`, {}), runbook);
    }
  });

  it('nothing on a master that is not in the inventory', async () => {
    for (const runbook of ['EtcdRecovery', 'KubeletAuthRecovery']) {
      const { code, err } = await cpr(`recover lab --node mastr-1 --runbook ${runbook} -o json`, {});
      assert.equal(code, 2);
      assert.equal(JSON.parse(err).error.code, 'UnknownNode');
    }
  });

  it('nothing, for a runbook that does not exist', async () => {
    const { code, err } = await cpr('recover lab --runbook Reboot', runThrough(waiting()));
    assert.equal(code, 2);
    assert.match(err, /EtcdRecovery/);
  });
});

async function startedFor(findings: Finding[], line = 'recover lab', more = {}): Promise<string> {
  const found = { ...healthCheck(findings), ...more };
  return await started(line, { newestRun: async () => undefined, diagnose: async () => found });
}

async function started(line: string, gateway: Partial<Gateway>): Promise<string> {
  const runbooks: string[] = [];
  const { err } = await cpr(line, {
    ...runThrough(waiting()),
    ...gateway,
    startRecovery: async (_request, runbook) => {
      runbooks.push(runbook);
      return { ...run, started: true };
    },
  });
  assert.equal(runbooks.length, 1, err);
  return runbooks[0] ?? '';
}

function finding(code: FindingCode, runbook: string, node: string): Finding {
  return {
    code,
    severity: 'critical',
    node,
    sentence: `Something is wrong with ${node}.`,
    evidence: [{ fact: 'observed', source: 'test' }],
    remedy: { runbook: runbook as RunbookName, target: node },
  };
}
