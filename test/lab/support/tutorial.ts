import assert from 'node:assert/strict';
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { mustRun, run } from '../../../lib/process.ts';
import { machinePath, packed, root } from '../../installed/support/install.ts';
import { tutorialBlock, writeTutorialFiles } from '../../support/tutorial.ts';
import { makeSshShim } from './interrupt/ssh-shim.ts';
import { useFixture } from './kubelet-lab.ts';
import type { LabRequest } from './use-lab.ts';

/** Follows docs/custom-runbooks.md in an empty directory, with the packed product, on a lab with signed approvals. */
export async function followTutorial(request: LabRequest) {
  const place = mkdtempSync(join(tmpdir(), 'cpr-tutorial-'));
  const team = join(place, 'team');
  mkdirSync(team);
  writeTutorialFiles(team);
  const setup = await run(['bash', '-ec', tutorialBlock('sh')], {
    cwd: team,
    env: {
      PATH: machinePath,
      PACKAGE: await packed(root, place),
      npm_config_prefer_offline: 'true',
      npm_config_audit: 'false',
      // Otherwise the examples' tests would not run, because they are inside this one.
      NODE_TEST_CONTEXT: undefined,
    },
  });

  const key = join(place, 'key');
  const allowedSigners = join(place, 'allowed-signers');
  await mustRun(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', key]);
  writeFileSync(allowedSigners, `grace ${readFileSync(`${key}.pub`, 'utf8')}`);
  const signed = { approvals: 'signed', approvers: { allowedSigners } };
  const fixture = await useFixture(request, (cluster) => Object.assign(cluster, signed));
  const inventory = join(team, 'clusters.yaml');
  copyFileSync(fixture.inventory, inventory);
  appendFileSync(inventory, tutorialBlock('yaml'));
  const shim = makeSshShim();
  after(() => {
    shim.remove();
    rmSync(place, { recursive: true, force: true });
  });
  const entry = join(team, 'node_modules/control-plane-recovery/dist/worker/main.js');

  /** The client's inventory does not list the runbooks. */
  async function cpr(command: string, args: string[], expected = 0): Promise<string> {
    const env = { TEMPORAL_ADDRESS: fixture.temporal.server.address, CPR_CONFIG: fixture.inventory };
    const argv = [join(team, 'node_modules/.bin/cpr'), command, fixture.lab.name, ...args];
    const { code, stdout, stderr } = await run(argv, { env });
    assert.equal(code, expected, stdout + stderr);
    return stdout;
  }

  const asGrace = ['--by=grace', `--key=${key}`, '--reason=as planned'];
  return {
    setup,
    fixture,
    shim,
    cpr,
    startWorker: () => fixture.startWorker({ inventory, entry, path: shim.directory }),
    abort: () => cpr('abort', asGrace),
    startAndApprove: async (...args: string[]) => {
      const { state } = JSON.parse(await cpr('recover', [...args, '-o', 'json'], exitCodes.waiting));
      await cpr('approve', [`--digest=${state.digest}`, ...asGrace]);
    },
  };
}
