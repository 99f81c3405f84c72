import { after } from 'node:test';
import { testOneBackup } from '../support/backups/backup-lab.ts';
import { openLabFixture } from '../support/lab-fixture.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

// The default lab, in which no operator has installed a revision.
const fixture = await openLabFixture();
after(() => fixture[Symbol.asyncDispose]());
await fixture.startWorker();

testOneBackup(fixture);
