import { openRestoreFixture } from './support/restore-fixture.ts';
import { testRestoreScenarios } from './support/restore-scenarios.ts';

testRestoreScenarios(await openRestoreFixture('quo416', '10.71.0', '4.16'));
