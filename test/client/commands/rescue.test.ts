import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { runCommandLine } from '../../../client/command-line.ts';
import { adviceFor } from '../../../client/commands/rescue/advice.ts';
import { chooseRepair } from '../../../client/commands/rescue/next-repair.ts';
import { requestKey } from '../../../client/commands/rescue/repair.ts';
import { exitCodes } from '../../../client/exit-codes.ts';
import { fakeConsole } from '../support/console.ts';

const diagnosisWith = (code: string, runbook: string, node?: string) =>
  ({
    healthy: false,
    cost: {},
    findings: [{ code, node, severity: 'critical', remedy: { runbook } }],
  }) as Parameters<typeof chooseRepair>[1];

describe('cpr rescue', () => {
  const mistakes = {
    rescue: /No master/,
    'rescue core@': /SSH destination/,
    'rescue m.invalid --digest abc': /at least 12/,
    'rescue m.invalid --dry-run --take-over': /--dry-run.*--take-over/,
    'rescue m.invalid --runbook EtcdRecover': /Unknown runbook/,
    'rescue m.invalid -p ssh': /Expected a port/,
    'rescue m.invalid -i /nonexistent': /was not found/,
    'rescue m.invalid --confirmation-wait 1s': /at least 10s/,
    'diagnose prod -J bastion': /need an ssh:\/\/ target/,
  };
  for (const [line, message] of Object.entries(mistakes))
    it(`rejects \`cpr ${line}\` without connecting`, async () => {
      const terminal = fakeConsole();
      assert.equal(await runCommandLine(line.split(' '), terminal.io), exitCodes.usage);
      assert.match(terminal.err(), message);
    });

  it('says that Temporal is missing before it contacts a master', async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'cpr-rescue-'));
    const env = { PATH: directory.path, XDG_CACHE_HOME: directory.path };
    // The missing key ends the command before its first connection.
    const rescue = async (more = {}) => {
      const terminal = fakeConsole({ env: { ...env, ...more } });
      await runCommandLine(['rescue', 'm.invalid', '-i', '/nonexistent'], terminal.io);
      return terminal.err().replaceAll(/\s+/g, ' ');
    };
    assert.match(await rescue(), /temporal .*cpr explain install.* was not found/);
    assert.match(await rescue({ TEMPORAL_CLI_PATH: '/nowhere' }), /TEMPORAL_CLI_PATH.* was not found/);
    writeFileSync(join(directory.path, 'temporal'), '#!/bin/sh\necho Server 1.31', { mode: 0o755 });
    assert.doesNotMatch(await rescue(), /temporal/i);
  });

  it('runs a runbook again for another finding or node, but not for the same fault', () => {
    const rescue = { options: {}, runs: [], attempted: new Set<string>() };
    for (const [code, runbook, node] of [
      ['ControlPlaneCertificatesExpired', 'ControlPlaneCertificates', undefined],
      ['RenewedCertificatesNotLoaded', 'ControlPlaneCertificates', undefined],
      ['KubeletStopped', 'KubeletRestart', 'master-0'],
      ['KubeletStopped', 'KubeletRestart', 'master-1'],
    ] as const) {
      const diagnosis = diagnosisWith(code, runbook, node);
      const repair = chooseRepair(rescue, diagnosis);
      assert.deepEqual([repair?.runbook, repair?.node], [runbook, node]);
      rescue.attempted.add(repair!.fault!);
      assert.equal(chooseRepair(rescue, diagnosis), undefined);
    }
  });

  it('does not reuse the plan of a dry run for other differences', () => {
    const rescue = { options: {}, runs: [], attempted: new Set<string>(), cluster: { masters: {} } };
    const keyFor = (id: string) => {
      const diagnosis = diagnosisWith('ConfigurationDiffers', 'ConfigurationRollback', 'master-0');
      Object.assign(diagnosis.findings[0]!, { differences: { blamed: [{ id }] } });
      return requestKey(rescue as never, chooseRepair(rescue, diagnosis)!);
    };
    assert.equal(keyFor('0000000a'), keyFor('0000000a'));
    assert.notEqual(keyFor('0000000a'), keyFor('0000000b'));
  });

  it('suggests only commands that work without an inventory', () => {
    const { inText, planCommand } = adviceFor('prod', ['core@m0'], { identity: ['my key'], off: ['a', 'b'] });
    const rescue = "cpr rescue core@m0 -i 'my key'";
    const suggestions = {
      'cpr recover prod --node m1': `${rescue} --node m1`,
      'Run `cpr recover --break-glass`.': `Run \`${rescue} --break-glass\`.`,
      "cpr resolve prod skip --reason '…'": `${rescue} --resolve skip`,
      'cpr diagnose prod -o wide': "cpr diagnose ssh://core@m0 -i 'my key' -o wide",
      'cpr explain EtcdRecovery': 'cpr explain EtcdRecovery',
    };
    for (const [before, after] of Object.entries(suggestions))
      assert.deepEqual([inText(before), inText(after)], [after, after]);
    assert.equal(planCommand, `${rescue} --off a,b`);
  });

  it('can diagnose during a repair only if it was given one remote host', () => {
    assert.equal(adviceFor('prod', ['m0'], {}).canDiagnose, true);
    assert.equal(adviceFor('prod', ['m0', 'm1'], {}).canDiagnose, false);
    assert.equal(adviceFor('prod', [], { local: true }).canDiagnose, false);
  });
});
