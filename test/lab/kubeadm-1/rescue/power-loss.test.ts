import { testPowerLoss } from '../../support/rescue/power-loss.ts';

await testPowerLoss(1);
