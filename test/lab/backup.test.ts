import { after } from 'node:test';
import { testOneBackup } from '../lab-long/backups/support/backup-lab.ts';
import { openLabFixture } from './support/lab-fixture.ts';

// The default lab, in which no operator has installed a revision.
const fixture = await openLabFixture();
after(() => fixture[Symbol.asyncDispose]());
await fixture.startWorker();

testOneBackup(fixture);
