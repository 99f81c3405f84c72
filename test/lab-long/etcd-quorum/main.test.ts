import { openRestoreFixture } from './support/restore-fixture.ts';
import { testRestoreScenarios } from './support/restore-scenarios.ts';

testRestoreScenarios(await openRestoreFixture('quomain', '10.70.0', 'main'));
