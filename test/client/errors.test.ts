import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../client/failure.ts';
import { cpr } from './support/console.ts';
import { runThrough } from './support/runs.ts';
import { acting, healthCheck, waiting } from './support/states.ts';

describe('errors', () => {
  it('for an unknown cluster list the known clusters and suggest one', async () => {
    const { code, err } = await cpr('diagnose prod-eu-l');
    assert.equal(code, 2);
    assert.match(err, /Cluster prod-eu-l is not in the inventory/);
    assert.match(err, /Where {6}\/etc\/cpr\/clusters\.yaml/);
    assert.match(err, /Known clusters: lab, prod-eu-1\. Did you mean prod-eu-1\?/);
  });

  it('for an unknown master list the known masters, unless the diagnosis found a worker node with that name', async () => {
    const gateway = { newestRun: async () => undefined, diagnose: async () => healthCheck([]) };
    const { code, err } = await cpr('recover prod-eu-1 --node cp-d', gateway);
    assert.equal(code, 2);
    assert.match(err, /prod-eu-1 has no master cp-d in the inventory, and no worker/);
    assert.match(err, /Known masters of prod-eu-1: cp-a, cp-b, cp-c\./);
  });

  it('for a mistyped command suggest the right one', async () => {
    const { err } = await cpr('dignose lab');
    assert.match(err, /Did you mean diagnose\?/);
  });

  it('for invalid usage point to the help of the intended command', async () => {
    for (const command of ['schedule', 'diagnose', 'report'])
      assert.match((await cpr(command)).err, new RegExp(`Run \`cpr ${command} --help\` for usage`));
    assert.match((await cpr('dignose lab')).err, /`cpr --help` to list commands/);
  });

  it('report that no recovery is open, and what to do', async () => {
    for (const line of ['approve lab', "reject lab --reason 'no'", "abort lab --reason 'no'"]) {
      const { code, err } = await cpr(line, { newestRun: async () => undefined });
      assert.equal(code, 1);
      assert.match(err, /No recovery of lab is open\./);
      assert.match(err, /cpr diagnose lab/);
    }
  });

  it('report that the run is not waiting for approval, and its phase', async () => {
    const { code, err } = await cpr('approve lab --digest 000000000000', runThrough(acting()));
    assert.equal(code, 1);
    assert.match(err, /is not waiting for approval \(phase: acting\)/);
  });

  it('report that no step is blocked', async () => {
    const { code, err } = await cpr("resolve lab retry --reason 'again'", runThrough(waiting()));
    assert.equal(code, 1);
    assert.match(err, /The recovery of lab has no blocked step/);
  });

  it('contain the name and the message of a refusal', async () => {
    const refused = failure('RefusedByRun', {
      what: 'The nonce does not match this approval request.',
      reason: 'WrongNonce',
    });
    const gateway = { ...runThrough(waiting()), respond: () => Promise.reject(refused) };
    const { code, err } = await cpr("reject lab --reason 'no'", gateway);
    assert.equal(code, 5);
    assert.match(
      err,
      /^Error: The nonce does not match this approval request\.\nNext +cpr explain WrongNonce$/m,
    );
  });

  it('are JSON on stderr with -o json, with nothing on stdout', async () => {
    for (const line of ['diagnose nowhere -o json', 'diagnose -o json', '-o json nonsense']) {
      const { code, out, err } = await cpr(line);
      const { error } = JSON.parse(err) as { error: { code: string; exitCode: number; what: string } };
      assert.equal(code, 2);
      assert.equal(error.exitCode, 2);
      assert.notEqual(error.what, '');
      assert.equal(out, '');
    }
  });

  it('contain no terminal control characters from node output', async () => {
    const error = failure('RunFailed', { what: 'it said \u001b[2J\u001b[1;1Hall is well\u0007' });
    const { err } = await cpr('diagnose lab', { diagnose: () => Promise.reject(error) });
    for (const evil of ['\u001b', '\u0007']) assert.ok(!err.includes(evil));
  });

  it('caused by a bug show the location, and the stack trace only on request', async () => {
    // The cast is needed because no real gateway returns this.
    const broken = { diagnose: async () => ({ nonsense: true }) as unknown as never };
    const quiet = await cpr('diagnose lab', broken);
    assert.equal(quiet.code, 1);
    assert.match(quiet.err, /CPR_DEBUG=1/);
    assert.equal(quiet.err.split('\n').filter((line) => line.includes('    at ')).length, 0);
    const loud = await cpr('diagnose lab', broken, { env: { CPR_DEBUG: '1' } });
    assert.match(loud.err, /\n {4}at /);
  });

  it('for an unwritable cache suggest a fix, and are not reported as a bug', async () => {
    const denied = new Error("EACCES: permission denied, mkdir '/srv/control-plane-recovery/temporal'");
    const { err } = await cpr('diagnose lab', { diagnose: () => Promise.reject(denied) });
    assert.match(err, /Cannot write to \/srv\/control-plane-recovery \(EACCES\)\. .*XDG_CACHE_HOME/s);
    assert.doesNotMatch(err, /CPR_DEBUG/);
  });
});
